#!/bin/sh
# What `caucus capture` asks Pacemaker's scheduler: its shortcuts change no answer, further questions stay within the
# budget, and a large cluster shows progress. Calls are counted, so the speed of the machine does not matter.
. tests/golden/rig.sh
scheduler=$(PATH=$PATH:/usr/sbin command -v crm_simulate) || { echo "crm_simulate is missing" && exit 77; }
shop=$PWD/tests/cli/capture/cluster.xml
sh tests/cli/capture/large.sh 7 30 >"$tmp/large.xml"
python3 -B tests/bench/guests.py 3 9 >"$tmp/guests.xml"
cd "$tmp"

# The real scheduler, with a log of its calls. While the file "slow" exists it refuses to plan without simulating, so
# that capture takes no shortcut.
mkdir bin
cat >bin/crm_simulate <<END
#!/bin/sh
echo "\$1" >>"$tmp/calls"
! grep -q 'name="standby"' "\$3" || cat "\$3" >"$tmp/drain.xml"
[ "\$1" != --run ] || [ ! -e "$tmp/slow" ] || exit 1
mkdir "$tmp/running" 2>/dev/null || : >"$tmp/overlapped"
"$scheduler" "\$@"
code=\$?
rmdir "$tmp/running" 2>/dev/null
exit \$code
END
chmod +x bin/crm_simulate
PATH=$tmp/bin:$PATH

ends 0 capture --cib large.xml --questions 0 --out fast.json
want "only the first placement is simulated in full" [ "$(grep -c -e --simulate calls)" -le 2 ]
want "progress names each node" [ "$(grep -c "scheduler: .*[1-7] .* 7\b.* n0[1-7]\b" err)" = 7 ]
expect_wording err 'placement: .* --questions 98`'
: >slow
ends 0 capture --cib large.xml --questions 0 --out slow.json
rm slow
want "the shortcuts change nothing" cmp fast.json slow.json

# With two of three hosts out, some guests have no room, and start again later. Old versions of Pacemaker gave other
# ids to operations, and to the histories of clones.
sed -e 's/_last_0"/_old_0"/' guests.xml |
    awk '/<node_state/ { node++ } { sub(/<lrm_resource id="images/, "&:" node - 1); print }' >old.xml
# After a live migration, the operation with the id "last" is still the probe that found the guest stopped.
probe='operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:0"'
sed "s/\"guest1_last_0\" [^ ]* operation=\"start\"/\"guest1_last_0\" $probe\/><lrm_rsc_op id=\"m\" operation=\"migrate_from\"/" \
    guests.xml >migrated.xml
for name in guests old migrated; do
    : >calls
    ends 0 capture --cib $name.xml --questions 18 --out $name.json
    want "$name: only the first placement is simulated in full" [ "$(grep -c -e --simulate calls)" -le 2 ]
    want "$name: a question takes at most two calls" \
        [ "$(grep -c -e --run calls)" -le $((2 * $(jq '.placement.moves | length' $name.json))) ]
    jq .placement $name.json >$name.placement
done
want "some guests have no room" grep -q '"guest[0-9]="' guests.placement
want "the ids make no difference" cmp guests.placement old.placement
want "nor does an earlier migration" cmp guests.placement migrated.placement
: >slow
ends 0 capture --cib guests.xml --questions 18 --out slow.json
rm slow
want "the shortcuts change nothing for guests" cmp guests.json slow.json

# A question needs the operations only of a resource that has failed: on-fail=block keeps this guest where it is.
sed -e 's/<op id="guest1-monitor"/& on-fail="block"/' \
    -e '/<lrm_resource id="guest1"/s/\(call-id="3" rc-code="\)0/\11/' guests.xml >blocked.xml
ends 0 capture --cib blocked.xml --questions 6 --out blocked.json
want "only the blocked guest stays on its host" \
    [ "$(grep -o '"guest[14]=' blocked.json | sort -u)" = '"guest4=' ]
want "only its monitor is in a question" \
    [ "$(grep -o 'guest[0-9][-_]monitor[_0-9]*"' drain.xml | grep -v _0 | cut -c 1-6 | sort -u)" = guest1 ]

# Without stickiness, some roles of this cluster move again once a failback's constraints are gone.
ends 0 simulate fast.json --out run
want "the default order needs no guess" [ "$(grep -c placement_guessed run/world.ndjson)" = 0 ]
ends 0 capture --cib large.xml --questions 98 --out all.json
for name in fast all; do
    ends 0 forecast $name.json --runs 10 --format json
    jq 'del(.Text, .Losses, .Events[].Example, .Harms[].Example)' out >$name.forecast
done
want "asking about all pairs does not change its forecast" diff -u all.forecast fast.forecast

# Three nodes: 6 questions let each leave first and return, and 12 more are about pairs.
pairs() { jq '[.placement.moves[] | select(.out | length == 2)] | length' "$1"; }
first() { jq '[.placement.moves[] | select(.from == 0 and (.out | length == 1))] | length' "$1"; }
for budget in 0 17 18; do
    ends 0 capture --cib "$shop" --questions $budget --out $budget.json
    ends 0 forecast $budget.json --runs 10 --format json
    jq 'del(.Text, .Losses, .Events[].Example, .Harms[].Example)' out >$budget.forecast
done
want "with 17, each node leaves first, but not each pair" [ "$(first 17.json) $(($(pairs 17.json) < 6))" = "3 1" ]
want "with 18, each pair is out" [ "$(pairs 18.json)" = 6 ]
want "the default order has the same forecast" diff -u 18.forecast 0.forecast
ends 64 capture --cib "$shop" --questions many

# Idle processors work on later questions. With a budget of 18, some of those are never needed.
for budget in 18 100; do
    for jobs in 1 2 5; do
        : >calls
        export CAUCUS_JOBS=$jobs
        ends 0 capture --cib guests.xml --questions $budget --out $jobs.json
        wc -l <calls >$jobs.calls
        want "$jobs jobs give the same scenario as one" cmp 1.json $jobs.json
    done
done
unset CAUCUS_JOBS
want "if the budget covers them, they need no further call" cmp 1.calls 5.calls

rm -f overlapped
ends 0 plan guests.xml --jobs 1 --out plan
want "--jobs also limits the scheduler's calls" [ ! -e overlapped ]
finish "capture asks what a run needs"
