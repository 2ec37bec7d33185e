#!/bin/sh
# The role with --auto-rollback, on paper nodes with real apt [SPEC 10.7].
. tests/cli/paper_apt.sh
. tests/cli/paper_role.sh
cat >"$paper/bin/caucus" <<END
#!/bin/sh
exec "\$CAUCUS_NODE_ROOT/enter" "$CAUCUS" "\$@"
END

# role_night NODE CODE: a run of the role, which starts on that node.
role_night() {
    cibadmin --create --scope constraints --xml-text "$(location caucus-role "$1" INFINITY)"
    cibadmin --delete --xml-text "<rsc_location id='caucus-role-on-$1'/>"
    role run-now
    : >"$tmp/log"
    role_follow
    role_exits "$2"
}

cluster_with_apt 3
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --node-order n1,n2,n3 --cau-plugin-name apt \
    --cau-plugin-arguments NeedRestart=false

echo "without the option, the node stays broken"
release app 2 broken
role_night n3 1
versions_are app '2 1 1'

echo "the role leaves the broken node, continues the rollback elsewhere, and records a failed run"
role set --auto-rollback
role_night n1 1
has_logged 'moving to n[23]'
versions_are app '1 1 1'
is_placed web@n1 web@n2 web@n3

echo "the next bad version is rolled back at once"
release app 3 broken
role_night n3 1
want "app 3 must have been tried" grep -qx n1:app=3 "$paper/updated"
versions_are app '1 1 1'
is_placed web@n1 web@n2 web@n3

finish "$checks checks"
