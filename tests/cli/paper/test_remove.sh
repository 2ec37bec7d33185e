#!/bin/sh
# `caucus remove` restores the configuration, deletes only the files of Caucus, and can be repeated.
. tests/cli/paper.sh
. tests/cli/paper_role.sh
state=var/lib/caucus
run_id=0a1b2c3d-0000-4000-8000-0123456789ab

configuration() { cibadmin --query --scope configuration; }
files() { (cd "$paper" && find n[0-9] -path '*caucus*' | sort); }
create() { # NODE PATH...
    create_root=$paper/$1
    shift
    for path; do mkdir -p "$create_root/${path%/*}" && echo x >"$create_root/$path"; done
}
configuration_is() { # FILE
    configuration >"$tmp/now.xml"
    want "the configuration must be that of $1: $(diff "$1" "$tmp/now.xml")" cmp -s "$1" "$tmp/now.xml"
}

# n1 has no attributes, n2 the empty set that pcs leaves, and n3 an administrator's standby=off.
cluster 3 "$(primitive web)"
cibadmin --modify --scope nodes --xml-text '<node id="2"><instance_attributes id="nodes-2"/></node>'
crm_attribute --node n3 --name standby --update off
crm_attribute --node n3 --name caucus-bypass-soft-reboot --update true
configuration >"$tmp/before.xml"
start
exits 0
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC"
ends 0 run root@n1 --suspend-node n2
create n1 "$state/undo/$run_id/app.deb" "$state/bin/caucus-node-0123456789abcdef" var/cache/caucus/dnf/repo/app.rpm
create n2 "$state/notes.txt" "$state/runs/other-cluster/report.json" var/cache/caucus/testbed.tar etc/caucus/cluster.json
mkdir -p "$paper/n3/boot/grub"
printf '%s\n' first '### BEGIN caucus: trial boot ###' ours '### END caucus: trial boot ###' last >"$paper/n3/boot/grub/grub.cfg"

echo "--what-if and a declined question change nothing"
configuration >"$tmp/used.xml"
files >"$tmp/files"
ends 0 remove root@n1 --what-if
grep -v 'the helper\|/run/caucus' "$tmp/out" | record_wording "the list"
ends 4 remove root@n1 </dev/null
configuration_is "$tmp/used.xml"
want "the files must stay" [ "$(files | grep -v /run/caucus/)" = "$(grep -v /run/caucus/ "$tmp/files")" ]

echo "with a node down, the rest is removed"
dies n3
echo y >"$tmp/yes"
expect_refusal 2 'n3: .*No route' remove root@n1 <"$tmp/yes"
configuration_is "$tmp/before.xml"
want "the role must have stopped: $(placement)" [ -z "$(role_placed)" ]
for path in "$state/runs" "$state/exec-done" "$state/undo/$run_id/app.deb"; do
    want "n1 must keep $path" [ -e "$paper/n1/$path" ]
done
for path in "$state/bin" run/caucus var/cache/caucus usr/lib/ocf/resource.d/caucus; do
    want "n1 must not keep $path" [ ! -e "$paper/n1/$path" ]
done

echo "the same command finishes, and deletes the history and the old packages if asked"
echo n3 >>"$paper/members"
converge --node-up n3
ends 0 remove root@n1 --force --delete-old-packages
want "the old packages must be gone" [ ! -e "$paper/n1/$state/undo" ]
want "the reports must stay" [ -e "$paper/n1/$state/runs" ]
ends 0 remove root@n1 --force --delete-history
configuration_is "$tmp/before.xml"
want "only the administrator's files may be left: $(files)" [ "$(files | xargs)" = "n2/etc/caucus n2/etc/caucus/cluster.json \
n2/var/cache/caucus n2/var/cache/caucus/testbed.tar n2/$state n2/$state/notes.txt n2/$state/runs \
n2/$state/runs/other-cluster n2/$state/runs/other-cluster/report.json" ]
want "grub.cfg must lose only the trial" [ "$(xargs <"$paper/n3/boot/grub/grub.cfg")" = "first last" ]

echo "a new run works, and what people have added since stays"
: >"$paper/updated"
start --nodes n1
exits 0
updated n1
crm_attribute --node n1 --name standby --update on
crm_attribute --node n1 --name rack --update 7
cibadmin --modify --xml-text '<cluster_property_set id="caucus-lock"><nvpair id="mine" name="batch-limit" value="3"/></cluster_property_set>'
cibadmin --modify --xml-text "<nvpair id=\"caucus-lock-value\" value=\"it's damaged\"/>"
ends 0 remove root@n1 --force
cib_has 'name="standby" value="on"'
cib_has 'name="rack"'
cib_has 'name="batch-limit"'
cib_lacks 'name="caucus-\(lock\|by\|away\|progress\)"'

finish "Caucus is removed, and nothing else"
