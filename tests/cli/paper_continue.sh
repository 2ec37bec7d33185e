# shellcheck shell=sh
# Read instead of paper_plan.sh by the tests of `caucus continue`.
. tests/cli/paper_plan.sh
. tests/cli/advice.sh
mkdir "$tmp/bin" # without pictures, which only take time
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$CAUCUS-sim" "$tmp/bin/"
CAUCUS=$tmp/bin/caucus

# For printed commands: it answers the question, and adds no option of the run.
caucus() {
    "$CAUCUS" "$@" --force
}

window_around_now() {
    echo "daily $(date -u -d '-1 hour' +%H:%M)-$(date -u -d '+2 hours' +%H:%M) UTC"
}

# move_coordinator MINUTES: the lock says that it was renewed that long ago, on another machine.
move_coordinator() {
    holder=$(crm_attribute --name caucus-holder --query --quiet | base64 -d | jq -c '.identity = "elsewhere"' | base64 -w 0)
    stamp=$(crm_attribute --name caucus-lock --query --quiet | grep -oE '\b[0-9]{13}\b')
    flock "$paper/lock" sed -i -e "/name=\"caucus-lock\"/s/$stamp/$((stamp - $1 * 60000))/" \
        -e "s|\(name=\"caucus-holder\" value=\"\)[^\"]*|\1$holder|" "$paper/cib"
}

# lose_machine MINUTES
lose_machine() {
    rm -rf "$tmp/runs"
    move_coordinator "$1"
}

# add_node: n9 joins the cluster, without any update.
add_node() {
    mkdir "$paper/n9"
    cp -a "$paper/n1/usr" "$paper/n9/"
    install /dev/stdin "$paper/n9/enter" <<END # its plug-in has the path and content of n1's, as on a real node
#!/bin/sh
exec unshare --mount sh -c 'mount --bind $paper/n9 $paper/n1 && CAUCUS_NODE_ROOT=$paper/n1 exec "\$@"' - "\$@"
END
    : >"$paper/n9/installed"
    echo n9 | tee -a "$paper/nodes" >>"$paper/members"
    cibadmin --create --scope nodes --xml-text "<node id='$(wc -l <"$paper/nodes")' uname='n9'/>"
    converge --node-up n9
}

# remove_node NODE: it must be the last one, since a node's place is its id.
remove_node() {
    dies "$1"
    sed -i "/^$1\$/d" "$paper/nodes"
    rm -r "${paper:?}/$1"
    cibadmin --delete --xpath "//node_state[@uname='$1']"
    cibadmin --delete --xpath "//nodes/node[@uname='$1']"
}

# have VERSIONS: what the nodes have installed, with a comma between two nodes.
have() {
    installed=$(for file in "$paper"/n?/installed; do sort -u "$file" | xargs; done | paste -sd,)
    want "the nodes must have '$1', have '$installed': $(cat "$tmp/out" "$tmp/err")" [ "$installed" = "$1" ]
}
