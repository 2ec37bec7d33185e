# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with its reader and apt_box.sh
# audit_cases.sh - three monthly runs with a real package manager, of which one is rolled back, and the answers of
# `caucus report audit`; then runs that select by the same answers. Besides what cases.sh needs, its reader defines:
#
#   build_fix NAME VERSION CVE   a security update
#   install_version NAME VERSION installs such an update by hand, even over a newer one
#   installed_version NAME       as the package database has it
#   $release, $ecosystem         ID:VERSION_ID of the node, and its name in the OSV format

# caucus ARGUMENT...: its output is in $said.
caucus() {
    inside CAUCUS_RUNS=/srv/runs CAUCUS_NODE_ROOT=/srv/node HOME=/tmp /srv/bin/caucus "$@" --backend local \
        >"$said" 2>"$BOX/errors" || { cat "$BOX/errors" && failed=1; }
}

# month NAME [OPTION...]: a run, whose RunId is then in $run_id.
month() {
    publish
    run "$@" --no-forecast --retry-suspects --cau-plugin-name "$manager" --cau-plugin-arguments NeedRestart=false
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
    mkdir -p "$root/srv/node/etc"
    printf 'ID="%s"\nVERSION_ID="%s"\n' "${release%:*}" "${release#*:}" >"$root/srv/node/etc/os-release"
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

    month january --reason 'CHG-4711 <b>'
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
    check "with its reason" "${changes}[0].Reason == \"CHG-4711 <b>\""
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
    check "but a date" '.[0].Clusters[0].Nodes[0].Packages[0].InstalledAt | sub("[.].*"; "Z") | now - fromdate | . >= 0 and . < 900'
    caucus report audit local --cve CVE-2026-9999 --format json
    check "nothing is claimed about an unknown CVE" '.[0].Clusters[0].Nodes[0].State == "Unknown"'
}

# record ID CVE SOURCE VERSION [ECOSYSTEM]: writes /srv/osv/ID.json.
record() {
    mkdir -p "$root/srv/osv"
    jq -n '$ARGS.positional as [$id, $cve, $name, $version, $ecosystem] | {id: $id, upstream: [$cve],
        affected: [{package: {ecosystem: $ecosystem, name: $name},
        ranges: [{type: "ECOSYSTEM", events: [{introduced: "0"}, {fixed: $version}]}]}]}' \
        --args "$1" "$2" "$3" "$4-1" "${5-$ecosystem}" >"$root/srv/osv/$1.json"
}

# selects NAMES OPTION...: a scan must offer just these packages.
selects() {
    names=$1
    shift
    caucus scan local --cau-plugin-arguments NeedRestart=false --format json "$@"
    check "$* selects \"$names\"" "map(.UpdateId | sub(\"([.]noarch)?=.*\"; \"\")) | sort | join(\" \") == \"$names\""
}

# refuses PATTERN ARGUMENT...: the command must end with 65 and such a message.
refuses() {
    pattern=$1 code=0
    shift
    inside CAUCUS_RUNS=/srv/runs CAUCUS_NODE_ROOT=/srv/node HOME=/tmp /srv/bin/caucus "$@" --backend local \
        >"$said" 2>&1 || code=$?
    holds "$* is refused" eval "[ $code = 65 ] && tr '\n' ' ' <'$said' | grep -e '$pattern'"
}

# Follows cases_of_audit, after which tls is at 2, and its fix 3 is waiting. libssl is built from the source ssl.
cases_of_selection() {
    source=ssl build libssl 1
    by_hand libssl 1
    source=ssl build libssl 2
    build web 3
    record SA-1 CVE-2026-2001 ssl 2
    record SA-2 CVE-2026-2002 web 9
    record SA-3 CVE-2026-2003 ssl 1 Debian:3
    publish

    selects tls --security
    selects libssl --package ssl
    selects web --package 'w*' --package tls=2
    selects 'tls web' --exclude-package ssl
    selects libssl --cve CVE-2026-2001 --advisory /srv/osv
    [ "$manager" = apt ] || selects tls --cve CVE-2026-1003
    refuses 'osv[.]dev.*--advisory' scan local --cve CVE-2026-9999
    refuses 'no repository offers 9-1' run local --force --advisory /srv/osv/SA-2.json
    refuses 'leaves it out' scan local --package libssl --exclude-package ssl
    refuses 'no record is for its release' scan local --advisory /srv/osv/SA-3.json
    refuses 'no node has' scan local --package nosuch
    audit --package ssl=2 libssl Missing
    audit --package web web Missing
    check "the waiting version is named" '.[0].Clusters[0].Nodes[0].Packages[0].FixedVersion == "3-1"'

    month april --advisory /srv/osv/SA-1.json
    holds "a run installs the fix, and nothing else" \
        [ "$(installed_version libssl) $(installed_version tls) $(installed_version web)" = '2-1 2-1 2-1' ]
    audit --advisory /srv/osv/SA-1.json libssl Fixed
    check "by the record, in that run" ".[0].Clusters[0].Nodes[0].Packages[0] |
        [.Evidence, .Changes[].RunId] == [\"SA-1\", \"$run_id\"]"
    check "whose report names the fix" '.[0].Clusters[0].Nodes[0].Packages[0].Changes[0] |
        [.Advisories, .Cves] == [["SA-1"], ["CVE-2026-2001"]]'
    source=ssl build libssl 3
    publish
    selects '' --advisory /srv/osv/SA-1.json
    caucus report audit local --advisory /srv/osv/SA-1.json --advisory /srv/osv/SA-3.json --format json
    check "a file for another release is not passed over" '.[0].Clusters[0].Nodes[0].State == "Unknown"'

    echo '{"id": "SA-4", "affected": [' >"$root/srv/osv/cut.json"
    refuses 'cut[.]json' report audit local --advisory /srv/osv --cve CVE-2026-2001
    truncate -s 40M "$root/srv/osv/cut.json"
    refuses 'cut[.]json: exceeds' scan local --advisory /srv/osv
}
