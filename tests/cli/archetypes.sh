#!/bin/sh
# For each cluster in archetypes/, three plans must agree on readiness and on their findings: that of the cluster on
# paper, that of its file, and that of its capture. ARCHETYPES selects some of them by their numbers.
# A dry run on the paper cluster and a simulated one must also refuse the same drains.
. tests/cli/paper.sh

# load NAME: the paper cluster becomes this one.
load() {
    cluster 1 ''
    awk '$1 == "name:" { print $2 }' "$1.conf" | tee "$paper/nodes" >"$paper/members"
    while read -r name; do mkdir -p "$paper/$name"; done <"$paper/nodes"
    cp "$1.xml" "$paper/cib"
    converge
}

# verdict NAME SUBJECT [OPTION]...: writes readiness, the first obstacle and the findings of the rules that a file can answer to NAME.
verdict() {
    verdict_file=$tmp/$1
    shift
    "$CAUCUS" plan "$@" --runs 10 --jobs 1 --format json >"$tmp/out" 2>"$tmp/err" || [ $? = 1 ] ||
        fail "plan $*: $(cat "$tmp/err")"
    [ -n "$unapplied" ] || unapplied=$(jq -c .NotApplied "$tmp/out")
    jq --argjson unapplied "$unapplied" '.Ready, .Obstacles[0],
        (.Findings[] | select(IN(.Rule; $unapplied[]) | not) | "\(.Rule) \(.Node): \(.Message)")' "$tmp/out" |
        sed 's|[^ ]*/PGSQL.lock|PGSQL.lock|' >"$verdict_file" # a capture has no parameters, such as this directory
}

# refusals JSON: prints the nodes that a dry run has failed, with the reasons.
refusals() {
    jq -r '.. | objects | select(.Node and .Status == "Failed" and .ErrorRecordData) |
        "\(.Node): \(.ErrorRecordData.FullyQualifiedErrorId)"' "$1" | sort -u
}

# compare_dry_runs: the paper cluster against captured.json.
compare_dry_runs() {
    rm -rf "$tmp/simulated"
    "$CAUCUS" run "root@$(head -n 1 "$paper/nodes")" --what-if --no-forecast --format json \
        --nodes "$(paste -sd , "$paper/nodes")" --cau-plugin-name exec \
        --cau-plugin-arguments "Id=update;Command=$paper/bin/update" >"$tmp/real.json" 2>"$tmp/err" || :
    want "$xml: the dry run must have a report: $(cat "$tmp/err")" grep -q ErrorRecordData "$tmp/real.json"
    "$CAUCUS" simulate "$tmp/captured.json" --what-if --engine heap --no-charts --out "$tmp/simulated" >"$tmp/out" 2>&1 || :
    refusals "$tmp/real.json" >"$tmp/real.txt"
    refusals "$tmp/simulated/report.json" >"$tmp/simulated.txt"
    want "$xml: the simulation must refuse the same drains" diff -u "$tmp/real.txt" "$tmp/simulated.txt"
    echo "$xml: refused: $(xargs <"$tmp/real.txt")"
}

for number in ${ARCHETYPES:-$(seq -w 16)}; do
    xml=$(ls tests/cli/archetypes/"$number"-*.xml) unapplied=
    conf=${xml%.xml}.conf
    load "${xml%.xml}"
    verdict file "$xml" --corosync-conf "$conf"
    # The skipped rules would describe this machine.
    verdict live "root@$(head -n 1 "$paper/nodes")" --skip packages,sources,proxy,room,restart,versions \
        --cau-plugin-name exec --cau-plugin-arguments "Id=update;Command=$paper/bin/update"
    want "$xml: the plan of the file must be the live one" diff -u "$tmp/live" "$tmp/file"
    ends 0 capture --cib "$xml" --corosync-conf "$conf" --out "$tmp/captured.json"
    jq 'del(.policy)' "$tmp/captured.json" >"$tmp/scenario.json" # a capture excludes remote nodes
    verdict later "$tmp/scenario.json"
    want "$xml: the plan of the capture must be the live one" diff -u "$tmp/live" "$tmp/later"
    compare_dry_runs
    echo "$xml: $(head -n 2 "$tmp/live" | xargs -d '\n')"
done
finish "plans of files and of clusters agree"
