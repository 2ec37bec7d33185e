#!/bin/sh
# The rules fence-power and fence-race of `caucus check`, on saved configurations.
. tests/lib/checks.sh
. tests/cli/capture/cib.sh
cd "$tmp"

quorum() { printf 'totem {\ncluster_name: c\n}\nquorum {\nprovider: corosync_votequorum\n%b\n}\n' "$1" >corosync.conf; }
finds() { # CODE RULES: the exit code, and the rules about fencing that have a finding
    ends "$1" check ./cib.xml --corosync-conf corosync.conf --format json
    is '[.Findings[].Rule | select(startswith("fenc"))] | join(" ")' "\"$2\""
}
web=$(machines 1)

quorum ''
cluster 3 "$(device a fence_ipmilan 'pcmk_host_list=n1 n2' && device b fence_apc pcmk_host_list=n3)$web" ""
finds 0 fence-power
is '.Findings[0].Severity' '"Note"'
expect_json_wording '.Findings[0].Message' 'n1, n2,'
ends 0 plan ./cib.xml --corosync-conf corosync.conf --runs 10 --jobs 1
unwrap out >plan
want "the plan must name the weakness once: $(cat plan)" [ "$(grep -c 'management board' plan)" = 1 ]
cluster 3 "$(device a fence_ipmilan && device b fence_apc)$web" ""
finds 0 ''
cluster 3 "$(device a fence_ipmilan)$web" "" have-watchdog=true stonith-watchdog-timeout=10
finds 0 ''

pair() { # CODE RULES RESOURCES [OPTION=VALUE]...
    pair_code=$1 pair_rules=$2 pair_resources=$3
    shift 3
    cluster 2 "$pair_resources$web" "" "$@"
    finds "$pair_code" "$pair_rules"
}
important="<primitive id='db' class='ocf' provider='pacemaker' type='Dummy'>$(attributes meta_attributes m priority=1)</primitive>"

# Nothing favors either node. With SBD, each can write the other's message to the disk before it reads its own.
quorum 'two_node: 1'
pair 2 fence-race "$(device a fence_apc)"
is '.Findings[0].Severity' '"Warning"'
expect_json_wording '.Findings[0].Message' pcmk_delay
pair 2 fence-race "$(device a fence_apc pcmk_delay_base=5)"
pair 2 fence-race "$(device a fence_apc)" priority-fencing-delay=15
pair 2 fence-race "$(device a external/sbd)" have-watchdog=true

pair 0 '' "$(device a external/sbd pcmk_delay_max=30)" have-watchdog=true
pair 0 '' "$(device a fence_sbd)$important" have-watchdog=true priority-fencing-delay=30
pair 0 '' "$(device a fence_vmware_rest 'pcmk_delay_base=n1:10s;n2:0')"
pair 0 '' "$(device a fence_apc pcmk_host_list=n1 delay=10 && device b fence_apc pcmk_host_list=n2)"
pair 0 '' "$(device a fence_scsi)"
pair 0 '' "$(device a fence_apc && device b fence_heuristics_ping)"

# Only the node with quorum fences.
quorum 'device {\nmodel: net\nnet {\nhost: 192.0.2.9\nalgorithm: ffsplit\n}\n}'
pair 0 '' "$(device a fence_sbd)" have-watchdog=true
quorum 'two_node: 1\nauto_tie_breaker: 1'
finds 1 '' # the rule drains objects
finish "check reports fencing that needs a node's power, and races that nothing decides"
