#!/bin/sh
# The default failback of a pair like SAP's ASCS and ERS, with Pacemaker's scheduler [SPEC 9.6].
. tests/cli/paper.sh

# pair COUNT: ascs on n1 and its replica ers elsewhere. ascs prefers the node of ers, which then makes way for it.
pair() {
    cluster "$1" "$(primitive ascs Dummy resource-stickiness=5000 priority=10)$(primitive ers Dummy resource-stickiness=1)" \
        "<rsc_colocation id='apart' rsc='ers' with-rsc='ascs' score='-5000'/>
        <rsc_order id='takes-over' first='ascs' then='ers' then-action='stop' kind='Optional' symmetrical='false'/>
        <rsc_location id='to-ers' rsc='ascs'><rule id='to-ers-rule' score='2000'>
        <expression id='to-ers-is' attribute='runs_ers' operation='eq' value='1'/></rule></rsc_location>"
    cat >"$paper/agent" <<END
for node in $(xargs <"$paper/nodes"); do
    case \$1 in *" ascs@\$node "*) runs=0 ;; *" ers@\$node "*) runs=1 ;; *) runs=0 ;; esac
    crm_attribute --node \$node --lifetime reboot --name runs_ers --update \$runs
done
END
    converge
    is_placed ascs@n1
}

# Each move of ascs went to where ers was just before.
followed_its_replica() {
    awk '{ match($0, / ascs@n. /); node = substr($0, RSTART + 6, 2) }
        NR > 1 && node != last && index(before, " ers@" node " ") == 0 { exit 1 }
        { last = node; before = $0 }' "$paper/history"
}

for count in 2 3; do
    echo "the failback moves a service only to its replica, with $count nodes"
    pair $count
    start --nodes n1
    exits 0
    want "ascs must move only to ers: $(uniq "$paper/history")" followed_its_replica
    [ $count != 2 ] || is_placed ascs@n1 ers@n2
done

finish "the failback keeps a pair together"
