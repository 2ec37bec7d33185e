#!/bin/sh
# `caucus verify` on a matrix of clusters and policies: no single fault and none of a sample of
# pairs breaks an invariant. PAIRS sets the size of the sample. The cases of a cell that fails stay
# in KEEP, if that names a directory.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
cd "$tmp" || exit 1

# cluster NAME QUORUM NODES
cluster() {
    cat >"$1.json" <<END
{"caucus": 1, "cluster": {"name": "$1", "quorum": $2}, "sites": [{"name": "a"}, {"name": "b"}],
 "nodes": $3,
 "roles": [{"name": "db1", "service": "db", "node": "n1", "promotable": true, "promoted": true},
           {"name": "db2", "service": "db", "node": "n2", "promotable": true, "catch_up": "40s"},
           {"name": "web", "node": "n2"}],
 "updates": [{"id": "kernel", "install": "90s", "restart": true},
             {"id": "lib", "install": "20s", "requires": ["kernel"]}],
 "scripts": {"pre": {"duration": "5s"}, "post": {"duration": "5s"}, "gate": {"settle": "30s"}}}
END
}
cluster pair '{"witness": {"algorithm": "ffsplit"}}' \
    '[{"name": "n1", "site": "a"}, {"name": "n2", "site": "b"}]'
cluster three '{}' '[{"name": "n1", "site": "a"}, {"name": "n2", "site": "b"}, {"name": "n3", "site": "a"}]'
cluster five '{}' '[{"name": "n1", "site": "a"}, {"name": "n2", "site": "b"}, {"name": "n3", "site": "a"},
    {"name": "n4", "site": "b"}, {"name": "n5", "site": "a"}]'

cells=0 runs=0
# cell CLUSTER OPTION...
cell() {
    file=$1.json
    shift
    cells=$((cells + 1))
    before=$failures
    ends 0 verify "$file" --budget "${PAIRS:-2000}" --seed "$cells" --format json --out "cell$cells" "$@"
    jq -r '.Defects[] | "    \(.Text): \(.Violation)"' out
    runs=$((runs + $(jq '.Covered | .Singles.Tried + .Pairs.Tried' out)))
    [ "$failures" -eq "$before" ] || [ -z "${KEEP-}" ] || cp -r "cell$cells" "$KEEP/"
}

for name in pair three; do
    cell $name
    cell $name --max-failed-nodes 1 --max-retries-per-node 0 --failback-mode Immediate
    cell $name --drain-only-for-restart --gate command=/bin/true --canary 1 --canary-soak 5m
    cell $name --pre-update-script /pre --post-update-script /post --soak 2m --stop-cluster-stack always
    cell $name --window 'daily 00:00-00:08' --gate command=/bin/true
    cell $name --begin-until 5m --stop-after 30m --force-pause-drain-and-reboot
done
cell five --max-parallel-nodes 2 --max-failed-nodes 2
cell five --max-parallel-nodes 2 --canary 1 --site-aware-updating-order b,a --max-lost-nodes 0
need 50000 runs "$runs"
finish "no invariant is broken in $runs runs of $cells clusters and policies"
