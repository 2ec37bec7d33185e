#!/bin/sh
# `--backend local` has no drain, no quorum check and no cluster lock, so it refuses a node of a running cluster.
. tests/cli/paper.sh
cluster 2 "$(primitive web)"
export CAUCUS_NODE_ROOT="$paper/n1"

# update CODE
update() {
    ends "$1" run local --backend local --force --cau-plugin-name exec --cau-plugin-arguments "Id=update;Command=$paper/bin/update"
}

# switch_off TOOL: its daemon no longer answers.
switch_off() {
    mv "$paper/bin/$1" "$tmp/$1"
    ln -s /bin/false "$paper/bin/$1"
}

update 4
expect_wording "$tmp/err" 'backend local.* desk'
ends 4 rollback local --backend local --force
expect_match "$tmp/err" 'backend local.* desk'
ends 4 check local --backend local

echo "what earlier runs have stored there can still be read"
ends 0 status local --backend local

echo "Corosync alone, Pacemaker alone, and neither"
switch_off cibadmin
update 4
mv "$tmp/cibadmin" "$paper/bin/"
switch_off corosync-quorumtool
update 4
updated ''
switch_off cibadmin
update 0
updated desk

finish "$checks checks"
