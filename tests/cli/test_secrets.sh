#!/bin/sh
# No file of a run, and nothing that it prints or sends, holds the secrets of its options; a resumed run still has them.
# shellcheck disable=SC2016 # for other shells
. tests/lib/checks.sh
. tests/cli/alone.sh
sample=$PWD/tests/data/run-sample scenario=$PWD/scenarios/contoso-fc1.json
cd "$tmp" || exit 1

# no_secret PATH...
no_secret() {
    want "no secret may be in: $(grep -rl s3cret "$@")" [ -z "$(grep -rl s3cret "$@")" ]
}

cat >update <<END
#!/bin/sh
read -r input
echo "\$input \$1" >>$tmp/got
echo "login with \$input at https://me:s3cret-url@example.org/ failed" >&2
exit 1
END
cat >gate <<END
#!/bin/sh
echo "\$1" >>$tmp/got
[ -e $tmp/go ] || { touch $tmp/waits; exit 75; }
END
chmod 755 update gate
umask 077
cat >profile.json <<END
{"cau_plugin_name": ["exec"], "max_retries_per_node": 0,
 "cau_plugin_arguments": [{"Command": "$tmp/update", "Argument": "s3cret-word", "Input": "s3cret-input", "Title": "card"}],
 "gate": ["command=$tmp/gate s3cret-gate"], "notify": ["command=cat >>$tmp/notices # s3cret-notify"]}
END

echo "a run is killed, and resumed"
"$CAUCUS" run local --backend local --force --profile profile.json --out run >log 2>&1 &
coordinator=$!
while [ ! -e waits ] && kill -0 $coordinator; do sleep 0.1; done
kill -KILL $coordinator
wait $coordinator || :
want "one file has the secrets meanwhile" [ "$(grep -rl s3cret run)" = run/private.json ]
want "only its owner reads it" [ "$(stat -c %a run/private.json)" = 600 ]
mv run/private.json .
ends 65 run --resume run
expect_match err 'private.json.*--take-over'
mv private.json run
: >got
touch go
ends 1 run --resume run
expect_match got '^s3cret-gate$'
expect_match got '^s3cret-input s3cret-word$'
expect_match run/report.html 'login with (hidden) at https://(hidden)@example.org/ failed'
expect_match run/report.html '&quot;Argument&quot;:&quot;(hidden)&quot;.*&quot;Title&quot;:&quot;card&quot;'
expect_match notices '"Event":"end"'
ends 0 report export local --backend local --out export
no_secret run export log out err notices node/var

# only_in_log DIR MESSAGE: the run's private file has the secret, and its report refers to that.
only_in_log() {
    want "only the log may have the secret" [ "$(grep -rl s3cret "$1" out err notices node/var)" = "$1/output.log" ]
    want "only its owner reads it" [ "$(stat -c %a "$1/output.log")" = 600 ]
    expect_match "$1/report.json" "$2.* $tmp/$1/output.log"
}

echo "what scripts, gates and receivers print"
umask 022
printf 's3cret\374' >password
printf '#!/bin/sh\nset -ex\nfalse -P "$(cat %s/password)"\n' "$tmp" >script
for moment in pre post; do
    update 1 /bin/true --$moment-update-script script --max-retries-per-node 0 --notify 'command=cat >>notices' --out $moment
    only_in_log $moment "$moment-update script.* code 1"
done
update 1 /bin/true --gate 'command=echo fine' --gate 'command=cat password; exit 3' --notify 'command=cat >>notices; cat password >&2; exit 1' --out gated
only_in_log gated 'gate 2 .* code 3'
expect_match gated/output.log -x fine

echo "a secret on the command line"
update 1 /bin/true --gate 'command=false s3cret' --out typed
no_secret typed out err
want "cmd.sh asks for it" [ "$(CAUCUS=echo CAUCUS_ARG8=x CAUCUS_ARG10=again sh typed/cmd.sh | grep -c -e '--gate again')" = 1 ]

update 0 /bin/true --gate='command=true s3cret' --set 'notify=command=true s3cret' --gate idle --out plain --notify 'turn=true s3cret'
no_secret plain
ends 0 run local --backend local --force --cau-plugin-name exec --cau-plugin-arguments 'Command=/bin/true;Argument=s3cret' --out words
no_secret words
expect_match plain/cmd.sh ' --set "${CAUCUS_ARG11:.* --gate idle '

ends 0 simulate "$scenario" --engine heap --gate 'command=s3cret' --gate none
expect_wording err 'gate: "command=(hidden)"'

echo "a simulated run, and the page of an earlier version's run"
ends 0 simulate "$scenario" --engine heap --cau-plugin-arguments Word=s3cret --notify 'command=s3cret' --out simulated
no_secret simulated
cp -r "$sample" old
jq '.policy += input' "$sample/scenario.json" profile.json >old/scenario.json
ends 0 report old
expect_match old/report.html 'command=(hidden)'
no_secret old/report.html

finish "secrets stay out of reports"
