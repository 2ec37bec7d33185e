# The tests that CI does not run. tests/release.sh runs them, part by part.
#
# caucus_test_long(NAME SECONDS [OPTION...] [RUN COMMAND [ARGUMENT...]] COVERS PATH...) adds one to the current `part`.
# Without RUN, it takes the test of that name out of CI. runner.gate checks that all of them declare at most twelve hours.
#
#   NAME         begins with the test's label; if it ends in _long, the test gets CAUCUS_LONG=1
#   SECONDS      the expected duration on two processors; the test fails after six times as long, or at least 30 minutes
#   COMMAND      a program's target, or a script's path below tests/
#   PATH         the beginning of a path, such as core/quorum/ or core/node/drain. A change there selects the test for
#                `release.sh --since`, as does a change of its script or of `part_covers`. Name Markdown files in full.
#   GATE         it runs before every release; runner.gate checks that these tests fit into two and a half hours
#   ADVISORY     it measures accuracy, so its result does not change the exit code of release.sh
#   ALONE        nothing runs beside it, because it measures time or needs the whole machine
#   NEEDS KIND   its packages in packages.txt, besides those of all tests
function(caucus_test_long name seconds)
    cmake_parse_arguments(PARSE_ARGV 2 test "GATE;ADVISORY;ALONE" "" "NEEDS;RUN;COVERS")
    if(NOT seconds MATCHES "^[0-9]+$" OR test_UNPARSED_ARGUMENTS OR NOT (test_RUN OR TEST ${name}) OR NOT test_COVERS)
        message(FATAL_ERROR "The test ${name} cannot be registered: expected SECONDS [OPTION...] RUN COMMAND COVERS PATH")
    endif()
    list(POP_FRONT test_RUN command)
    string(REGEX MATCH "^[^.]*" label ${name})
    if(TEST ${name} AND NOT command)
        string(REPLACE "${label}." test_ stem ${name})
        file(GLOB script RELATIVE "${CMAKE_SOURCE_DIR}" ${label}/${stem}.sh ${label}/paper/${stem}.sh)
        list(APPEND test_COVERS ${script})
    elseif(TARGET "${command}")
        set(command "$<TARGET_FILE:${command}>")
    else()
        list(APPEND test_COVERS "tests/${command}")
        get_filename_component(command "${command}" ABSOLUTE)
        if(NOT EXISTS "${command}" OR IS_DIRECTORY "${command}")
            message(FATAL_ERROR "The test ${name} cannot be registered: ${command} is neither a target nor a file")
        endif()
    endif()
    math(EXPR timeout "6 * ${seconds}")
    if(timeout LESS 1800)
        set(timeout 1800)
    endif()
    list(TRANSFORM test_NEEDS PREPEND needs: OUTPUT_VARIABLE labels)
    if(test_GATE)
        list(APPEND labels gate)
    endif()
    if(test_ADVISORY)
        list(APPEND labels advisory)
    endif()
    foreach(path IN LISTS test_COVERS part_covers)
        file(GLOB matches "${CMAKE_SOURCE_DIR}/${path}*")
        if(NOT matches)
            message(FATAL_ERROR "The test ${name} cannot be registered: it covers ${path}, which matches no file")
        endif()
    endforeach()
    # Not as labels, because `ctest -L real` would then match every test that covers real-backend/.
    string(JOIN " " paths ${test_COVERS} ${part_covers})
    if(command)
        add_test(NAME ${name} COMMAND ${command} ${test_RUN})
        caucus_test_properties(${name} ${label})
    endif()
    set_property(TEST ${name} APPEND PROPERTY LABELS long part:${part} ${labels})
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT "CAUCUS_COVERS=${paths}")
    if(name MATCHES "_long$")
        set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT CAUCUS_LONG=1)
    endif()
    set_tests_properties(${name} PROPERTIES COST ${seconds} TIMEOUT ${timeout} RUN_SERIAL ${test_ALONE})
endfunction()

# Abbreviations, and subjects that several tests cover.
set(node real-backend/node)
set(run real-backend/run)
set(coordinator real-backend/coordinator)
set(decisions core/base/ core/guard/ core/node/ core/run/ core/services/ core/quorum/ core/core.c core/check core/progress
    core/state core/options core/caucus.h)
set(incidents core/base/marks core/guard/suspects core/run/auto_rollback core/run/marked core/services/incidents
    core/services/evidence)
set(marks ${coordinator}/marks/ ${run}/marks/ ${node}/suspects ${node}/uses)
set(lock core/run/lock ${run}/lock/ ${run}/holder ${node}/cluster/store)
set(takeover core/run/takeover core/run/progress core/services/takeover ${run}/continuation/)
set(replication ${coordinator}/services/replication ${node}/replication/probe ${node}/replication/client
    ${node}/replication/process ${node}/replication/instances)
set(restart ${node}/restart ${node}/base/boot ${node}/base/kernel ${node}/base/next_boot ${node}/base/trial)
set(dnf ${node}/dnf/ ${node}/rpm/ ${node}/packages/)
set(zypper ${node}/zypper/ ${node}/rpm/ ${node}/packages/)
set(capture real-backend/cib/ real-backend/capture/)
set(build CMakeLists.txt real-backend/dist/dependencies.cmake tests/packages.txt tests/install.sh tests/copy_toolchain.sh)
set(boxes tests/plugin/cases.sh tests/plugin/apt_box.sh tests/plugin/deb_box.sh tests/plugin/rpm_box.sh)
set(shop tests/real/shop.sh)
set(browser analysis/output/ tests/report/lib.sh tests/report/look.js)
set(databases ${replication} tests/real/databases/cluster.sh tests/real/databases/client.sh tests/real/unpack.sh
    tests/real/postgres.json)

# The linters of .ci/run, here on all files.
set(part checks)
caucus_test_long(checks.lint 600 NEEDS lint RUN lint.sh "${CMAKE_BINARY_DIR}"
    COVERS .clang-tidy .shellcheckrc tests/changed.sh)

# These need no real cluster.
set(part long)
caucus_test_long(cli.alertmanager 330 NEEDS alertmanager RUN cli/alertmanager.sh
    COVERS real-backend/dist/alert ${coordinator}/alert_query ${coordinator}/gate tests/cli/receiver.py)
caucus_test_long(cli.archetypes 90 RUN cli/archetypes.sh
    COVERS ${capture} ${run}/check/ sim/cmd/plan/ tests/cli/archetypes/)
caucus_test_long(cli.crash_placement 150 GATE RUN cli/crash_placement.py 2001..2050
    COVERS ${capture} sim/world/)
caucus_test_long(cli.etcd 20 NEEDS etcd RUN cli/etcd.sh
    COVERS ${replication} ${node}/replication/etcd tests/cli/replication.sh)
caucus_test_long(cli.plan_incidents 300 GATE RUN cli/plan_incidents.sh 0..14
    COVERS real-backend/capture/incidents sim/world/services/given_marks
           ${incidents} ${marks} sim/cmd/plan/ tests/cli/paper_apt.sh)
caucus_test_long(cli.interruptions 230 RUN cli/interruptions.sh 20
    COVERS ${takeover} ${run}/saved_plan/ ${run}/account/ core/driver/report/advice.def tests/cli/paper_continue.sh)
caucus_test_long(cli.rabbitmq 300 NEEDS rabbitmq RUN cli/rabbitmq.sh
    COVERS ${replication} ${node}/replication/rabbitmq tests/cli/replication.sh)
caucus_test_long(cli.reach_verdicts 100 RUN cli/reach_verdicts.sh
    COVERS sim/cmd/plan/ sim/cmd/required sim/study/verdict sim/study/requirement tests/cli/verdict_commands.sh)
caucus_test_long(cli.rollback_runs 90 RUN cli/rollback_runs.sh COVERS ${marks} ${node}/apt/undo ${node}/packages/undo)
caucus_test_long(cli.safer_policy 100 RUN cli/safer_policy.sh
    COVERS sim/cmd/vary/ sim/study/assess/ sim/study/tune/safer analysis/tradeoff/)
caucus_test_long(cli.tune 100 RUN cli/tune.sh COVERS sim/cmd/tune/ sim/study/tune/ analysis/tune/)
caucus_test_long(plugin.debian13 1000 GATE RUN plugin/in_debian.sh trixie
    COVERS ${dnf} ${zypper} ${node}/apt/ ${node}/release/ tests/plugin/)
caucus_test_long(plugin.effect_dnf 190 RUN plugin/effect_dnf.sh COVERS ${dnf} ${boxes} tests/plugin/effect_cases.sh)
caucus_test_long(plugin.effect_zypper 60 RUN plugin/effect_zypper.sh COVERS ${zypper} ${boxes} tests/plugin/effect_cases.sh)
caucus_test_long(plugin.kernel_histories 120 RUN plugin/kernels.sh 0..3
    COVERS ${restart} ${node}/packages/restart ${node}/apt/restart)
caucus_test_long(plugin.kernels 70 GATE RUN plugin/kernel_regressions.sh
    COVERS ${restart} ${dnf} ${zypper} ${node}/apt/ ${boxes} tests/plugin/kernels.sh)
caucus_test_long(plugin.many 160 RUN plugin/many.sh COVERS ${dnf} ${zypper} ${node}/apt/ ${node}/plugin/ ${boxes})
caucus_test_long(plugin.plan_rpm 100 RUN plugin/plan_rpm.sh
    COVERS ${dnf} ${zypper} ${run}/saved_plan/ ${run}/history/approved ${boxes})
caucus_test_long(plugin.undo_dnf 100 RUN plugin/undo_dnf.sh COVERS ${dnf} ${boxes} tests/plugin/undo_cases.sh)
caucus_test_long(plugin.undo_zypper 100 GATE RUN plugin/undo_zypper.sh COVERS ${zypper} ${boxes} tests/plugin/undo_cases.sh)
caucus_test_long(plugin.withholding_rpm 100 RUN plugin/withholding_rpm.sh
    COVERS ${dnf} ${zypper} ${coordinator}/marks/withhold ${boxes} tests/plugin/withholding_cases.sh)
caucus_test_long(real.architectures 70 NEEDS cross RUN real/architectures.sh
    COVERS ${build} real-backend/dist/helpers.cmake real-backend/protocol/ ${coordinator}/transport/helper ${node}/base/self
           ${node}/confine)
caucus_test_long(report.accessibility 200 NEEDS browser RUN report/accessibility.sh COVERS analysis/ ${browser})
caucus_test_long(report.patch_night 60 RUN report/patch_night.sh COVERS analysis/ sim/cmd/ tests/report/clinic.json)
caucus_test_long(report.plan 60 NEEDS browser RUN report/plan.sh COVERS sim/cmd/plan/ ${browser})
caucus_test_long(report.serve 60 NEEDS browser RUN report/serve.sh COVERS analysis/serve/ ${browser} tests/report/serve.js)
caucus_test_long(report.site 100 NEEDS browser site RUN report/site.sh
    COVERS real-backend/dist/site/ real-backend/dist/install_manual.cmake tests/manual/pages.py tests/report/site.js)
caucus_test_long(swarm.release_gate 500 GATE ALONE RUN swarm.swarm gate
    COVERS ${decisions} core/driver/ sim/checker/ sim/engine/ sim/run/ sim/world/ tests/swarm/)
caucus_test_long(swarm.mutants 300 GATE COVERS ${decisions} sim/checker/ sim/world/ tests/swarm/)
caucus_test_long(verify.advice_judge 340 GATE ADVISORY RUN verify/advice/judge.py 1 2 3 4
    COVERS sim/study/stats/ sim/study/strata sim/study/sample sim/study/estimate sim/study/verdict tests/verify/advice/
           sim/cmd/forecast/ sim/cmd/vary/ sim/study/assess/ sim/study/forecast)
caucus_test_long(verify.audit 200 GATE RUN audit 101 40 500
    COVERS sim/study/verify/ sim/study/meter/ tests/verify/audit.c)
caucus_test_long(verify.policy_check 300 RUN verify/advice/policy_check.py
    COVERS sim/cmd/policy/ sim/study/assess/ sim/study/tune/change tests/verify/advice/)
caucus_test_long(year.year_long 600 GATE RUN year.year COVERS ${decisions} sim/world/services/marks tests/year/)

# Slow tests on paper clusters and in the simulator.
set(advice ${run}/account/ core/driver/report/ ${run}/marks/advise)
caucus_test_long(cli.advice_options 50 COVERS ${advice})
caucus_test_long(cli.advice_release 60 COVERS ${advice})
caucus_test_long(cli.advice_suspects 70 COVERS ${advice} ${marks})
caucus_test_long(cli.ansible 150 COVERS real-backend/dist/ansible/ ${run}/fleet/ ${run}/history/approved)
caucus_test_long(cli.auto_rollback_later 50 COVERS ${incidents} ${marks})
caucus_test_long(cli.auto_rollback_role 50 COVERS ${incidents} ${marks} ${run}/role/)
caucus_test_long(cli.bad_update_rates 50 COVERS sim/study/ sim/cmd/forecast/)
caucus_test_long(cli.campaign 80 COVERS sim/cmd/campaign/ sim/study/campaign/ analysis/campaign/)
caucus_test_long(cli.capabilities_lost 100 COVERS core/services/fact. core/node/watch ${coordinator}/watch/ ${node}/look)
caucus_test_long(cli.decisions 50 COVERS ${decisions} ${coordinator}/ analysis/decisions)
caucus_test_long(cli.down_unfenced_blocked 100 COVERS core/node/down ${coordinator}/watch/ ${coordinator}/snapshot)
caucus_test_long(cli.equivalent_cibs 40
    COVERS ${capture} ${coordinator}/services/services_cib ${coordinator}/services/hosting
           tests/cli/equivalent_cibs.sh tests/cli/rewrite_cib.py)
caucus_test_long(cli.fix_trial 80 COVERS ${incidents} ${marks} core/node/trial ${node}/cluster/trial_move)
caucus_test_long(cli.guard_probes 70 COVERS ${replication} ${coordinator}/services/guard)
caucus_test_long(cli.guard_role 60 COVERS ${run}/role/ ${coordinator}/services/guard)
caucus_test_long(cli.large_run 80 COVERS core/driver/journal ${coordinator}/upload ${node}/save)
caucus_test_long(cli.late_failure 40 COVERS ${incidents} core/node/service_events ${advice})
caucus_test_long(cli.marks 90 COVERS ${incidents} ${marks})
caucus_test_long(cli.members 60 COVERS ${replication} ${node}/replication/ core/services/budget)
caucus_test_long(cli.not_rejoined 70 COVERS core/node/down core/node/restart ${restart})
caucus_test_long(cli.one_answer 70 COVERS sim/cmd/ sim/study/)
caucus_test_long(cli.outdated_copy 200 GATE
    COVERS core/services/copies core/services/succession core/run/bans ${coordinator}/services/copies
           ${coordinator}/bans ${node}/copies/ tests/cli/paper_copies.sh)
caucus_test_long(cli.outdated_mirror 50 COVERS ${marks} ${node}/apt/)
caucus_test_long(cli.patched 40 COVERS ${run}/status ${run}/fleet/ ${run}/history/)
caucus_test_long(cli.pins 150 COVERS ${coordinator}/pins ${coordinator}/drain)
caucus_test_long(cli.plan_promises 50 COVERS ${run}/saved_plan/ sim/cmd/plan/)
caucus_test_long(cli.plan_stop 60 COVERS ${run}/saved_plan/ ${advice})
caucus_test_long(cli.rare 60 COVERS sim/study/rare sim/study/split scenarios/rare/)
caucus_test_long(cli.refused_login 90 COVERS ${coordinator}/transport/ core/node/down)
caucus_test_long(cli.rings 90 COVERS real-backend/dist/ansible/ ${run}/fleet/ tests/cli/paper_rings.sh)
caucus_test_long(cli.rings_random 110
    COVERS real-backend/dist/ansible/plugins/ ${run}/fleet/versions real-backend/protocol/approval)
caucus_test_long(cli.role_ends 70 COVERS ${run}/role/ ${node}/cluster/role)
caucus_test_long(cli.slurm 60 COVERS sim/cmd/campaign/ sim/study/campaign/)
caucus_test_long(cli.sudo 40 COVERS ${coordinator}/transport/ core/driver/password)
caucus_test_long(cli.tables 50 COVERS sim/cmd/ sim/study/stats/)
caucus_test_long(cli.unfinished 60 COVERS ${marks} ${node}/apt/ core/base/updates)
caucus_test_long(cli.verdicts 50 COVERS sim/study/verdict sim/study/evidence sim/study/requirement)
caucus_test_long(cli.watch 50 COVERS core/node/watch ${coordinator}/watch/)
caucus_test_long(plugin.cases_dnf 300 COVERS ${dnf} ${boxes})
caucus_test_long(plugin.cases_zypper 110 COVERS ${zypper} ${boxes})
caucus_test_long(plugin.audit_zypper 30 COVERS ${zypper} ${run}/audit/)
caucus_test_long(tune.bad_updates_short 40 COVERS sim/study/tune/ sim/study/assess/ tests/tune/bad_updates.sh)
caucus_test_long(verify.policies 50 COVERS sim/study/verify/ sim/cmd/verify/)

# Each testbed has its own namespaces, so several run side by side.
set(part real)
set(part_covers tests/real/lib.sh)
caucus_test_long(quorum.corosync 150 ALONE NEEDS corosync RUN quorum/run.sh --sequences 100
    COVERS core/quorum/ tests/quorum/)
caucus_test_long(real.access 130 RUN real/access.sh COVERS ${coordinator}/transport/ real-backend/dist/sudoers)
caucus_test_long(real.archive 1200 ALONE NEEDS archive RUN real/archive.sh
    COVERS ${build} real-backend/dist/archive.sh real-backend/dist/static)
caucus_test_long(real.blind 650 GATE ALONE RUN real/blind.py 1 8
    COVERS ${capture} sim/world/ sim/study/verify/)
caucus_test_long(real.check 350 GATE RUN real/check.sh COVERS ${run}/check/ ${node}/check/)
caucus_test_long(real.conformance 250 RUN real/conformance.sh
    COVERS real-backend/protocol/ ${coordinator}/ ${node}/ tests/conformance/)
set(postgres ${databases} ${node}/replication/postgres ${node}/replication/senders ${coordinator}/services/synchronous
    tests/real/postgres tests/real/databases/postgres.sh)
caucus_test_long(real.databases_postgres 900 ALONE RUN real/databases.sh postgres
    COVERS ${postgres} ${run}/downtime/ real-backend/capture/measured_services tests/real/databases/switchover.sh)
caucus_test_long(real.databases_postgres-sync 450 GATE RUN real/databases.sh postgres-sync
    COVERS ${postgres} core/services/copies ${node}/cluster/ban)
set(copies ${databases} core/services/succession ${node}/copies/lift core/services/copies core/services/agents ${coordinator}/services/copies ${coordinator}/bans
    ${coordinator}/ban_request ${coordinator}/drain ${node}/cluster/ban ${node}/cluster/suspend
    tests/real/databases/outdated.sh)
set(handover ${copies} ${node}/copies/handover ${node}/cluster/pause ${coordinator}/copies/handover)
caucus_test_long(real.handover_redis 500 RUN real/handover.sh redis COVERS ${handover} ${node}/replication/redis)
foreach(row IN ITEMS mysql paf)
    caucus_test_long(real.handover_${row} 170 RUN real/handover.sh ${row} COVERS ${handover})
endforeach()
caucus_test_long(real.primary_crash_mysql 760 GATE RUN real/primary_crash.sh mysql COVERS ${copies} ${node}/replication/mysql)
caucus_test_long(real.primary_crash_redis 470 RUN real/primary_crash.sh redis COVERS ${copies} ${node}/replication/redis)
caucus_test_long(real.primary_crash_paf 330 RUN real/primary_crash.sh paf COVERS ${copies})
caucus_test_long(real.primary_crash_galera 250 RUN real/primary_crash.sh galera COVERS ${copies})
caucus_test_long(real.primary_crash_mariadb-three 300 RUN real/primary_crash.sh mariadb-three COVERS ${copies})
caucus_test_long(real.departures 350 RUN real/departures.sh
    COVERS ${coordinator}/watch/departure core/node/down core/node/watch)
caucus_test_long(real.kill 350 GATE RUN real/kill.sh
    COVERS ${lock} ${takeover} core/driver/journal core/driver/replay ${node}/jobs)
caucus_test_long(real.left 120 GATE RUN real/left.sh COVERS ${takeover} ${coordinator}/marks/migrate core/stored_flags.def)
caucus_test_long(real.life_cycle_dnf 800 GATE RUN real/life_cycle.sh trixie dnf
    COVERS ${incidents} ${marks} ${dnf} ${run}/saved_plan/ ${coordinator}/pins ${node}/cluster/trial_move ${shop}
           tests/real/calls.sh)
caucus_test_long(real.migrations 200 RUN real/migrations.sh
    COVERS core/node/migration ${coordinator}/services/guard_migration tests/real/migrations/)
caucus_test_long(real.packages 2400 ALONE RUN real/packages.sh
    COVERS ${build} real-backend/dist/deb real-backend/dist/caucus real-backend/dist/install real-backend/dist/manual
           real-backend/dist/completion.bash)
caucus_test_long(real.month_apt 400 GATE RUN real/month.sh apt COVERS ${incidents} ${marks} ${node}/apt/ ${node}/uses ${shop})
caucus_test_long(real.races 350 GATE RUN real/races.sh COVERS ${lock} tests/real/race.sh)
caucus_test_long(real.receivers 60 RUN real/receivers.sh
    COVERS ${run}/notice/ ${coordinator}/gate ${coordinator}/alert_query real-backend/dist/alerts.yml)
caucus_test_long(real.remote 150 RUN real/remote.sh COVERS core/manual/DISTRIBUTIONS.md ${node}/look)
caucus_test_long(real.role 700 RUN real/role.sh COVERS ${run}/role/ ${node}/cluster/role)
caucus_test_long(real.services 200 RUN real/services.sh
    COVERS core/services/hosts ${coordinator}/services/guard tests/real/services/)
set(patroni_testbed tests/real/patroni/lib.sh tests/real/patroni/client.py real-backend/testbed/texts/node-patroni)
set(patroni_backend ${node}/patroni/ ${node}/replication/patroni ${node}/cluster/document ${coordinator}/patroni
    tests/real/patroni/runs_lib.sh)
caucus_test_long(real.patroni_systemd 400 NEEDS patroni RUN real/patroni/systemd.sh
    COVERS ${patroni_testbed} ${patroni_backend} tests/real/patroni/units.sh tests/real/unpack.sh)
caucus_test_long(real.patroni_commands 450 NEEDS patroni RUN real/patroni/commands.sh COVERS ${patroni_backend})
caucus_test_long(real.patroni_conformance 300 NEEDS patroni RUN real/patroni/conformance.sh
    COVERS ${patroni_backend} tests/conformance/)
set(balancer ${patroni_backend} ${node}/replication/postgres tests/real/patroni/reader.py)
caucus_test_long(real.patroni_balancer_3 350 NEEDS patroni RUN real/patroni/balancer.sh --synchronous strict COVERS ${balancer})
caucus_test_long(real.patroni_balancer_4 350 NEEDS patroni RUN real/patroni/balancer.sh --suite trixie COVERS ${balancer})
caucus_test_long(real.patroni_layouts 400 NEEDS patroni RUN real/patroni/layouts.sh
    COVERS ${patroni_backend} tests/real/patroni/install.sh)
caucus_test_long(real.patroni_shared_etcd 250 NEEDS patroni RUN real/patroni/shared_etcd.sh
    COVERS ${patroni_backend} tests/real/patroni/install.sh)
caucus_test_long(real.patroni_settings 250 NEEDS patroni RUN real/patroni/settings.sh
    COVERS ${patroni_backend} ${node}/replication/upkeep ${node}/replication/shutdown_proof ${run}/account/databases)
caucus_test_long(real.patroni_work 450 NEEDS patroni RUN real/patroni/work.sh
    COVERS ${patroni_backend} ${node}/replication/postgres ${node}/replication/senders ${coordinator}/services/dependents
           tests/real/patroni/consumer.py)
caucus_test_long(real.patroni_replicas 450 NEEDS patroni RUN real/patroni/replicas.sh
    COVERS ${patroni_backend} ${node}/replication/postgres)
function(caucus_test_patroni name seconds case) # the further arguments are for the testbed
    caucus_test_long(real.patroni_${name} ${seconds} NEEDS patroni RUN real/patroni/runs.sh ${case} ${ARGN}
        COVERS ${patroni_backend})
endfunction()
caucus_test_patroni(bad_update 200 bad_update --suite trixie --nodes 3)
caucus_test_patroni(etcd_down 200 etcd_down --nodes 3)
caucus_test_patroni(takeover 300 takeover --suite trixie --nodes 3)
caucus_test_patroni(replica_out 550 replica_out --nodes 2 --etcd-hosts 3)
caucus_test_patroni(catch_up 300 catch_up --suite trixie --nodes 2 --etcd-hosts 3)
caucus_test_patroni(healthy_quorum 250 healthy --suite trixie --synchronous quorum --nodes 3)
caucus_test_patroni(crash_quorum 300 predicted_crash --suite trixie --synchronous quorum --nodes 3)
caucus_test_patroni(lifted 300 lifted --nodes 2 --etcd-hosts 3)
caucus_test_patroni(burst 150 burst --nodes 3)
caucus_test_patroni(hand_written 300 hand_written --nodes 3)
caucus_test_long(real.systemd 80 NEEDS systemd RUN real/systemd.sh
    COVERS ${node}/base/shutdown ${node}/service ${node}/units ${coordinator}/watch/failed_units)
caucus_test_long(real.stack 350 GATE RUN real/stack.sh COVERS ${node}/stack core/guard/feature_set)
caucus_test_long(real.stale 350 GATE RUN real/stale.sh COVERS ${lock} ${node}/act ${node}/session)
caucus_test_long(real.sudo_password 200 RUN real/sudo_password.sh
    COVERS ${coordinator}/transport/session core/driver/password)
caucus_test_long(real.tools 500 RUN real/tools.sh
    COVERS ${node}/cluster/suspend ${node}/cluster/attributes ${coordinator}/pins ${coordinator}/bans
           tests/real/tools.json)
caucus_test_long(real.twelve 1100 GATE RUN real/twelve.sh 02 03 07 18 22 23 25 29 32 33 34 35
    COVERS ${decisions} sim/world/ ${coordinator}/ ${node}/cluster/ ${node}/look ${run}/ scenarios/testbed/
           real-backend/testbed/play/ analysis/decisions)
caucus_test_long(real.untidy 300 GATE RUN real/untidy.sh
    COVERS core/services/failures ${coordinator}/services/services_status ${node}/apt/dpkg_state
           real-backend/testbed/texts/node-untidy)
caucus_test_long(real.upgrade 900 ALONE NEEDS upgrade RUN real/upgrade.sh COVERS ${node}/release/ core/guard/feature_set)
caucus_test_long(real.ordinary_long 140 RUN real/test_ordinary.sh
    COVERS ${coordinator}/snapshot ${node}/cluster/look_cluster ${node}/service real-backend/testbed/image/suite
           tests/real/ordinary.json)
caucus_test_long(testbed.check 60 ALONE RUN testbed/check COVERS real-backend/testbed/ tests/testbed/lib.sh)
caucus_test_long(testbed.leftovers 100 ALONE RUN testbed/leftovers 1 COVERS real-backend/testbed/ tests/testbed/lib.sh)

set(part vm)
set(part_covers tests/vm/lib.sh tests/vm/image.sh tests/vm/first_start.sh tests/vm/fence_vm.sh tests/vm/offer.sh
    tests/vm/power.pl tests/vm/down.sh)
caucus_test_long(vm.machines 2850 GATE ALONE NEEDS vm RUN vm/machines.sh ordinary+soft+storage
    COVERS ${node}/restart ${node}/drbd ${node}/storage core/node/storage_wait)
caucus_test_long(vm.kernels 2400 ALONE NEEDS vm RUN vm/machines.sh kernel good
    COVERS ${restart} core/node/trial)
caucus_test_long(vm.previous_boot 600 ALONE NEEDS vm RUN vm/previous_boot.sh
    COVERS ${node}/base/boot. ${coordinator}/watch/departure)
caucus_test_long(vm.sbd 2200 ALONE NEEDS vm RUN vm/sbd.sh
    COVERS ${node}/sbd ${node}/stack ${node}/restart tests/vm/sbd_node.sh)

set(part fuzz)
set(part_covers "")
caucus_test_long(fuzz.search 380 NEEDS fuzz RUN fuzz/run.sh 10
    COVERS scenarios/format/ core/util/ core/cli/calendar core/driver/journal real-backend/protocol/
           real-backend/capture/input/ real-backend/protocol/corosync_keys ${coordinator}/transport/cluster
           ${coordinator}/snapshot ${coordinator}/reply ${node}/apt/parse ${node}/rpm/list tests/fuzz/)

set(part clean)
caucus_test_long(clean.debian12 600 ALONE RUN cleanroom.sh --suite bookworm
    COVERS ${build} scenarios/quickstart.sh tests/run.sh)
