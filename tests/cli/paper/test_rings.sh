#!/bin/sh
# What the rings approve, the checks of the inventory, and a job that is killed. The pair t is test, s is staging, and p and
# q are production.
. tests/cli/paper_rings.sh
add_pair t test
add_pair s staging
add_pair p production
add_pair q production
deb() { echo "$paper/archive/${1}_${2}_all.deb"; } # NAME VERSION
keeps_old=true

echo "a cluster that does not answer stops the play, and the table has every cluster"
echo 'echo refused >&2; exit 1' | tee "$tmp/t/login" >"$tmp/p/login"
refuses '^p .*caucus_ignore'
rm "$tmp"/[pt]/login
ends 0 status "$files"/*.json --format json
is '[.Clusters[].ClusterName]' '["p","q","s","t"]'

echo "a mistake anywhere in the inventory stops the first ring"
with_lines() { printf '%s\n' "$@" | cat "$home/inventory" - >"$home/edited"; }
with_lines '[q:vars]' 'caucus_ignore=[p, qq]'
refuses qq -i "$home/edited"
with_lines '[q]' 'arbiter ansible_host=p.n1'
refuses arbiter -i "$home/edited"
sed s/caucus_cluster/caucus_clutser/ "$home/inventory" >"$home/edited"
refuses caucus_cluster -i "$home/edited"
refuses caucus_cluster -i /dev/null

echo "test was patched by hand, staging lacks db, and only production has own"
release db 1
release own 1
by_hand p dpkg -i "$(deb db 1)" "$(deb own 1)"
for name in app tls db own; do release $name 2; done
by_hand t dpkg -i "$(deb app 2)" "$(deb tls 2)" "$(deb db 2)"
by_hand s dpkg -i "$(deb app 2)" "$(deb tls 2)"
touch "$tmp/t/n2/run/reboot-required"
refuses '^t .*n2' --limit p
rm "$tmp/t/n2/run/reboot-required"
by_hand s/n2 dpkg -i "$(deb app 1)"
with_lines '[p]' 'arbiter caucus_quorum_device=true' '[all:vars]' 'caucus_ignore=[q]' 'caucus_rings=[test, staging, production]' \
    '[p]' 'p[1:2] caucus_run_options="[--no-forecast, --reason, night]"'
plays 0 'changed db=2 tls=2' --limit production -i "$home/edited"
expect_json "$home/results" '.[0].untested == ["own"]'
expect_message 'own.*caucus_allow_untested'
plays 0 'changed own=2' --limit p -e 'caucus_allow_untested=*'

echo "an update that breaks p reaches q in no later play, whether p is rolled back, ignored or repaired"
release app 3 broken '[pq]'
for name in t s; do by_hand $name dpkg -i "$(deb app 3)"; done
plays 2 'fatal app=3, fatal' --limit production --forks 1
plays 0 'changed tls=2' --limit q
expect_message 'app=3 .* p'
roll_back p
rm "$(deb app 2)"
release app 3 broken '[pq]'
plays 0 ok -e caucus_rings=production -e caucus_ignore=p
release app 4
plays 0 'changed app=4' -e caucus_rings=production --limit p
ends 0 status "$files/p.json" --format json
is '[.Marks, .FormerSuspects]' '[[],["app=3"]]'
plays 0 ok --limit q

echo "a job that was killed is continued, with the versions that are approved by then"
release tls 3
by_hand t dpkg -i "$(deb app 4)" "$(deb tls 3)"
printf '%s\n' '#!/bin/sh' "touch $tmp/drained; until [ -e $tmp/go ]; do sleep 0.1; done" | install /dev/stdin "$tmp/wait"
set -- --limit s -e "caucus_run_options='--no-forecast --pre-update-script $tmp/wait'"
HOME=$home LC_ALL=C.UTF-8 unshare --pid --fork --kill-child --mount-proc ansible-playbook caucus.fleet.rings "$@" \
    >"$tmp/log" 2>&1 </dev/null &
coordinator=$!
await [ -e "$tmp/drained" ]
kill -KILL $coordinator
wait $coordinator || :
rm -r "$files" "$tmp/runs"
by_hand t dpkg -i "$(deb tls 2)"
touch "$tmp/go"
plays 2 fatal "$@"
expect_message caucus_take_over
plays 0 'changed app=4' "$@" -e "$(sed 's/.* -e //' "$tmp/message")"
ends 0 status "$files/s.json" --format json
is '[.RunState, .Nodes[].Standby]' '["RunNotInProgress","No","No"]'

echo "a wrong password fails once"
cat >"$tmp/fleet-bin/ssh" <<END
#!/bin/sh
echo 'caucus-sudo: ready' >&2 && read -r _ || exit
while echo 'caucus-sudo: prompt' >&2 && read -r _; do echo failure >>$tmp/failures; done
END
echo wrong >"$tmp/password"
refuses sudo -e caucus_rings=production --become-password-file "$tmp/password"
want "one authentication must fail: $(cat "$tmp/failures")" [ "$(wc -l <"$tmp/failures")" = 1 ]

finish "rings: $checks checks"
