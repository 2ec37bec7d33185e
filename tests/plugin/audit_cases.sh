# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with its reader and apt_box.sh
# audit_cases.sh - three monthly runs with a real package manager, of which one is rolled back, and the answers of
# `caucus report audit`. Besides what cases.sh needs, its reader defines:
#
#   build_fix NAME VERSION CVE   a security update
#   install_version NAME VERSION installs such an update by hand, even over a newer one
#   installed_version NAME       as the package database has it

# caucus ARGUMENT...: its output is in $said.
caucus() {
    inside CAUCUS_RUNS=/srv/runs CAUCUS_NODE_ROOT=/srv/node HOME=/tmp /srv/bin/caucus "$@" --backend local \
        >"$said" 2>"$BOX/errors" || { cat "$BOX/errors" && failed=1; }
}

# month NAME: a run, whose RunId is then in $run_id.
month() {
    publish
    run "$1" --no-forecast --retry-suspects --cau-plugin-name "$manager" --cau-plugin-arguments NeedRestart=false
    run_id=$(jq -r .ClusterResult.RunId "$out/report.json")
}

# audit OPTION VALUE NAME STATE: the answer must have this state, and the version that is really installed.
audit() {
    caucus report audit local "$1" "$2" --format json
    check "$2 is $4" ".[0].Clusters[0].Nodes[0] | .State == \"$4\" and
        (.Packages | map([.PackageName, .InstalledVersion])) == [[\"$3$suffix\", \"$(installed_version "$3")\"]]"
}

changes='.[0].Clusters[0].Nodes[0].Packages[0].Changes'

cases_of_audit() {
    prepare_runs
    install -D "$root/etc/os-release" "$root/srv/node/etc/os-release" # it names the package manager
    given tls web plain
    build_fix tls 2 CVE-2026-1001
    build plain 2
    publish
    caucus scan local --cau-plugin-name "$manager"
    if [ "$manager" = apt ]; then
        holds "a scan marks a fix whose changelog it lacks" grep 'tls=2-1 (security fix: CVEs not known)' "$said"
    else
        holds "a scan names the advisory" grep 'tls.noarch=2-1 .*(security fix: FIX-tls-2, CVE-2026-1001)' "$said"
        audit --cve CVE-2026-1001 tls Missing
    fi
    holds "other updates have no mark" eval '! grep "plain.*security" "$said"'

    month january
    january=$run_id
    jq '.ClusterResult.NodeResults[0].InstallResults[]' "$out/report.json" >"$said"
    check "the report has the CVE" 'map([.Security, .Cves]) | sort == [[null, null], [true, ["CVE-2026-1001"]]]'
    holds "and so has its page" grep 'security fix: .*CVE-2026-1001' "$out/report.html"

    build_fix web 2 CVE-2026-1002
    month february
    february=$run_id
    subcommand=rollback run back "$february" --nodes "$(uname -n)"
    rollback=$(jq -r .ClusterResult.RunId "$out/report.json")
    audit --cve CVE-2026-1002 web Missing
    check "the rollback is shown" "$changes | map([.RunId, .Version, .Rollback.RunId, .Rollback.Version]) ==
        [[\"$february\", \"2-1\", \"$rollback\", \"1-1\"]]"

    build_fix tls 3 CVE-2026-1003
    month march
    audit --cve CVE-2026-1001 tls Fixed
    check "a fix is credited to the first run that brought it" "$changes |
        map([.RunId, .PreviousVersion, .Version, .StartedBy]) == [[\"$january\", \"1-1\", \"2-1\", \"root@$(uname -n)\"]]"
    check "all runs are counted" '.[0].Clusters[0].StoredRuns == 4'
    audit --package web web Fixed
    check "a second installation is not rolled back" "$changes | map([.RunId, .Rollback.RunId]) ==
        [[\"$february\", \"$rollback\"], [\"$run_id\", null]]"
    [ "$manager" = apt ] || audit --advisory FIX-tls-3 tls Fixed

    install_version tls 2
    audit --cve CVE-2026-1003 tls Missing

    build_fix plain 3 CVE-2026-1004
    publish
    caucus scan local --cau-plugin-name "$manager"
    install_version plain 3
    audit --cve CVE-2026-1004 plain Fixed
    check "an update by hand has no run" "$changes == []"
    caucus report audit local --cve CVE-2026-9999 --format json
    check "nothing is claimed about an unknown CVE" '.[0].Clusters[0].Nodes[0].State == "Unknown"'
}
