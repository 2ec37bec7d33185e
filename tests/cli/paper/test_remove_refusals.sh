#!/bin/sh
# `caucus remove` changes nothing while the cluster still needs what it would delete.
. tests/cli/paper.sh

# is_refused CODE FACT [OPTION]...: and then restores the CIB of $tmp/clean.
is_refused() {
    refused_code=$1 refused_fact=$2
    shift 2
    cp "$paper/cib" "$tmp/before"
    expect_refusal "$refused_code" "$refused_fact" remove root@n1 --force --delete-history "$@"
    want "the CIB must stay" cmp -s "$paper/cib" "$tmp/before"
    want "the files must stay" [ -e "$paper/n1/var/lib/caucus/exec-done" ]
    cp "$tmp/clean" "$paper/cib"
}
add() { cibadmin --create --scope "$1" --xml-text "$2"; }

cluster 2 "$(primitive web)"
mkdir -p "$paper/n1/var/lib/caucus" "$paper/n2/boot/grub"
: >"$paper/n1/var/lib/caucus/exec-done"
crm_attribute --node n2 --name caucus-away --update web
cp "$paper/cib" "$tmp/clean"
mask_wording 's/since .*/since TIME/'

echo "a run"
echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
start --nodes n1
await grep -q n1 "$paper/updated"
ends 75 remove root@n1 --force
touch "$tmp/go"
exits 0
add crm_config "$(pairs cluster_property_set waiting caucus-waiting-1=true)"
is_refused 4 'caucus stop'

echo "a standby of ours, and a ban"
crm_attribute --node n2 --name standby --update on
crm_attribute --node n2 --name caucus-by --update 0123
is_refused 4 'n2: .*out of service' --what-if
add constraints '<rsc_location id="caucus-ban-0.s0.2.web" rsc="web" node="n2" score="-INFINITY"/>'
is_refused 4 caucus-ban-0

echo "somebody's constraint needs the role"
add resources '<primitive id="caucus-role" class="ocf" provider="caucus" type="update"/>'
add constraints '<rsc_order id="web-first" first="web" then="caucus-role"/>'
is_refused 4 web-first

echo "no quorum"
touch "$paper/no_quorum"
is_refused 4 quorum
rm "$paper/no_quorum"

echo "GRUB avoids a kernel that has failed"
printf '%s\n' '### BEGIN caucus: trial boot ###' '### END caucus: trial boot ###' >"$paper/n2/boot/grub/grub.cfg"
printf '%s\n' '# GRUB Environment Block' caucus_trial=failed >"$paper/n2/boot/grub/grubenv"
is_refused 4 'n2: .*trial boot'
rm -r "$paper/n2/boot"

echo "a run starts just before the write"
rm "$paper/bin/cibadmin"
mkdir "$paper/plain"
ln -s "$PWD/tests/cli/paper_tool.sh" "$paper/plain/cibadmin"
cat >"$paper/bin/cibadmin" <<END
#!/bin/sh
[ "\$1" != --delete-all ] || "$paper/plain/cibadmin" --create --scope crm_config --xml-text \\
    '<cluster_property_set id="caucus-lock"><nvpair id="caucus-lock-value" name="caucus-lock" value="new"/></cluster_property_set>'
exec "$paper/plain/cibadmin" "\$@"
END
chmod 755 "$paper/bin/cibadmin"
expect_refusal 1 'a run has started' remove root@n1 --force --delete-history
cib_has caucus-away
want "the files must stay" [ -e "$paper/n1/var/lib/caucus/exec-done" ]

finish "a removal that would do harm is refused"
