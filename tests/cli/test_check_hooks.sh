#!/bin/sh
# `caucus check` tries gates and receivers, and sends a notice only when it is asked to.
# shellcheck disable=SC2016 # the commands' own shell expands their variables
. tests/lib/checks.sh
. tests/cli/alone.sh
mkfifo "$tmp/port"
python3 tests/cli/receiver.py "$tmp/port" "$tmp/posted" &
receiver=$!
trap 'kill $receiver 2>/dev/null || :; rm -rf "$tmp"' EXIT
read -r port <"$tmp/port"
cd "$tmp" || exit 1
for kind in good bad; do
    printf 'http://127.0.0.1:%s/%s/s3cret\nAuthorization: Bearer s3cret\n' "$port" $kind >$kind
done

check() { # EXIT-CODE OPTION...
    check_code=$1
    shift
    ends "$check_code" check local --backend local --skip reachable,packages,auto-updates,restart,room "$@"
}

check 0 --notify webhook=good --notify 'command=echo "$CAUCUS_MESSAGE" >>heard' --notify metrics=. \
    --gate 'command=echo "$CAUCUS_GATE" >>asked; exit 75'
want "nothing is sent" [ ! -e posted ] && want "no command is run" [ ! -e heard ]
want "the gate is asked" [ "$(cat asked)" = check ]

check 0 --send-notice --notify webhook=good --notify 'command=echo "$CAUCUS_MESSAGE" >>heard' --notify metrics=.
expect_match posted -F "$(cat heard)"
expect_wording heard -o ': .*--send-notice.*'
want "the metrics of the last run stay" [ -z "$(find . -name '*.prom')" ]

check 1 --send-notice --notify webhook=bad
expect_match out 'notify: webhook: .*403'
check 1 --send-notice
expect_wording out '\[receivers\]'

check 1 --notify 'command=no-such-pager now' --notify 'command=echo "' --notify metrics=nowhere \
    --gate 'command=echo broken; exit 3' --gate "prometheus=http://127.0.0.1:$port"
expect_wording out 'no-such-pager: .*\[receivers\]'
expect_match out 'notify: command: .*[Ss]yntax error'
expect_match out 'notify: metrics: nowhere'
expect_wording out '"stop".* 3 \[gates\]'
expect_no_match out broken
expect_match out 'gate prometheus .*501'

kill $receiver
wait $receiver || :
check 1 --notify webhook=good
expect_match out 'notify: webhook: .*onnect'
want "no secret is shown" [ "$(grep -c s3cret out)" = 0 ]

# On a terminal, and only there, a verdict follows the findings.
want "a script gets no verdict" [ "$(grep -c '^Cluster ' out)" = 0 ]
on_terminal() {
    SHELL=/bin/sh script -qec "'$CAUCUS' check local --backend local --skip reachable,packages,auto-updates,restart,room $*" \
        out </dev/null >/dev/null || :
}
mask_wording 's/^Cluster [^ ]*/Cluster HOST/; s/ [0-9]+ / N /'
on_terminal
expect_wording out -o '^Cluster [[:print:]]*'
on_terminal --notify webhook=good
expect_wording out -o '^Cluster [[:print:]]*'

finish "gates and receivers are tested"
