#!/bin/sh
# plan_rpm.sh - saved plans and --approved with real dnf and zypper. A paper cluster runs inside the throw-away root,
# whose packages are those of its node n1.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ -z "${manager-}" ]; then
    manager=dnf family=rhel "$0"
    manager=zypper family=suse exec "$0"
fi
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
PATH=$PATH:/usr/sbin command -v crm_simulate >/dev/null || cannot "crm_simulate is missing"
make_rpm_root "$here/plan_rpm.sh" "${family:?}"
prepare_runs
mkdir "$root/srv/tests"
cp -r "$here/../cli" "$here/../golden" "$here/../lib" "$root/srv/tests"
inside CAUCUS_PAPER=1 CAUCUS=/srv/bin/caucus unshare --uts sh <<'END'
cd /srv
. tests/cli/paper.sh
cluster 2 "$(primitive web)"
ln -s "$paper" /srv/paper
ln -s /etc /var "$paper/n1"
END

# expect CODE ARGUMENT...: the standard output goes to /srv/output.
expect() {
    wanted=$1 code=0
    shift
    inside PATH=/srv/paper/bin:/usr/sbin:/usr/bin CAUCUS_RUNS=/srv/runs HOME=/tmp \
        setpriv --bounding-set -sys_boot --inh-caps -sys_boot /srv/bin/caucus "$@" >"$root/srv/output" 2>"$said" || code=$?
    [ "$code" != "$wanted" ] || return 0
    echo "FAILED  $*: expected exit code $wanted, got $code"
    cat "$root/srv/output" "$said"
    exit 1
}

# follows NAME ARGUMENT...: a run with these arguments first misses an approved version, and then finds it.
follows() {
    name=$1
    shift
    mv "$root"/srv/updates/app-2-* "$BOX"
    publish
    before=$(inside cat /srv/paper/cib)
    expect 4 run "$@" --force
    holds "$manager, $name: a vanished version is refused" grep 'app.noarch=2-1' "$said"
    holds "with the cluster untouched" test "$(inside cat /srv/paper/cib)" = "$before"
    holds "and nothing installed" eval 'is app 1 && is dated 1'
    mv "$BOX"/app-2-* "$root/srv/updates"
    publish
    expect 0 run "$@" --force --out "/srv/$name"
    holds "exactly the approved versions are installed" eval 'is app 2 && is helper 1 && is dated 2 && is module "1 2" && is other 1'
    jq '.ClusterResult.NodeResults[].LeftOut[]? | select(.Kind == "unapproved").Message' "$root/srv/$name/report.json" >"$said"
    check "newer ones are reported" 'join(" ") | test("app.*3-1") and test("other") and test("dated") and test("module")'
    expect 0 run "$@" --what-if
    inside rpm -e app helper dated module-2 2>/dev/null
    by_hand app 1 dated 1
}

# Like a kernel, it is installed beside its old version; but it needs no restart.
module() { header='Provides: installonlypkg(vm)' place=usr/share/module/$1 build module "$1"; }
echo "multiversion = module" >>"$root/etc/zypp/zypp.conf"
given app dated other
module 1
by_hand module 1
needs=helper fix=Important build app 2
build helper 1
header='Epoch: 1' build dated 2
module 2
publish

set -- root@n1 --nodes n1 --cau-plugin-name "$manager" --cau-plugin-arguments NeedRestart=false
expect 0 scan "$@" --format json
cp "$root/srv/output" "$root/srv/scan.json"
expect 0 plan "$@" --runs 10 --out /srv/saved
holds "the plan has the versions" jq -e '.Updates | length == 4 and
    any(.PreviousVersion == "1-1" and .Version == "2-1" and .Security and .CanUndo)' "$root/srv/saved/plan.json"

build app 3
build helper 2
header='Epoch: 1' build dated 3
module 3
build other 2
follows plan --plan /srv/saved
follows scan "$@" --approved /srv/scan.json
follows report "$@" --approved /srv/plan/report.json
[ "$failed" = 0 ]
