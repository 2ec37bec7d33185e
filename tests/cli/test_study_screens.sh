#!/bin/sh
# On a terminal, verify, tune and a comparison answer in one screen, which has every verdict and every guess.
. tests/lib/checks.sh
unset COLUMNS
archetypes=$PWD/tests/cli/archetypes
cd "$tmp"
"$CAUCUS" scenario new --nodes 2 --database postgresql >pair.json
"$CAUCUS" scenario new --nodes 12 --sites 2 --witness >twelve.json

# on_terminal ARGUMENTS: the screen is in `seen`, and its lines are joined in `joined`.
on_terminal() {
    seen_code=0
    SHELL=/bin/sh TERM=dumb script -qec "stty cols 80 rows 24; '$CAUCUS' $1 --jobs 1 2>/dev/null" /dev/null </dev/null >raw ||
        seen_code=$?
    tr -d '\r' <raw >seen
    tr -s ' \n' '  ' <seen >joined
}
# fits CODE ARGUMENTS: the last row is for the prompt, and the terminal wraps a long command.
fits() {
    on_terminal "$2"
    want "$2: exit code must be $1, is $seen_code" [ "$seen_code" = "$1" ]
    want "$2 has too many rows: $(cat seen)" [ "$(fold -w 80 seen | wc -l)" -le 23 ]
    expect_match seen '^Details .*--details'
}
# has_verdicts [ARGUMENTS]: each verdict of the whole answer is on the last screen. The arguments write it to `whole`.
has_verdicts() {
    [ $# = 0 ] || sh -c "'$CAUCUS' $1 --jobs 1" >whole 2>/dev/null || true
    sed -nE 's/^([^ ]+): (PASS|FAIL|INCONCLUSIVE):.*/\1 \2/p' whole | sort >expected
    grep -oE '([^ ,]+, )*[^ ,]+: (PASS|FAIL|INCONCLUSIVE):' joined |
        awk '{ verdict = $NF; gsub(/[,:] /, " "); for (i = 1; i < NF; i++) print $i, substr(verdict, 1, length(verdict) - 1) }' |
        sort >shown
    need 1 verdicts "$(wc -l <expected)"
    want "the verdicts differ: $(diff expected shown)" cmp -s expected shown
}
# keeps_whole ARGUMENTS: --details prints on a terminal what `whole` has from a pipe.
keeps_whole() {
    on_terminal "$1 --details"
    sed -i 's/ --details --jobs/ --jobs/' seen # a suggested command repeats the flags
    want "$1 --details must print what a pipe gets: $(diff whole seen)" cmp -s whole seen
    need 24 "rows of the whole answer" "$(wc -l <whole)"
}

many=
for one in quorum in_sync 'out<=0' 'out<=1' 'out<=6' 'down<=1s' 'down<=1m' 'down<=10m' 'down<=9h' 'duration<=10m' \
    'duration<=9h' 'P(failed)<50%' 'P(quorum_lost)<0.01%' 'P(longer:1m)<10%' 'P(canceled)<0.1%' 'P(down>1s)<5%'; do
    many="$many --require '$one'"
done

fits 0 'verify pair.json --budget 100'
record_wording 'verify for a pair' <seen
command="verify pair.json --faults 1 --runs 20 $many"
fits 1 "$command"
has_verdicts "$command"
expect_match joined 'INCONCLUSIVE'
expect_match joined 'P(failed)<50%: PASS: [^:]*no faults were simulated'
keeps_whole "$command"
command="verify twelve.json --faults 1 --fault-kinds site_link --runs 20 --out found $many"
fits 1 "$command"
jq -r '.Requirements[] | "\(.Requirement): \(.Verdict):"' found/verify.json >whole
has_verdicts
expect_match seen '^Page .*found/index.html'
expect_match joined 'selected kinds'
on_terminal 'verify pair.json --faults 1 --fault-kinds crash --format json'
want "JSON is never shortened" jq -e '.Cases | length > 0' seen

echo "what a capture has guessed stays on the screen"
if "$CAUCUS" capture --cib "$archetypes/07-drbd-nfs.xml" --out captured.json >/dev/null 2>&1; then
    command="verify captured.json --faults 1 --require quorum --require 'down<=5m' --require 'out<=2'"
    fits 1 "$command"
    has_verdicts "$command"
    for guess in "PASS: [^:]*capture's assumptions" 'assumptions .* votes and quorum' 'durations are unknown'; do
        expect_match joined "$guess"
    done
    is_guessed() { tr -s ' \n' '  ' <"$1" | grep -c 'placement of resources was guessed' || true; }
    want "guessed placements must be stated" [ "$(is_guessed seen)" = "$(is_guessed whole)" ]
else
    fail "the configuration cannot be captured"
fi

echo "a comparison counts the verdicts of the rows that it leaves out"
# compares REQUIREMENTS: all eight rows fail.
compares() {
    fits 1 "forecast pair.json --runs 10 --seed 2 --assume bad-night --vary max_failed_nodes=0..1 --vary max_retries_per_node=0..3 \
        --out compared $1"
    jq -r .Text compared/comparison.json >whole
    has_verdicts
    expect_match seen '^Assumed .*bad-night'
    hidden=$(sed -n 's/.* rows (\([0-9]*\) FAIL).*/\1/p' joined)
    want "rows that fail are lost: $(cat seen)" [ $((hidden + $(grep -c '  FAIL$' seen || true))) = 12 ] # with the default limit
}
compares "$many"
compares "--require 'P(longer:1m)<10%'"
expect_match seen '^\* '
expect_match seen '(current)'

command="verify pair.json --fault-kinds crash --vary max_failed_nodes=0..1 --require quorum --require 'out<=2'"
fits 1 "$command"
sh -c "'$CAUCUS' $command --jobs 1" >whole 2>/dev/null || true
expect_match joined 'quorum (max_failed_nodes=unchanged): FAIL.*out<=2 (max_failed_nodes=unchanged): PASS'
expect_match joined 'no advice'
keeps_whole "$command"

echo "an answer that fits is not shortened"
on_terminal 'forecast pair.json --runs 10 --vary soak=0,1m'
ends 0 forecast pair.json --runs 10 --vary soak=0,1m
want "it must be whole: $(diff out seen)" cmp -s out seen

echo "tune without a recommendation says what its profile is"
command="tune pair.json --assume typical --candidates 1 --runs 64 --held-out 100 --require quorum --require in_sync \
    --require 'out<=0' --require 'duration<=10m' --out tuned"
fits 1 "$command"
expect_match seen '^Assumed .*typical'
expect_wording joined -o 'Profile tuned/profile.json .*current policy.*recommendation'
finish "$checks checks"
