#!/bin/sh
# Node attributes that pcs, crmsh or crm_attribute have written, on a paper cluster. tests/real/tools.sh uses the tools.
. tests/cli/paper.sh

# add_set NODE-NUMBER ID NAME=VALUE...
add_set() {
    add_node=$1
    shift
    cibadmin --modify --scope nodes --xml-text "<node id='$add_node'>$(pairs instance_attributes "$@")</node>"
}
copies() { # NODE NAME: the ids and values of its permanent attributes of that name
    cibadmin --query --xpath "//nodes/node[@uname='$1']" | sed -n "s/.*<nvpair id=\"\([^\"]*\)\".* name=\"$2\" value=\"\([^\"]*\)\".*/\1=\2/p" | xargs
}
has_copies() {
    want "$1 must have $2 as '$3', has '$(copies "$1" "$2")'" [ "$(copies "$1" "$2")" = "$3" ]
}
quickly='--drain-limit 20s --max-retries-per-node 0 --suspend-retries-per-node 0'

# n1 has crmsh's pair; n2 a set, where pcs will look; n3 a transient "off", which overrides a permanent "on".
cluster 3 "$(primitive a)$(primitive b)$(primitive c)" "$(location a n1 10)$(location b n2 10)$(location c n3 10)"
add_set 1 crmsh standby=off
add_set 2 rack rack=7
crm_attribute --node n3 --lifetime reboot --name standby --update off
echo "! tail -n 1 $paper/history | grep -q \"[abc]@\$1\"" >"$paper/installer"
# shellcheck disable=SC2086 # a list of options
start $quickly
exits 0
updated "n1 n2 n3"
has_copies n1 standby crmsh-standby=off
has_copies n2 standby rack-instance_attributes-standby.caucus=off
has_copies n3 standby nodes-3-standby.caucus-set=off

# A set that another node shares must not take that one out too. Standby counts in any spelling.
cluster 3 "$(primitive a)"
add_set 1 common standby=off
cibadmin --modify --scope nodes --xml-text "<node id='2'><instance_attributes id-ref='common-instance_attributes'/></node>"
# shellcheck disable=SC2086
start $quickly --nodes n1
exits 0
never standby@n2

# Somebody adds maintenance to our standby: only the standby is ours to end.
cluster 3 "$(primitive a)"
echo "crm_attribute --node n1 --name maintenance --update true; converge" >"$paper/installer"
# shellcheck disable=SC2086
start $quickly --nodes n1 --recover-limit 3s
exits 1 # the node cannot be checked
has_copies n1 standby nodes-1-standby.caucus-set=off
has_copies n1 maintenance nodes-1-maintenance=true
ends 1 check root@n1 --skip versions,packages,auto-updates,sources,proxy,room,fencing,restart
expect_wording "$tmp/out" 'n1: .*\[available\]'

# What an earlier version left on a node with crmsh's pair: Pacemaker obeys the later one.
cluster 3 "$(primitive a)"
add_set 1 crmsh standby=off
add_set 1 old standby=Yes caucus-by=0123
ends 0 status root@n1 --format json
want "the standby is ours: $(cat "$tmp/out")" grep -q '"Ours"' "$tmp/out"
"$CAUCUS" check root@n1 >"$tmp/out" || :
expect_wording "$tmp/out" 'n1: .*standby.* 2 '
ends 0 recover root@n1 --force
expect_wording "$tmp/err" 'n1: .* 2 .*standby'
has_copies n1 standby crmsh-standby=Yes
sed -n 's/^ *\(crm_attribute .*\)/\1/p' "$tmp/err" | sh -e
converge
want "the printed commands must return the node: $(placement)" [ "$(placement | grep -c standby@)" = 0 ]

finish "attributes are shared with other tools"
