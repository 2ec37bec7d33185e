#!/bin/sh
# Only a broken invariant about harm keeps a plan from being ready. Open findings of the swarm supply the breaches.
. tests/lib/checks.sh
PATH=$PATH:/usr/sbin
command -v crm_simulate >/dev/null || { echo "Pacemaker's command-line tools are missing" && exit 77; }

echo "five nodes with management boards, and three copies of PostgreSQL"
cat >"$tmp/cib.xml" <<END
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes>$(seq 5 | sed 's|.*|<node id="&" uname="n&"/>|')</nodes>
<resources><primitive id="fence" class="stonith" type="fence_ipmilan"/>
<clone id="db-clone"><meta_attributes id="meta"><nvpair id="promotable" name="promotable" value="true"/>
<nvpair id="copies" name="clone-max" value="3"/></meta_attributes>
<primitive id="db" class="ocf" provider="heartbeat" type="pgsql">
<operations><op id="monitor" name="monitor" interval="10s"/></operations></primitive></clone>
</resources><constraints/></configuration><status/></cib>
END
ends 0 plan "$tmp/cib.xml" --runs 10

# find_open HARM|RULE: prints the scenario of an open finding of that kind which `simulate` reports too.
find_open() {
    grep '^[0-9]' tests/swarm/findings/open.txt | while read -r seed rule _; do
        grep -q "^$1($rule," sim/checker/rules.def || continue
        "$CAUCUS" simulate "tests/swarm/findings/$seed.json" --engine heap --no-charts --out "$tmp/$seed" 2>&1 |
            grep -q "bug in Caucus.* $rule: " || continue
        echo "tests/swarm/findings/$seed.json" && break
    done
}

echo "a disagreement with the checker that harms nothing"
scenario=$(find_open RULE)
ends 0 forecast "${scenario:?open.txt has no such finding}" --runs 10
"$CAUCUS" plan "$scenario" --runs 10 >"$tmp/out" 2>&1 || want "the plan must have an answer" [ $? = 1 ]
expect_no_match "$tmp/out" 'bug in'

echo "one about harm"
scenario=$(find_open HARM)
ends 70 forecast "${scenario:?open.txt has no such finding}" --runs 10
finish "$checks checks"
