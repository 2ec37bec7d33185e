#!/bin/sh
# The output that the guides show for commands that need a real cluster is what they print on a paper cluster.
. tests/cli/paper_plan.sh

# Joins all lines and names the nodes as the guides do, so that the width of a column does not matter.
normalize() {
    sed -E 's/\<n([0-9])\>/node\1/g; s/\<[0-9a-f]{8}\>/ID/g; s/\<[0-9][0-9hms]* ago/AGO/g' | tr -s ' \n' ' ' | sed 's/^ //; s/ $//'
}

# shows PAGE COMMAND: each line that the page shows below `$ caucus COMMAND` is in $tmp/out.
shows() {
    awk -v command="    \$ caucus $2" '!/^    / || /^    [$] / { on = $0 == command; next } on && !/^ *\[[.]+\]$/' \
        "core/manual/$1" >"$tmp/shown"
    need 1 "lines of output for '$2' in $1" "$(wc -l <"$tmp/shown")"
    normalize <"$tmp/out" >"$tmp/printed"
    while read -r line; do
        want "$1 shows '$line', but the output is: $(cat "$tmp/out")" grep -qF -e "$(echo "$line" | normalize)" "$tmp/printed"
    done <"$tmp/shown"
}

cluster_with_repo 2
echo 'openssl 3.0.17-1' >"$paper/repo"
ends 0 scan root@n1 --cau-plugin-name repo
shows UPDATES.md 'scan root@node1'

ends 0 lock take root@n1 --reason 'new firmware'
ends 0 status root@n1
shows RUNS.md 'status root@node1'
ends 0 lock release root@n1

start_repo
exits 0
ends 0 report show root@n1
shows TUTORIAL.md 'report show root@node1'
ends 0 status root@n1 --format json
is '.LeftOut == []' true

cibadmin --create --scope constraints --xml-text "$(location web n1 1000)"
converge
echo 'app 2' >"$paper/repo"
fails_to_start web n1
start_repo
exits 1
ends 0 status root@n1
shows BAD-UPDATE.md 'status root@node1'

cluster_with_repo 2
dies_at n1
ends 0 status root@n1
shows RECOVERY.md 'status root@node1'

# SIMULATE.md replays a real run from the scenario in its directory, which must have the run's options.
cluster_with_repo 3
echo 'openssl 3.0.17-1' >"$paper/repo"
make_plan 0 --runs 10 --node-order n3,n2,n1
ends 0 run --plan "$plan" --force --out "$tmp/tonight"
ends 2 simulate "$tmp/tonight/forecast.json" --fault crash:node=n1,when=n1:Installing --out "$tmp/replay"
ends 1 compare "$tmp/tonight" "$tmp/replay" --format json
is '[.A.Nodes[] | select(.Same).Name] == ["n2", "n3"]' true
ends 1 simulate "$tmp/replay/scenario.json" --max-failed-nodes 0
finish "the guides show real output"
