#!/bin/bash
# A saved plan on real nodes with apt: refusals change nothing, and exactly the planned versions are installed although
# newer ones have appeared, also after a takeover. A second testbed then follows the first one's report.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"
# shellcheck source=tests/real/unpack.sh
. "$real/unpack.sh"
repo=$work/main
jq '.nodes = 2 | .cluster.quorum.two_node = true | .roles = .roles[:1] | .updates += [{id: "extra", install: "1s"}]' \
    "$real/three.json" >"$work/staging.json"
jq '.cluster.name = "production"' "$work/staging.json" >"$work/production.json"

# Indexes the test's own copy of the repository, and gives it to the nodes.
index_repo() {
    index_debs "$repo"
    for node in "${nodes[@]}"; do
        tar -C "$work" -c main | on "$node" sh -ec 'rm -rf /opt/main; tar -C /opt -x; sed -i s,/srv/repo,/opt, /etc/apt/sources.list'
    done
}

publish() { # PACKAGE VERSION
    rm -rf "$work/deb"
    dpkg-deb --raw-extract "$repo/${1}_2.0_all.deb" "$work/deb"
    sed -i "s/^Version: .*/Version: $2/" "$work/deb/DEBIAN/control"
    dpkg-deb --root-owner-group --build "$work/deb" "$repo/${1}_${2}_all.deb" >/dev/null
    index_repo
}

versions() { for node in "${nodes[@]}"; do on "$node" dpkg-query -W extra kernel plain slow | xargs; done | uniq; }

check_versions() { # RUN-DIRECTORY
    [ "$(versions)" = "extra 1.0 kernel 2.0 plain 2.0 slow 2.0" ] || fail "the nodes have $(versions)"
    jq -e '.ClusterResult | .Plan.Digest and all(.NodeResults[];
        [.LeftOut[] | select(.Kind == "unapproved").Message] | join(" ") | test("extra") and test("plain"))' \
        "$1/report.json" >/dev/null || fail "the report lacks the plan, or what was left out"
    check_at_rest
}

refused() { # NAMED [CLUSTER]
    local before
    before=$(cib configuration && versions)
    expect_exit 4 run "${@:2}" --plan "$work/plan" --force
    expect_named "$1"
    [ "$(cib configuration && versions)" = "$before" ] || fail "a refused run has changed the cluster"
}

is_waiting() { [[ $(cib configuration) = *caucus-waiting* ]]; }

bed_up "$work/staging.json"
on node1 tar -C /srv/repo -c main | tar -C "$work" -x
mv "$repo/extra_2.0_all.deb" "$work/"
index_repo
began=$SECONDS
expect_exit 0 plan testbed --max-retries-per-node 1 --out "$work/plan"
planning=$((SECONDS - began))
mv "$work/extra_2.0_all.deb" "$repo/"
publish plain 3.0

say "a new constraint"
constraint='<rsc_location id="new" rsc="web" node="node1" score="1"/>'
on node1 cibadmin --create --scope constraints --xml-text "$constraint"
refused web
on node1 cibadmin --delete --xml-text "$constraint"

say "the same while the run waits for its window"
opens=$(date -u -d "$((20 + 4 * planning)) seconds" '+%F %T')
expect_exit 0 plan testbed --window "$opens for 2h UTC" --out "$work/later"
"$caucus" run --plan "$work/later" --force 2>"$work/stderr" &
started+=($!)
until_true 300 "the wait" is_waiting
on node1 cibadmin --create --scope constraints --xml-text "$constraint"
run_wait $!
[ "$code" = 4 ] || fail "exit code $code: $(<"$work/stderr")"
expect_named web
on node1 cibadmin --delete --xml-text "$constraint"
check_at_rest

say "a planned version is gone"
mv "$repo/plain_2.0_all.deb" "$work/"
index_repo
refused 'plain=2.0'
mv "$work/plain_2.0_all.deb" "$repo/"
index_repo

say "a new constraint while the coordinator is dead"
"$caucus" run --plan "$work/plan" --force --format json >"$work/first" &
started+=($!)
until_true 300 "an installation" grep -q '"Installing"' "$work/first"
kill -KILL $!
on node1 cibadmin --create --scope constraints --xml-text "$constraint"
expect_exit 3 run testbed --take-over --force --out "$work/stopped"
check_json "$work/stopped/report.json" '.ClusterResult.PlanProblem != null'
expect_named web
[[ $(versions) = *'kernel 1.0 plain 1.0 slow 1.0'* ]] || fail "both nodes were updated"
on node1 cibadmin --delete --xml-text "$constraint"
check_at_rest

say "the coordinator dies, and its successor does not have the plan"
"$caucus" run --plan "$work/plan" --force --format json >"$work/records" &
started+=($!)
until_true 300 "an installation" grep -q '"Installing"' "$work/records"
kill -KILL $!
publish kernel 3.0
expect_exit 0 run testbed --take-over --force --out "$work/staged"
check_versions "$work/staged"
bed_down

say "production follows staging"
bed_up "$work/production.json"
index_repo
refused production testbed
expect_exit 0 plan testbed --approved "$work/staged/report.json" --out "$work/followed"
expect_exit 0 run --plan "$work/followed" --force --out "$work/produced"
check_versions "$work/produced"
say passed
