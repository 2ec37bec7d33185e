#!/bin/sh
# An updated node stays under watch, and a check that was not made has not passed [SPEC 11].
. tests/cli/paper.sh

soaking() {
    grep -qs Soaking "$tmp"/runs/*/records.ndjson
}

# set_attribute ARGUMENT...: as an administrator or an agent does it.
set_attribute() {
    crm_attribute "$@"
    converge
}

echo "a node loses its gateway during the soak"
cluster 2 "$(primitive app)" "<rsc_location id='gateway' rsc='app'><rule id='rule' score='-INFINITY'>
    <expression id='low' attribute='pingd' operation='lt' value='1' type='integer'/></rule></rsc_location>"
for node in n1 n2; do set_attribute --node $node --lifetime reboot --name pingd --update 1; done
start --node-order n1,n2 --soak 10m --recover-limit 2s
await soaking
set_attribute --node n1 --lifetime reboot --name pingd --update 0
exits 1
error_of n1 CannotHost
updated n1

echo "a unit stops on an updated node during the next turn"
cluster 3 "$(primitive app)"
echo "[ \$1 != n2 ] || touch $paper/n1/inactive-dlm" >"$paper/installer"
start --node-order n1,n2,n3 --recover-limit 2s
exits 1
error_of n1 UnitInactive
updated "n1 n2"

echo "an orderly shutdown of an updated node is no failure"
cluster 3 "$(primitive app)"
echo "[ \$1 != n2 ] || until [ -e $tmp/down ]; do sleep 0.2; done" >"$paper/installer"
start --nodes n1,n2 --node-order n1,n2 --max-failed-nodes 0
await grep -q n2 "$paper/updated"
converge --node-down n1
sed -i /n1/d "$paper/members"
xargs kill <"$paper/n1/sessions" 2>/dev/null || :
touch "$tmp/down"
exits 0
has_logged '^Now .*n1 .*shut down'

echo "a node that is lost together with the DC has not shut down, although Pacemaker records both alike"
cluster 5 "$(primitive app)"
echo "[ \$1 != n3 ] || until [ -e $tmp/lost ]; do sleep 0.2; done" >"$paper/installer"
start --nodes n2,n3 --node-order n2,n3 --max-failed-nodes 0
await grep -q n3 "$paper/updated"
converge --node-fail n1 --node-down n2
sed -i '/n[12]/d' "$paper/members"
cat "$paper"/n[12]/sessions | xargs kill 2>/dev/null || :
await logged 'n2 .*\(is down\|not a member\|shut down\)'
ends 0 status root@n3
want "neither the run nor status may report a shutdown: $(cat "$tmp/log" "$tmp/out")" \
    [ "$(cat "$tmp/log" "$tmp/out" | grep -c 'n2.*shut down')" = 0 ]
kill -KILL "$coordinator" # it would wait two minutes for the node
wait "$coordinator" || :

echo "after a stop in the soak, the next run asks the health check first"
cluster 2 "$(clone web)"
cat >"$tmp/health" <<END
#!/bin/sh
[ "\$CAUCUS_GATE" = before ] || ! grep -qx "\$CAUCUS_NODE" $paper/updated
END
chmod +x "$tmp/health"
start --node-order n1,n2 --gate "command=$tmp/health" --soak 10m
await soaking
ends 0 stop root@n1
exits 3
start --node-order n2,n1 --gate "command=$tmp/health"
exits 1
want "n2 must not be updated" [ "$(grep -c n2 "$paper/updated")" = 0 ]

echo "maintenance mode hides that a service does not start"
cluster 2 "$(clone web)"
fails_to_start web n1
echo 'crm_attribute --name maintenance-mode --update true && converge' >"$paper/installer"
start --nodes n1 --recover-limit 2s --resume-limit 5s
exits 1
rm "$paper/installer"
set_attribute --name maintenance-mode --update false
start --nodes n2 --recover-limit 2s
exits 1
want "n2 must not be updated" [ "$(grep -c n2 "$paper/updated")" = 0 ]

echo "an interrupt during the drain of a replica leaves no ban"
cluster 2 "$(clone db Stateful promotable=true)"
score db n1 10
score db n2 5
echo "until grep -qs StopRequested $tmp/runs/*/trace.txt; do sleep 0.2; done" >"$paper/installer"
start --nodes n2
await grep -q standby@n2 "$paper/history"
kill -TERM "$coordinator"
exits 3
is_placed 'db*n1' db@n2
cib_lacks '<rsc_location[^>]*caucus-'

finish "updated nodes are judged until the run ends"
