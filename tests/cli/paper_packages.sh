# shellcheck shell=sh
# Read instead of paper.sh: a paper cluster with the plug-in `repo`. Like a package manager it offers each package of
# PAPER/repo (lines "NAME VERSION") in the run's pinned version, or else in that one. Each update has the description in
# PAPER/description. A node with a file PAPER/NODE/repo offers that instead, whatever the pins.
# PAPER/NODE/old has the version that its updates replace.
# What a node has installed is in PAPER/NODE/installed, as lines "NAME=VERSION".
. tests/cli/paper.sh

# cluster_with_repo COUNT [RESOURCES]
cluster_with_repo() {
    rm -f "$tmp/go"
    cluster "$1" "${2:-$(primitive web)}"
    [ -e "$paper/description" ] || : >"$paper/description"
    while read -r node; do
        : >"$paper/$node/installed"
        mkdir -p "$paper/$node/usr/local/lib/caucus/plugins"
        cat >"$paper/$node/usr/local/lib/caucus/plugins/repo" <<END
#!/bin/sh
paper=$paper here=$paper/$node
END
        cat >>"$paper/$node/usr/local/lib/caucus/plugins/repo" <<'END'
request=$(cat)
ask() { printf '%s\n' "$request" | jq -cr "$@"; }
case $(ask .verb) in
Capabilities) echo '{"capabilities":{"verbs":["Capabilities","Scan","Install"]}}' ;;
Scan)
    [ ! -e "$here/on-scan" ] || . "$here/on-scan"
    repo=$paper/repo
    [ ! -e "$here/repo" ] || repo=$here/repo request='{}'
    ask --rawfile repo "$repo" --rawfile have "$here/installed" --rawfile description "$paper/description" \
        --arg old "$(cat "$here/old" 2>/dev/null)" '
        .pins as $pins | ($have | split("\n") | INDEX(.)) as $have | $repo | split("\n")[] | select(. != "") | split(" ")
        | {name: .[0], version: ($pins[.[0]] // .[1]), $description} | .id = "\(.name)=\(.version)"
        | .title = "\(.name) \(.version)" | select($have[.id] | not) | {update: (. + {previous: $old})}'
    ;;
Install)
    ask '.updates[].id' >>"$here/installed"
    "$paper/bin/update" >&2
    ask '.updates[] | {update: {id, outcome: "Succeeded"}}'
    ;;
esac
echo '{"result":"ok"}'
END
        chmod 755 "$paper/$node/usr/local/lib/caucus/plugins/repo"
    done <"$paper/nodes"
}

# start_repo [OPTION]...: as `start`, with that plug-in and the nodes in their order.
start_repo() {
    coordinate root@n1 --force --progress --no-forecast --cau-plugin-name repo \
        --node-order "$(paste -sd, "$paper/nodes")" "$@"
}

# dies_at NODE [OPTION]...: a run whose coordinator is killed during that node's installation.
dies_at() {
    dies_node=$1
    shift
    echo "[ \$1 != $dies_node ] || until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
    start_repo "$@"
    await grep -qx "$dies_node" "$paper/updated"
    kill -KILL "$coordinator"
    wait "$coordinator" || :
    touch "$tmp/go"
}
