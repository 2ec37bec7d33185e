#!/bin/sh
# Notices and gates of real runs on this machine: commands, a webhook, metrics. tests/real/receivers.sh has the others.
# shellcheck disable=SC2016 # the commands' own shell expands their variables
. tests/lib/checks.sh
. tests/cli/alone.sh
mkfifo "$tmp/port" "$tmp/ended" "$tmp/go"
python3 tests/cli/receiver.py "$tmp/port" "$tmp/posted" &
receiver=$!
# A delivery that still hangs logs its failure below $tmp, so the directory is renamed before it is removed.
trap 'mv "$tmp" "$tmp.ended"; kill $receiver; rm -rf "$tmp.ended"' EXIT
read -r port <"$tmp/port"
for kind in good bad hangs; do
    printf '\357\273\277http://127.0.0.1:%s/%s/s3cret \r\nAuthorization: Bearer s3cret\r\n' "$port" $kind >"$tmp/$kind"
done
cd "$tmp" || exit 1

printf '#!/bin/sh\necho "$CAUCUS_NODE $CAUCUS_RUN" >%s/script-got\n' "$tmp" >pre
update 0 /bin/true --pre-update-script pre --reason 'the "big" one: $(x) \ ü' \
    --notify webhook=hangs --notify webhook=bad --notify webhook=good \
    --notify metrics=. --notify 'command=echo "$CAUCUS_EVENT $CAUCUS_STATUS" >>events' \
    --gate 'command=echo "$CAUCUS_GATE $CAUCUS_NODE" >>asked; cat /proc/[0-9]*/cmdline >>lines; true'
want "the webhook hears of both ends" jq -es 'map(.Event) == ["begin", "end"] and .[1].Status == "Succeeded" and
    (.[0].text | endswith("the \"big\" one: $(x) \\ ü"))' posted
want "so does the command" [ "$(xargs <events)" = "begin end Succeeded" ]
want "the gate is asked twice" [ "$(xargs <asked)" = "before $(uname -n) after $(uname -n)" ]
want "a script gets the node and the run" [ "$(cat script-got)" = "$(uname -n) $(jq -rs '.[0].RunId' posted)" ]
mask_wording 's/curl: .*/curl: .../'
expect_wording err -o 'note: .*webhook.*403'
expect_wording err 'webhook.*undelivered.txt'
expect_match caucus-*.prom '^caucus_run_nodes_done{.*} 1$'
expect_match caucus-*.prom '^caucus_run_unsuccessful{.*} 0$'
want "no secret anywhere" [ -z "$(grep -rl "$port/.*s3cret" err out lines runs node)" ]

rm posted
update 1 /bin/false --max-retries-per-node 1 --notify webhook=good --notify metrics=.
want "each failure is told" jq -es 'map(.Event) == ["begin", "failure", "failure", "end"] and .[2].Reason != ""' posted
expect_match caucus-*.prom '^caucus_run_unsuccessful{.*} 1$'

rm posted
echo 'my_metric 1' | tee caucus-*.prom >/dev/null
update 1 /bin/true --gate 'command=echo the shop is down; exit 1' --notify webhook=good --notify metrics=.
expect_match caucus-*.prom '^my_metric 1$'
expect_no_match posted 'the shop is down'
expect_match posted '"Reason":"GateStopped"'
update 1 /bin/true --gate 'command=exit 75' --not-now-limit 1s --warn-after 500ms --notify webhook=good
expect_match out GateTimeout
expect_match posted '"Event":"attention".*"Reason":"WarnAfter"'
update 1 /bin/true --gate 'command=cat go' --script-limit 200ms --not-now-limit 1ms
expect_match out GateTimeout

# A receiver that is stuck until the run is over still gets all of it.
update 0 /bin/true --notify 'command=if [ "$CAUCUS_EVENT" = end ]; then echo >ended; else cat go; fi'
echo >go
read -r _ <ended

update 64 /bin/true --notify webhook=https://hooks.example/s3cret
want "a secret is not repeated" [ "$(grep -c s3cret err)" = 0 ]
update 65 /bin/true --notify webhook=nowhere
update 65 /bin/true --notify metrics=nowhere
update 5 /bin/true --window "$(($(date +%Y) + 2))-01-01" --no-wait
update 4 /bin/true --window 'Sat 22:00-22:10' --turn-time 20m
finish "notices arrive, and hold nothing up"
