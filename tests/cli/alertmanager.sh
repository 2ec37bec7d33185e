#!/bin/sh
# The manual's recipe for Alertmanager, with the real server and amtool, on the loopback of a paper cluster's namespace.
for program in prometheus-alertmanager amtool; do
    command -v $program >/dev/null || { echo "$program is missing" && exit 77; }
done
. tests/cli/paper.sh

ip link set lo up
python3 tests/cli/receiver.py "$tmp/port" "$tmp/pages" &
coordinator=$! # for `await`, until there is a run
await [ -s "$tmp/port" ]
cat >"$tmp/alertmanager.yml" <<END
route: {receiver: pager, group_by: [alertname, instance], group_wait: 0s, group_interval: 1s}
receivers:
  - name: pager
    webhook_configs:
      - url: http://127.0.0.1:$(cat "$tmp/port")/good
        send_resolved: false
        http_config: {authorization: {credentials: s3cret}}
END
prometheus-alertmanager --config.file="$tmp/alertmanager.yml" --storage.path="$tmp/storage" \
    --web.listen-address=127.0.0.1:9093 --cluster.listen-address= 2>"$tmp/log" &
coordinator=$!
url=http://127.0.0.1:9093
await curl -fso /dev/null $url/-/ready
: >"$tmp/pages"
script=$tmp/alertmanager.sh
install real-backend/dist/alertmanager.sh "$script"

am() { amtool --alertmanager.url=$url "$@"; }
fire() { am alert add --end="$(date -u -d '1 hour' +%FT%TZ)" "$@"; }
resolve() { am alert add --start="$(date -u -d '-2 seconds' +%FT%TZ)" --end="$(date -u -d '-1 second' +%FT%TZ)" "$@"; }
paged() { grep -q "\"alertname\":\"$1\"" "$tmp/pages"; }
not_paged() { want "$1 must not be paged: $(cat "$tmp/pages")" [ "$(grep -c "\"alertname\":\"$1\"" "$tmp/pages")" = 0 ]; }
# silence_end NODE [OPTION]: of Caucus's silences for the node.
silence_end() {
    am silence query -o json ${2:+"$2"} | jq -r --arg node "$1" \
        '.[] | select(.createdBy == "caucus" and (.comment | startswith($node + " "))).endsAt'
}
is_muted() { [ -n "$(silence_end "$1")" ]; }
ends_later() { [ "$(date -d "$(silence_end "$1")" +%s)" -gt "$(date -d "$2" +%s)" ]; }

# gate CODE [ARGUMENT]...: asks the gate as a run does before the turn of n1.
gate() {
    gate_want=$1 gate_code=0
    shift
    CAUCUS_GATE=before CAUCUS_NODE=n1 "$script" gate -u $url "$@" 2>"$tmp/err" || gate_code=$?
    want "gate $*: the exit code must be $gate_want, is $gate_code: $(cat "$tmp/err")" [ $gate_code = "$gate_want" ]
}

cluster 2 "$(primitive web)"
echo "until [ -e $tmp/go-\$1 ]; do sleep 0.2; done" >"$paper/installer"
set -- --notify "turn=$script mute -u $url" --gate "command=$script gate -u $url"

echo "what closes the gate"
fire alertname=Watchdog
fire alertname=CaucusRunNeedsAttention
fire alertname=InfoInhibitor severity=none
fire alertname=Known instance=n2:9100 cluster=other
gate 75
expect_match "$tmp/err" -x 'firing: Known on n2:9100'
gate 0 cluster=paper
am silence add --comment=ticket --duration=1d alertname=Known >/dev/null
gate 0
gate 75 -u http://127.0.0.1:1
for wrong in -x '-s 5m' '-l a=b' critical; do
    # shellcheck disable=SC2086 # an option and its value
    gate 64 $wrong
done
gates_found() { # URL: prints how many findings `caucus check` has about gates and receivers
    "$CAUCUS" check root@n1 --send-notice --notify "turn=$script mute -u $1" --gate "command=$script gate -u $1" |
        grep -c -e 'gate command' -e 'notify: turn' || :
}
want "check must accept the recipe" [ "$(gates_found $url)" = 0 ]
want "check must report a server that does not answer" [ "$(gates_found http://127.0.0.1:1)" = 1 ]

echo "the node in its turn pages nobody, and others do"
start --node-order n1,n2 --out "$tmp/muted" "$@"
await is_muted n1
first_end=$(silence_end n1)
want "the silence must end within five minutes: $first_end" [ "$(date -d "$first_end" +%s)" -le "$(date -d '5 minutes' +%s)" ]
fire alertname=NodeDown instance=n1:9100
fire alertname=NodeUnreachable instance=n1.example.org
fire alertname=Namesake instance=n10:9100
await paged Namesake
resolve alertname=Namesake instance=n10:9100
await ends_later n1 "$first_end"
want "the silence must be renewed, not repeated" [ "$(silence_end n1 | wc -l)" = 1 ]

echo "its alerts keep the gate closed after its return, and stay muted"
touch "$tmp/go-n1"
await recorded n1 GateClosed
expect_match "$tmp/muted/output.log" 'firing: NodeDown on n1:9100'
want "n1 must still be muted" is_muted n1

echo "an alert of another node closes the gate"
fire alertname=DiskFull instance=n2:9100
resolve alertname=NodeDown instance=n1:9100
resolve alertname=NodeUnreachable instance=n1.example.org
await grep -q 'firing: DiskFull on n2:9100' "$tmp/muted/output.log"
await paged DiskFull
updated n1
want "no node may be muted now" [ "$(silence_end n1)$(silence_end n2)" = "" ]
am silence add --comment=ticket --duration=1d alertname=DiskFull >/dev/null
await is_muted n2
touch "$tmp/go-n2"
exits 0
updated 'n1 n2'
want "no silence of the run may be left" [ "$(silence_end n1)$(silence_end n2)" = "" ]
not_paged NodeDown
not_paged NodeUnreachable

echo "the silence lapses when the coordinator dies"
cluster 2 "$(primitive web)"
echo "until [ -e $tmp/never ]; do sleep 0.2; done" >"$paper/installer"
start --node-order n1,n2 --notify "turn=$script mute -u $url -s 90"
await is_muted n1
fire alertname=LeftDown instance=n1:9100
kill -KILL "$coordinator"
not_paged LeftDown
coordinator=$$
await paged LeftDown
want "n1 must not be muted any more" [ -z "$(silence_end n1)" ]

finish "$checks checks"
