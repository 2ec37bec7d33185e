#!/bin/sh
# plan_incidents.sh FIRST..LAST - after an incident, a plan names the updates, restarts and outcome of the run that follows.
# Each seed is a history on paper nodes with real apt, in which version 2 of app breaks web. One of the packages may need a restart.
#
# A plan assumes that a fix or a try works. Where the run finds that it does not, the plan must only name all that the run
# has installed. Those histories are counted separately.
export CAUCUS_SEEDS="${1:-${CAUCUS_SEEDS:?usage: plan_incidents.sh FIRST..LAST}}"
. tests/cli/paper_apt.sh

# draw NAME CHOICE...: prints the choice for the present seed.
draw() {
    draw_hash=$(echo "$seed $1" | sha256sum | cut -c1-7)
    shift $((1 + 0x$draw_hash % ($# - 1)))
    echo "$1"
}

make_incident() {
    case $service in
    clone) resources=$(clone web) preference= ;;
    single) resources=$(primitive web) preference=$(location web n1 1000) ;;
    group) resources="<group id='g'>$(primitive ip)$(primitive web)</group>" preference=$(location g n1 1000) ;;
    esac
    cluster_with_apt "$count" "$resources" "$preference"
    release app 2 broken
    release tls 2
    case $state in
    broken) night 1 ;;
    undone) night 1 --auto-rollback ;;
    esac
}

# Many histories begin with the same incident, so its files are kept.
make_history() {
    saved=$tmp/incidents/$service-$count-$state-$restarting
    if [ -e "$saved" ]; then
        mv "$paper" "$tmp/runs" "$(mktemp -d)" # a helper may still be ending
        cp -a "$saved/paper" "$saved/runs" "$tmp/"
    else
        make_incident
        truncate -s 0 "$paper"/n?/sessions
        mkdir -p "$saved"
        cp -a "$paper" "$tmp/runs" "$saved/"
    fi
    case $vendor in
    fix) release app 3 ;;
    innocent) release tls 3 ;;
    both) release app 3 && release tls 3 ;;
    withdrawal) release app 1 ;;
    esac
}

# installs FILE FILTER: prints NODE:UPDATE, sorted.
installs() {
    jq -r "$2" "$1" | sort -u
}

compare_plan_with_run() {
    rm -rf "$tmp/plan" "$tmp/run"
    set -- --node-order "$(paste -sd, "$paper/nodes")" --auto-rollback="$automatic" --cau-plugin-name apt \
        --cau-plugin-arguments NeedRestart=false
    "$CAUCUS" plan root@n1 "$@" --out "$tmp/plan" --jobs 1 --runs 10 \
        --skip packages,sources,proxy,room,restart,versions >"$tmp/planned" 2>&1 || :
    : >"$paper/systemctl"
    "$CAUCUS" run root@n1 "$@" --out "$tmp/run" --force --no-forecast >"$tmp/ran" 2>&1 || :
    # shellcheck disable=SC2016 # for jq
    installs "$tmp/plan/plan.json" '.Updates[] | .UpdateId as $id | .Nodes[] + ":" + $id' >"$tmp/named"
    installs "$tmp/run/report.json" '.ClusterResult.NodeResults[] | .Node + ":" + .InstallResults[].UpdateId' >"$tmp/installed"
    planned_restarts=$(sed -n 's/^Changes .*; \([0-9]*\) restart.*/\1/p' "$tmp/planned")
    restarts=$(jq '[.ClusterResult.NodeResults[].Restarts] | add // 0' "$tmp/run/report.json")
    with_rollback=$(grep -c ' reboot$' "$paper/systemctl" || :)
    predicted=$(jq -r .Forecast.Error "$tmp/plan/plan.json")
    outcome=$(jq -r .ClusterResult.ErrorRecordData.FullyQualifiedErrorId "$tmp/run/report.json")
    echo "    plan: $predicted, ${planned_restarts:=0} restarts, $(xargs <"$tmp/named")"
    echo "    run: $outcome, $restarts restarts, $(xargs <"$tmp/installed")"
    expect_json "$tmp/plan/plan.json" '.WorstCases // [] | all(test("^invariant") | not)'
    want "seed $seed: an advised command needs the standard input" [ "$(grep -c -e '--profile -' "$tmp/planned")" = 0 ]
    if [ -s "$tmp/installed" ] && { grep -q app=2 "$tmp/installed" || [ "$state $vendor" = 'broken innocent' ]; }; then
        failed_tries=$((failed_tries + 1))
        want "seed $seed: the plan must assume success: $(cat "$tmp/planned")" [ "$predicted" = null ]
        want "seed $seed: the plan must be ready: $(cat "$tmp/planned")" grep -q ^Ready "$tmp/planned"
        want "seed $seed: the plan must name the try" [ -z "$(comm -13 "$tmp/named" "$tmp/installed")" ]
        return
    fi
    want "seed $seed: the updates must agree: $(cat "$tmp/planned" "$tmp/ran")" cmp -s "$tmp/named" "$tmp/installed"
    # A plan also counts the restart of an automatic rollback, if a scan still offers the package that needs it.
    [ "$planned_restarts" = "$with_rollback" ] ||
        want "seed $seed: the restarts must agree: $(cat "$tmp/planned" "$tmp/ran")" [ "$planned_restarts" = "$restarts" ]
    [ "$outcome" != null ] || want "seed $seed: the plan must be ready: $(cat "$tmp/planned")" grep -q ^Ready "$tmp/planned"
    want "seed $seed: the outcomes must agree: $(cat "$tmp/planned" "$tmp/ran")" [ "$predicted" = "$outcome" ]
}

histories=0 failed_tries=0
for seed in $(seq "${CAUCUS_SEEDS%..*}" "${CAUCUS_SEEDS#*..}"); do
    service=$(draw service clone single group) count=$(draw count 2 3) state=$(draw state broken undone)
    vendor=$(draw vendor fix innocent both withdrawal nothing) automatic=$(draw automatic true false)
    restarting=$(draw restarting none app tls)
    echo "seed $seed: $service on $count nodes, $state, vendor: $vendor, auto-rollback: $automatic, restart for: $restarting"
    make_history
    compare_plan_with_run
    histories=$((histories + 1))
done
need 1 histories "$histories"
finish "$histories histories, $failed_tries of them with a try that failed"
