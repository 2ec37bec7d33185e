#!/bin/sh
# A coordinator whose window opens during a separate run waits for that run, and is not canceled by its stop.
. tests/cli/paper_undo.sh

at() { date -u -d "@$1" +%H:%M; }

cluster_with_undo 2
offer 2 1
printf '#!/bin/sh\n[ "$CAUCUS_NODE" = n1 ] || [ -e %s ] || exit 75\n' "$tmp/open" | install /dev/stdin "$tmp/later"
opens=$((($(date +%s) / 60 + 4) * 60))
coordinate root@n1 --force --progress --no-forecast --cau-plugin-name zypper --node-order n1,n2 --turn-time 5s --not-now-limit 1s \
    --gate "command=$tmp/later" --window "daily $(at $((opens - 3600)))-$(at $((opens - 60))) UTC" \
    --window "daily $(at $opens)-$(at $((opens + 3600))) UTC"
await logged 'the run waits for the'
touch "$tmp/open"
offer 2 2
echo "until [ -e $tmp/go ]; do sleep 0.5; done" >"$paper/installer"
"$CAUCUS" run root@n1 --force --no-forecast --cau-plugin-name zypper --cau-plugin-arguments Query=tls --node-order n2 >"$tmp/urgent" 2>&1 &
urgent=$!
until [ "$(date +%s)" -gt $((opens + 10)) ]; do sleep 1; done
ends 0 stop root@n1
touch "$tmp/go"
wait $urgent || :
exits 0
want "the separate run must have been stopped" grep -q "^Status *Canceled" "$tmp/urgent"
versions_are app '2 2'
finish "$checks checks"
