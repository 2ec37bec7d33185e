#!/bin/sh
# Every option that a command accepts has an effect, or the command says that it has none.
. tests/golden/rig.sh

# OPTION, a scenario whose simulated run the option changes (or "none", or "refused"), and a VALUE.
cat >"$tmp/table" <<'END'
cluster_name                             refused                                  other
cau_plugin_name                          real-09-two-plugins                      apt
cau_plugin_arguments                     none                                     Query=app
credential                               account-not-let-in                       root
max_failed_nodes                         single-node-never-returns                0
max_retries_per_node                     retry-proves-the-drain                   0
node_order                               real-09-two-plugins                      node3,node1
site_aware_updating_order                crash-as-the-watch-resumes               b,a
pre_update_script                        quorum-goes-as-the-run-rests             /pre
post_update_script                       quorum-goes-as-the-run-rests             /post
configuration_name                       not-now-said-by-failing                  other
require_all_nodes_online                 fenced-node-found-at-the-next-window     true
warn_after                               single-node-never-returns                1m
stop_after                               single-node-never-returns                1m
reboot_timeout_minutes                   single-node-never-returns                10s
separate_reboots                         standby-ended-during-installation        true
run_plugins_serially                     real-09-two-plugins                      true
stop_on_plugin_failure                   node-rejoins-while-a-drain-is-sent       true
enable_firewall_rules                    firewall-closed                          true
failback_mode                            real-09-two-plugins                      NoFailback
suspend_cluster_node_timeout_minutes     coordinator-cut-off-in-a-storage-wait    1s
force_pause_no_drain                     real-09-two-plugins                      true
force_pause_and_drain                    real-09-two-plugins                      true
force_pause_drain_and_reboot             real-09-two-plugins                      true
skip_update_checks                       gate-in-the-first-millisecond            true
force_self_update                        plug-ins-outdated                        true
os_rolling_upgrade                       unknown-feature-set                      true
attempt_soft_reboot                      real-09-two-plugins                      true
reboot_mode                              real-09-two-plugins                      SoftReboot
suspend_retries_per_node                 last-spare-after-two-lost-suspends       0
wait_for_storage_repair_timeout_minutes  coordinator-cut-off-in-a-storage-wait    1s
force                                    none                                     true
confirm                                  none                                     true
what_if                                  real-09-two-plugins                      true
force_recovery                           real-09-two-plugins                      true
clear_corrupt_reports                    none                                     true
suspend_node                             refused                                  node1
resume_node                              refused                                  node1
quorum_wait_minutes                      crash-as-the-watch-resumes               1s
max_parallel_nodes                       crash-as-the-watch-resumes               2
max_lost_nodes                           single-node-never-returns                0
begin_until                              retry-proves-the-drain                   1m
drain_only_for_restart                   real-09-two-plugins                      true
soak                                     real-09-two-plugins                      1m
nodes                                    real-09-two-plugins                      node1
exclude                                  real-09-two-plugins                      node1
only_failed_of                           real-09-two-plugins                      failed
step                                     real-09-two-plugins                      true
update_cluster_functional_level          cut-off-at-the-level-barrier             false
reason                                   none                                     because
scan_limit                               real-09-two-plugins                      1s
stage_limit                              barrier-repeats-a-lost-write             1s
install_limit                            real-09-two-plugins                      1s
script_limit                             quorum-goes-as-the-run-rests             1s
not_now_limit                            quorum-goes-as-the-run-rests             1s
drain_limit                              real-09-two-plugins                      1s
resume_limit                             real-09-two-plugins                      1s
window                                   real-09-two-plugins                      Sun 02:00-03:00
window_probability                       found-down-and-back-on-a-new-boot        0.1
turn_time                                quorum-goes-as-the-run-rests             50m
gate                                     real-09-two-plugins                      healthy
canary                                   real-09-two-plugins                      1
canary_soak                              overtaken-canary-keeps-its-place         1s
notify                                   none                                     journal
may_stop                                 last-spare-after-two-lost-suspends       db
elects_late                              quorum-goes-as-the-run-rests             db
may_lose_writes                          crashed-replica-is-promoted-before-its-ban db
recover_limit                            quorum-goes-as-the-run-rests             1s
stop_cluster_stack                       real-09-two-plugins                      Always
not_now_windows                          not-now-with-nothing-to-install          1
min_spare_votes                          node-rejoins-while-a-drain-is-sent       1
min_instances                            service-two-at-once                      web=3
retry_suspects                           given-marks-share-evidence               true
keep_suspects                            suspects-are-withheld                    app
keep_old_packages                        rollback-removes-the-failed-kernel       false
rollback                                 real-09-two-plugins                      true
auto_rollback                            rollback-in-service                      true
allow_failing_services                   failing-service-refuses-the-run          true
partial                                  rollback-of-a-fix-is-refused             true
security                                 none                                     true
cve                                      none                                     CVE-2026-1001
advisory                                 none                                     SA-1
package                                  none                                     app
exclude_package                          none                                     app
END
"$CAUCUS" policy explain | grep -o '^[a-z_]*' | sort >"$tmp/options"
want "the table must have every option" [ "$(cut -d ' ' -f 1 "$tmp/table" | sort)" = "$(cat "$tmp/options")" ]

ln -s "$PWD/scenarios" "$tmp/scenarios"
cd "$tmp"
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "app", "failures": 1}]}' >plain.json
ends 1 simulate plain.json --max-retries-per-node 0 --max-failed-nodes 0 --no-charts --out failed

trace() { # FILE [FLAG]...
    "$CAUCUS" simulate "$@" --engine heap --progress 2>&1 >/dev/null | grep '^[0-9]' || :
}

while read -r option scenario value; do
    case $scenario in
    none)
        ends 0 simulate plain.json --set "policy.$option=$value"
        expect_wording err "note: $option: "
        ;;
    refused) ends 65 simulate plain.json --set "policy.$option=$value" ;;
    *)
        file=$(find scenarios/ -maxdepth 2 -name "$scenario.json")
        [ -e "$scenario.trace" ] || trace "$file" >"$scenario.trace"
        trace "$file" --set "policy.$option=$value" >changed
        want "$option=$value must be accepted for $scenario" [ -s changed ]
        want "$option=$value must change $scenario" [ "$(cat changed)" != "$(cat "$scenario.trace")" ]
        ;;
    esac
done <table

jq '.coordinators[1].policy.cau_plugin_arguments = [{Query: "u"}]' scenarios/cases/rollback-in-service.json >selects.json
ends 0 simulate selects.json
expect_wording err 'note: .*cau_plugin_arguments: ' # a simulated rollback ignores a selection
ends 0 plan plain.json --reason because --notify journal
expect_no_match err -E '(reason|notify): ' # a plan keeps its options for the real run

# Real commands read their options before they find that the cluster's file is missing.
classify() { # COMMAND...: writes the options that it does not refuse to the files `used` and `unused`
    : >used
    : >unused
    : >notes
    while read -r option scenario value; do
        code=0
        [ "$option" = force ] && force= || force=--force
        [ "$1" != lock ] || force=
        "$CAUCUS" "$@" ${force:+"$force"} "--$(echo "$option" | tr _ -)=$value" >out 2>err </dev/null || code=$?
        if grep "note: $option: " err >>notes; then
            echo "$option" >>unused
        elif [ $code != 64 ]; then
            echo "$option" >>used
        fi
    done <table
    record_wording "caucus $*" <notes
}
lists() { # FILE OPTIONS
    want "$command: the $1 options must be: $2; are: $(xargs <"$1")" [ "$(xargs <"$1")" = "$2" ]
}

# A run gives all other options to the core or to the nodes.
command=run
classify run ./missing.json
lists unused 'enable_firewall_rules force_self_update clear_corrupt_reports'
command=rollback
classify rollback ./missing.json
lists unused 'enable_firewall_rules force_self_update clear_corrupt_reports keep_old_packages auto_rollback allow_failing_services'

no_run='force_pause_no_drain force_pause_and_drain force_pause_drain_and_reboot skip_update_checks force_self_update'
command=recover
classify recover ./missing.json
lists unused "$no_run"
lists used 'cluster_name credential force confirm force_recovery clear_corrupt_reports reason'
command='run --suspend-node'
classify run ./missing.json --suspend-node node1
lists unused "$no_run reason"
lists used 'cluster_name credential force confirm suspend_node'
ends 64 run ./missing.json --suspend-node node1 --confirm
expect_refusal 65 'note: --out: ' run ./missing.json --resume-node node1 --out somewhere

command='lock show'
classify lock show ./missing.json
lists unused 'force reason'
lists used 'cluster_name credential'
command='lock release'
classify lock release ./missing.json
lists unused reason
lists used 'cluster_name credential force'

finish "$checks effects of options are as listed"
