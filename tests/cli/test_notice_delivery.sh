#!/bin/sh
# A notice that is lost is reported, also the last one, and mail carries no control characters.
# shellcheck disable=SC2016 # the commands' own shell expands their variables
. tests/lib/checks.sh
. tests/cli/alone.sh
cd "$tmp" || exit 1

echo "the last notice fails after another receiver has ended"
slow='command=[ "$CAUCUS_EVENT" = end ] || exit 0; until grep -qs end quick; do sleep 0.1; done; sleep 0.3; echo no route; exit 1'
update 0 /bin/true --notify "$slow" --notify 'command=echo "$CAUCUS_EVENT" >>quick' --out first
expect_wording err -o 'note: .*command.*first/output.log'
expect_match first/output.log -x 'no route'
expect_no_match err undelivered.txt # nothing is still on its way

echo "or after the run has ended"
mkfifo go
update 0 /bin/true --notify 'command=[ "$CAUCUS_EVENT" = end ] || exit 0; cat go; exit 1' --out second
expect_wording err undelivered.txt
echo too late >go
for _ in $(seq 600); do [ -s second/undelivered.txt ] || sleep 0.1; done
expect_match second/undelivered.txt 'command: exit code 1.*Succeeded'

echo "a turn goes only to its own receiver, which gets nothing else"
update 0 /bin/true --notify 'turn=echo "$CAUCUS_EVENT $CAUCUS_NODE" >>turns' --notify 'command=echo "$CAUCUS_EVENT" >>others'
for _ in $(seq 600); do { [ -s turns ] && grep -qs end others; } || sleep 0.1; done
want "turns: $(cat turns)" [ "$(uniq turns)" = "turn $(uname -n)" ]
want "others: $(cat others)" [ "$(xargs <others)" = 'begin end' ]

echo "mail"
printf '#!/bin/sh\ncat >>%s/mail\n' "$tmp" >stand-ins/sendmail
chmod +x stand-ins/sendmail
update 0 /bin/true --notify mail=ops@example.org --reason "$(printf 'a\033[2Jb\rc')"
expect_match mail 'a\\u001b\[2Jb'
want "mail has no control character" [ "$(tr -d '\n' <mail | grep -c '[[:cntrl:]]')" = 0 ]

echo "a program that others can change is refused"
printf '#!/bin/sh\n' >open
chmod 777 open
if [ "$(id -u)" = 0 ]; then
    "$CAUCUS" run local --backend local --force --notify "command=$tmp/open" >out 2>err && fail "it must be refused"
    expect_match err 'notify: command: .*chmod'
fi

finish "lost notices are reported"
