# The tests and benchmarks that CI does not run. tests/release.sh runs them, part by part.
#
# caucus_test_long(NAME SECONDS [OPTION...] RUN COMMAND [ARGUMENT...] COVERS PATH...) adds one to the current `part`.
#
#   NAME         begins with the test's label; if it ends in _long, the test gets CAUCUS_LONG=1
#   SECONDS      the expected duration on two processors; the test fails after six times as long, or at least 30 minutes
#   COMMAND      a program's target, or a script's path below tests/
#   PATH         the beginning of a path, such as core/quorum/ or core/node/drain. A change there selects the test for
#                `release.sh --since`, as does a change of its script or of `part_covers`. Name Markdown files in full.
#   GATE         it runs before every release; runner.gate checks that these tests fit into two and a half hours
#   FRESH COUNT  it runs on so many new seeds; see fresh.sh
#   ADVISORY     it measures speed or accuracy, so its result does not change the exit code of release.sh
#   ALONE        nothing runs beside it, because it measures time or needs the whole machine
#   NEEDS KIND   its packages in packages.txt, besides those of all tests
function(caucus_test_long name seconds)
    cmake_parse_arguments(PARSE_ARGV 2 test "GATE;ADVISORY;ALONE" FRESH "NEEDS;RUN;COVERS")
    if(NOT seconds MATCHES "^[0-9]+$" OR test_UNPARSED_ARGUMENTS OR NOT test_RUN OR NOT test_COVERS)
        message(FATAL_ERROR "The test ${name} cannot be registered: expected SECONDS [OPTION...] RUN COMMAND COVERS PATH")
    endif()
    list(POP_FRONT test_RUN command)
    if(TARGET "${command}")
        set(command "$<TARGET_FILE:${command}>")
    else()
        list(APPEND test_COVERS "tests/${command}")
        get_filename_component(command "${command}" ABSOLUTE)
        if(NOT EXISTS "${command}" OR IS_DIRECTORY "${command}")
            message(FATAL_ERROR "The test ${name} cannot be registered: ${command} is neither a target nor a file")
        endif()
    endif()
    if(test_FRESH)
        list(PREPEND command "${CMAKE_CURRENT_SOURCE_DIR}/fresh.sh" ${test_FRESH})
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
    string(REGEX MATCH "^[^.]*" label ${name})
    add_test(NAME ${name} COMMAND ${command} ${test_RUN})
    caucus_test_properties(${name} ${label})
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
set(takeover core/run/takeover core/run/progress core/services/takeover ${run}/resume)
set(replication ${coordinator}/services/replication ${node}/replication/probe ${node}/replication/client
    ${node}/replication/process ${node}/replication/instances)
set(restart ${node}/restart ${node}/base/boot ${node}/base/kernel ${node}/base/next_boot ${node}/base/trial)
set(dnf ${node}/dnf/ ${node}/rpm/ ${node}/packages/)
set(zypper ${node}/zypper/ ${node}/rpm/ ${node}/packages/)
set(capture real-backend/cib/ real-backend/capture/)
set(recovery sim/world/fencing sim/world/member sim/world/transition sim/world/services/promotion
    real-backend/capture/config/)
set(build CMakeLists.txt real-backend/dist/dependencies.cmake tests/packages.txt tests/install.sh tests/copy_toolchain.sh)
set(boxes tests/plugin/cases.sh tests/plugin/apt_box.sh tests/plugin/deb_box.sh tests/plugin/rpm_box.sh)
set(shop tests/real/shop.sh)
set(browser analysis/output/ tests/report/lib.sh tests/report/look.js)
set(databases ${replication} tests/real/databases/cluster.sh tests/real/databases/client.sh tests/real/unpack.sh
    tests/real/postgres.json)

# The other steps of .ci/run, here on all files.
set(part checks)
caucus_test_long(checks.sanitizers 600 ALONE RUN skips.sh build-debug tests/run.sh --sanitizers
    COVERS CMakePresets.json sim/study/rare sim/study/split sim/study/tune/ core/base/tally tests/model/)
caucus_test_long(checks.lint 600 NEEDS lint RUN lint.sh "${CMAKE_BINARY_DIR}"
    COVERS .clang-tidy .shellcheckrc tests/changed.sh)
caucus_test_long(checks.packaged 300 RUN run.sh --packaged COVERS ${build} CMakePresets.json)

# These need no real cluster.
set(part long)
caucus_test_long(cli.alertmanager 330 NEEDS alertmanager RUN cli/alertmanager.sh
    COVERS real-backend/dist/alert ${coordinator}/alert_query ${coordinator}/gate tests/cli/receiver.py)
caucus_test_long(cli.ansible_long 150 RUN cli/paper/test_ansible.sh
    COVERS real-backend/dist/ansible/ ${run}/fleet/ ${run}/history/approved)
caucus_test_long(cli.rings_random_long 1400 RUN cli/paper/test_rings_random.sh
    COVERS real-backend/dist/ansible/plugins/ ${run}/fleet/versions real-backend/protocol/approval)
caucus_test_long(cli.archetypes 90 RUN cli/archetypes.sh
    COVERS ${capture} ${run}/check/ sim/cmd/plan/ tests/cli/archetypes/)
caucus_test_long(cli.crash_placement 600 RUN cli/crash_placement.py 2001..2200
    COVERS ${capture} sim/world/placement sim/world/wish sim/world/roles)
caucus_test_long(cli.crash_placement_fresh 150 GATE FRESH 50 RUN cli/crash_placement.py %FIRST..%LAST
    COVERS ${capture} sim/world/)
caucus_test_long(cli.crash_placement_chains 600 RUN cli/crash_placement.py --chains 1001..1200
    COVERS ${capture} sim/world/)
caucus_test_long(cli.dependencies 500 RUN cli/dependencies.py 1001..1200 COVERS ${capture} sim/world/)
caucus_test_long(cli.equivalent_cibs_all 400 RUN cli/equivalent_cibs.sh
    COVERS ${capture} ${coordinator}/services/services_cib ${coordinator}/services/hosting tests/cli/archetypes/
           tests/cli/rewrite_cib.py)
caucus_test_long(cli.etcd 20 NEEDS etcd RUN cli/etcd.sh
    COVERS ${replication} ${node}/replication/etcd tests/cli/replication.sh)
caucus_test_long(cli.plan_drift 200 RUN cli/plan_drift.sh
    COVERS ${run}/saved_plan/ ${run}/plan core/driver/plan_file tests/cli/paper_plan.sh)
caucus_test_long(cli.plan_incidents 4000 RUN cli/plan_incidents.sh 0..199
    COVERS real-backend/capture/incidents sim/world/services/given_marks)
caucus_test_long(cli.plan_incidents_fresh 300 GATE FRESH 15 RUN cli/plan_incidents.sh %FIRST..%LAST
    COVERS ${incidents} ${marks} sim/cmd/plan/ tests/cli/paper_apt.sh)
caucus_test_long(cli.plan_interrupted 300 RUN cli/plan_interrupted.sh 1..20
    COVERS ${run}/saved_plan/ ${run}/account/ ${run}/marks/advise core/driver/report/advice.def)
caucus_test_long(cli.rabbitmq 300 NEEDS rabbitmq RUN cli/rabbitmq.sh
    COVERS ${replication} ${node}/replication/rabbitmq tests/cli/replication.sh)
caucus_test_long(cli.reach_verdicts 100 RUN cli/reach_verdicts.sh
    COVERS sim/cmd/plan/ sim/cmd/required sim/study/verdict sim/study/requirement tests/cli/verdict_commands.sh)
caucus_test_long(cli.rollback_runs 90 RUN cli/rollback_runs.sh COVERS ${marks} ${node}/apt/undo ${node}/packages/undo)
caucus_test_long(cli.safer_policy 100 RUN cli/safer_policy.sh
    COVERS sim/cmd/vary/ sim/study/assess/ sim/study/tune/safer analysis/tradeoff/)
caucus_test_long(cli.same_figures 150 RUN cli/same_figures.sh COVERS sim/cmd/ sim/study/)
caucus_test_long(cli.tune 100 RUN cli/tune.sh COVERS sim/cmd/tune/ sim/study/tune/ analysis/tune/)
caucus_test_long(model.crash_matrix_long 100 RUN model.crash_matrix COVERS ${decisions} tests/model/)
caucus_test_long(model.search_long 300 RUN model.search COVERS ${decisions} tests/model/)
caucus_test_long(plugin.effect_dnf 190 RUN plugin/effect_dnf.sh COVERS ${dnf} ${boxes} tests/plugin/effect_cases.sh)
caucus_test_long(plugin.effect_zypper 60 RUN plugin/effect_zypper.sh COVERS ${zypper} ${boxes} tests/plugin/effect_cases.sh)
caucus_test_long(plugin.kernel_histories 300 RUN plugin/kernels.sh 0..9
    COVERS ${restart} ${node}/packages/restart ${node}/apt/restart)
caucus_test_long(plugin.kernels 70 GATE RUN plugin/kernel_regressions.sh
    COVERS ${restart} ${dnf} ${zypper} ${node}/apt/ ${boxes} tests/plugin/kernels.sh)
caucus_test_long(plugin.like_apt_autoremove_long 80 RUN plugin/test_like_apt_autoremove.sh 1..21
    COVERS ${node}/apt/old_kernels ${node}/apt/tools ${boxes} tests/plugin/judge_box.sh)
caucus_test_long(plugin.like_apt_upgrade_long 150 RUN plugin/test_like_apt_upgrade.sh 1..20
    COVERS ${node}/apt/ucf ${node}/apt/tools ${node}/packages/edits ${boxes} tests/plugin/judge_box.sh)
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
caucus_test_long(real.crowded 450 RUN real/crowded.sh COVERS ${capture} ${coordinator}/services/hosting)
caucus_test_long(real.large_cib 200 ALONE RUN real/large_cib.sh
    COVERS real-backend/cib/ ${coordinator}/snapshot ${node}/cluster/trim tests/real/large_cib.py)
caucus_test_long(real.minor_release 400 RUN real/minor_release.sh
    COVERS core/driver/journal ${coordinator}/upload ${node}/save tests/cli/paper/test_large_run.sh)
caucus_test_long(report.accessibility 200 NEEDS browser RUN report/accessibility.sh COVERS analysis/ ${browser})
caucus_test_long(report.patch_night 60 RUN report/patch_night.sh COVERS analysis/ sim/cmd/ tests/report/clinic.json)
caucus_test_long(report.plan 60 NEEDS browser RUN report/plan.sh COVERS sim/cmd/plan/ ${browser})
caucus_test_long(report.serve 60 NEEDS browser RUN report/serve.sh COVERS analysis/serve/ ${browser} tests/report/serve.js)
caucus_test_long(report.site 100 NEEDS browser site RUN report/site.sh
    COVERS real-backend/dist/site/ real-backend/dist/install_manual.cmake tests/manual/pages.py tests/report/site.js)
caucus_test_long(swarm.swarm_long 1600 RUN swarm.swarm COVERS sim/checker/exemptions.def sim/engine/ tests/swarm/)
caucus_test_long(swarm.swarm_fresh 1000 GATE FRESH 2000 RUN swarm.swarm %FIRST..%LAST
    COVERS ${decisions} core/driver/ sim/checker/ sim/run/ sim/world/)
caucus_test_long(swarm.patroni_fresh 150 GATE FRESH 2000 RUN swarm.swarm 1000000%FIRST..1000000%LAST 25
    COVERS ${decisions} sim/checker/ sim/run/ sim/world/)
caucus_test_long(tune.bad_updates 500 RUN tune/bad_updates.sh 1 10 COVERS sim/study/tune/ sim/study/assess/)
caucus_test_long(verify.advice_all 1700 RUN verify/advice/judge.py
    COVERS sim/study/stats/ sim/study/strata sim/study/sample sim/study/estimate sim/study/verdict tests/verify/advice/)
caucus_test_long(verify.advice_fresh 340 GATE ADVISORY FRESH 4 RUN verify/advice/judge.py %ALL
    COVERS sim/cmd/forecast/ sim/cmd/vary/ sim/study/assess/ sim/study/forecast)
caucus_test_long(verify.audit 200 GATE FRESH 40 RUN audit %FIRST 40 500
    COVERS sim/study/verify/ sim/study/meter/ tests/verify/audit.c)
caucus_test_long(verify.policy_check 300 RUN verify/advice/policy_check.py
    COVERS sim/cmd/policy/ sim/study/assess/ sim/study/tune/change tests/verify/advice/)
caucus_test_long(verify.policy_properties 300 RUN verify/advice/policy_properties.py
    COVERS sim/cmd/policy/ sim/cmd/vary/ sim/study/tune/change sim/study/stats/choice tests/verify/advice/)
caucus_test_long(verify.scenarios 1500 RUN verify/scenarios.sh COVERS sim/study/verify/ sim/checker/rules.def)
caucus_test_long(verify.shortcuts 200 RUN swarm.shortcuts 201 200 800
    COVERS sim/study/verify/ sim/checker/digest sim/run/digest sim/world/digest core/state.h tests/swarm/test_shortcuts.c)
caucus_test_long(year.year_long 600 RUN year.year COVERS ${incidents} sim/world/services/marks tests/year/)
foreach(series IN ITEMS noise bad rollback canary typical obedient)
    caucus_test_long(year.${series}_fresh 50 GATE FRESH 400 RUN year.year ${series} %FIRST %LAST COVERS ${decisions})
endforeach()

# Each testbed has its own namespaces, so several run side by side.
set(part real)
set(part_covers tests/real/lib.sh)
caucus_test_long(quorum.corosync 300 ALONE NEEDS corosync RUN quorum/run.sh --sequences 200
    COVERS core/quorum/ tests/quorum/)
caucus_test_long(cli.like_corosync_long 400 RUN cli/like_corosync.py 0..71
    COVERS ${node}/base/corosync_conf real-backend/protocol/corosync_keys tests/cli/boot_probe.py)
caucus_test_long(cli.like_mount_long 60 RUN cli/like_mount.py 0..179 COVERS ${node}/base/fstab tests/cli/boot_probe.py)
caucus_test_long(real.access 130 RUN real/access.sh COVERS ${coordinator}/transport/ real-backend/dist/sudoers)
caucus_test_long(real.archive 1200 ALONE NEEDS archive RUN real/archive.sh
    COVERS ${build} real-backend/dist/archive.sh real-backend/dist/static)
caucus_test_long(real.blind 2600 ALONE RUN real/blind.py COVERS ${recovery})
caucus_test_long(real.blind_fresh 650 GATE ALONE FRESH 8 RUN real/blind.py %FIRST 8
    COVERS ${capture} sim/world/ sim/study/verify/)
caucus_test_long(real.check 350 GATE RUN real/check.sh COVERS ${run}/check/ ${node}/check/)
caucus_test_long(real.commands 80 RUN real/commands.sh COVERS ${lock})
caucus_test_long(real.conformance 250 RUN real/conformance.sh
    COVERS real-backend/protocol/ ${coordinator}/ ${node}/ tests/conformance/)
set(postgres ${databases} ${node}/replication/postgres ${node}/replication/senders ${coordinator}/services/synchronous
    tests/real/postgres tests/real/databases/postgres.sh)
caucus_test_long(real.databases_postgres 900 ALONE RUN real/databases.sh postgres
    COVERS ${postgres} ${run}/downtime/ real-backend/capture/measured_services tests/real/databases/switchover.sh)
caucus_test_long(real.databases_postgres-sync 450 GATE RUN real/databases.sh postgres-sync
    COVERS ${postgres} core/services/copies ${node}/cluster/ban)
caucus_test_long(real.databases_redis 450 RUN real/databases.sh redis
    COVERS ${databases} ${node}/replication/redis tests/real/databases/redis.sh)
caucus_test_long(real.databases_etcd 450 RUN real/databases.sh etcd
    COVERS ${databases} ${node}/replication/etcd tests/real/databases/etcd.sh)
foreach(row IN ITEMS mysql mariadb galera)
    caucus_test_long(real.databases_${row} 450 RUN real/databases.sh ${row}
        COVERS ${databases} ${node}/replication/mysql tests/real/databases/mariadb.sh)
endforeach()
caucus_test_long(real.databases_rabbitmq 600 ALONE RUN real/databases.sh rabbitmq
    COVERS ${databases} ${node}/replication/rabbitmq tests/real/databases/rabbitmq.sh)
set(copies ${databases} core/services/succession ${node}/copies/lift core/services/copies core/services/agents ${coordinator}/services/copies ${coordinator}/bans
    ${coordinator}/ban_request ${coordinator}/drain ${node}/cluster/ban ${node}/cluster/suspend
    tests/real/databases/outdated.sh)
foreach(row IN ITEMS redis mysql mariadb paf)
    caucus_test_long(real.handover_${row} 600 RUN real/handover.sh ${row}
        COVERS ${copies} ${node}/copies/handover ${node}/cluster/pause ${coordinator}/copies/handover)
endforeach()
caucus_test_long(real.primary_crash_mysql 950 GATE RUN real/primary_crash.sh mysql COVERS ${copies})
foreach(row IN ITEMS redis paf)
    caucus_test_long(real.primary_crash_${row} 1100 RUN real/primary_crash.sh ${row} COVERS ${copies})
endforeach()
foreach(row IN ITEMS mariadb galera)
    caucus_test_long(real.primary_crash_${row} 400 RUN real/primary_crash.sh ${row} COVERS ${copies})
endforeach()
foreach(row IN ITEMS mysql-three mariadb-three mariadb-late paf-three)
    caucus_test_long(real.primary_crash_${row} 300 RUN real/primary_crash.sh ${row} COVERS ${copies})
endforeach()
caucus_test_long(real.departures 350 RUN real/departures.sh
    COVERS ${coordinator}/watch/departure core/node/down core/node/watch)
caucus_test_long(real.forecast 1500 ADVISORY ALONE RUN real/forecast.sh
    COVERS real-backend/capture/calibrate real-backend/capture/fit real-backend/capture/measured sim/study/durations
           ${run}/forecast)
caucus_test_long(real.from_windows 150 RUN real/from_windows.sh
    COVERS ${run}/request/ ${node}/hotfix/ core/cli/flags core/cli/options
           core/util/powershell tests/cli/cau_examples.sh)
caucus_test_long(real.gaps 650 ADVISORY ALONE RUN real/gaps.sh
    COVERS ${run}/drive ${coordinator}/backend ${node}/pace tests/real/gaps.c tests/real/ansible/)
caucus_test_long(real.kill 350 GATE RUN real/kill.sh
    COVERS ${lock} ${takeover} core/driver/journal core/driver/replay ${node}/jobs)
caucus_test_long(real.left 120 GATE RUN real/left.sh COVERS ${takeover} ${coordinator}/marks/migrate core/stored_flags.def)
caucus_test_long(real.life_cycle_apt 600 RUN real/life_cycle.sh bookworm apt
    COVERS ${incidents} ${marks} ${node}/apt/ ${coordinator}/pins ${node}/cluster/trial_move ${shop} tests/real/calls.sh)
caucus_test_long(real.life_cycle_dnf 800 GATE RUN real/life_cycle.sh trixie dnf COVERS ${dnf} ${node}/uses)
caucus_test_long(real.life_cycle_zypper 800 RUN real/life_cycle.sh trixie zypper COVERS ${zypper})
caucus_test_long(real.margin 200 RUN real/margin.sh COVERS core/quorum/guard ${run}/votes tests/real/margin.json)
caucus_test_long(real.migrations 200 RUN real/migrations.sh
    COVERS core/node/migration ${coordinator}/services/guard_migration tests/real/migrations/)
caucus_test_long(real.moves 500 RUN real/moves.sh COVERS ${capture} sim/world/placement tests/real/moves/)
caucus_test_long(real.packages 2400 ALONE RUN real/packages.sh
    COVERS ${build} real-backend/dist/deb real-backend/dist/caucus real-backend/dist/install real-backend/dist/manual
           real-backend/dist/completion.bash)
caucus_test_long(real.plan 350 RUN real/plan.sh COVERS ${run}/saved_plan/ ${run}/plan ${run}/history/approved)
caucus_test_long(real.questions 140 RUN real/questions.sh
    COVERS sim/cmd/question sim/cmd/policy/ real-backend/capture/capture)
caucus_test_long(real.month_apt 400 GATE RUN real/month.sh apt COVERS ${incidents} ${marks} ${node}/apt/ ${shop})
foreach(manager IN ITEMS apt dnf)
    caucus_test_long(real.failing_script_${manager} 500 RUN real/month.sh ${manager} script
        COVERS core/base/updates ${node}/uses ${node}/suspects ${node}/apt/work ${node}/rpm/install ${shop})
endforeach()
caucus_test_long(real.races 350 GATE RUN real/races.sh COVERS ${lock} tests/real/race.sh)
caucus_test_long(real.receivers 60 RUN real/receivers.sh
    COVERS ${run}/notice/ ${coordinator}/gate ${coordinator}/alert_query real-backend/dist/alerts.yml)
caucus_test_long(real.rings 400 ALONE RUN real/rings.sh COVERS real-backend/dist/ansible/ ${run}/history/approved)
caucus_test_long(real.boot_files 300 RUN real/boot_files.sh COVERS ${node}/base/corosync_conf core/node/down)
caucus_test_long(real.remote 150 RUN real/remote.sh COVERS core/manual/DISTRIBUTIONS.md ${node}/look)
caucus_test_long(real.remove 200 RUN real/remove.sh
    COVERS ${run}/removal/ ${node}/remove ${node}/cluster/entries)
caucus_test_long(real.role 700 RUN real/role.sh COVERS ${run}/role/ ${node}/cluster/role)
caucus_test_long(real.services 200 RUN real/services.sh
    COVERS core/services/hosts ${coordinator}/services/guard tests/real/services/)
caucus_test_long(real.six_nights 900 RUN real/six_nights.sh
    COVERS core/run/auto_rollback ${run}/marks/auto_rollback scenarios/six-nights.json)
set(patroni_testbed tests/real/patroni/lib.sh tests/real/patroni/client.py real-backend/testbed/texts/node-patroni)
set(patroni_backend ${node}/patroni/ ${node}/replication/patroni ${node}/cluster/document ${coordinator}/patroni
    tests/real/patroni/runs_lib.sh)
caucus_test_long(real.patroni_systemd 400 NEEDS patroni RUN real/patroni/systemd.sh
    COVERS ${patroni_testbed} ${patroni_backend} tests/real/patroni/units.sh tests/real/unpack.sh)
caucus_test_long(real.patroni_commands 450 NEEDS patroni RUN real/patroni/commands.sh COVERS ${patroni_backend})
caucus_test_long(real.patroni_conformance 300 NEEDS patroni RUN real/patroni/conformance.sh
    COVERS ${patroni_backend} tests/conformance/)
function(caucus_test_patroni name case) # the further arguments are for the testbed
    caucus_test_long(real.patroni_${name} 300 NEEDS patroni RUN real/patroni/runs.sh ${case} ${ARGN} COVERS ${patroni_backend})
endfunction()
foreach(suite IN ITEMS bookworm trixie)
    foreach(case IN ITEMS healthy bad_update etcd_down takeover)
        caucus_test_patroni(${case}_${suite} ${case} --suite ${suite} --nodes 3)
    endforeach()
    foreach(case IN ITEMS replica_out catch_up)
        caucus_test_patroni(${case}_${suite} ${case} --suite ${suite} --nodes 2 --etcd-hosts 3)
    endforeach()
endforeach()
foreach(mode IN ITEMS on strict)
    caucus_test_patroni(healthy_synchronous_${mode} healthy --synchronous ${mode} --nodes 3)
endforeach()
caucus_test_patroni(crash_synchronous_on predicted_crash --synchronous on --nodes 3)
caucus_test_patroni(crash_synchronous_strict crash --synchronous strict --nodes 3)
caucus_test_patroni(lifted lifted --nodes 2 --etcd-hosts 3)
caucus_test_patroni(burst burst --nodes 3)
caucus_test_patroni(options options --nodes 3)
caucus_test_patroni(hand_written hand_written --nodes 3)
caucus_test_patroni(healthy_etcd_hosts healthy --nodes 2 --etcd-hosts 3)
foreach(suite IN ITEMS bookworm trixie)
    caucus_test_long(real.patroni_testbed_${suite} 300 NEEDS patroni RUN real/patroni/testbed.sh ${suite}
        COVERS ${patroni_testbed} tests/real/patroni/units.sh real-backend/testbed/texts/node-units)
endforeach()
caucus_test_long(real.systemd 80 NEEDS systemd RUN real/systemd.sh COVERS ${node}/base/shutdown ${node}/service)
caucus_test_long(real.stack 350 GATE RUN real/stack.sh COVERS ${node}/stack core/guard/feature_set)
caucus_test_long(real.stale 350 GATE RUN real/stale.sh COVERS ${lock} ${node}/act ${node}/session)
caucus_test_long(real.sudo_password 200 RUN real/sudo_password.sh
    COVERS ${coordinator}/transport/session core/driver/password)
caucus_test_long(real.tools 500 RUN real/tools.sh
    COVERS ${node}/cluster/suspend ${node}/cluster/attributes ${coordinator}/pins ${coordinator}/bans
           tests/real/tools.json)
caucus_test_long(real.twelve 3200 RUN real/twelve.sh
    COVERS scenarios/testbed/ real-backend/testbed/play/ analysis/decisions)
caucus_test_long(real.twelve_sample 1100 GATE RUN real/twelve.sh 02 03 07 18 22 23 25 29 32 33 34 35
    COVERS ${decisions} sim/world/ ${coordinator}/ ${node}/cluster/ ${node}/look ${run}/)
caucus_test_long(real.undo 900 ALONE RUN real/undo.sh COVERS ${node}/apt/undo ${node}/apt/rebuild ${node}/packages/undo)
caucus_test_long(real.untidy 300 GATE RUN real/untidy.sh
    COVERS core/services/failures ${coordinator}/services/services_status ${node}/apt/dpkg_state
           real-backend/testbed/texts/node-untidy)
caucus_test_long(real.upgrade 900 ALONE NEEDS upgrade RUN real/upgrade.sh COVERS ${node}/release/ core/guard/feature_set)
caucus_test_long(real.verify 350 RUN real/verify.sh COVERS sim/study/verify/ tests/real/verify.json)
caucus_test_long(real.windows 400 RUN real/windows.sh
    COVERS core/guard/window core/run/rest core/node/gate ${run}/rest ${coordinator}/gate)
caucus_test_long(real.ordinary_long 400 RUN real/test_ordinary.sh
    COVERS ${coordinator}/snapshot ${node}/cluster/look_cluster ${node}/service real-backend/testbed/image/suite
           tests/real/ordinary.json)
caucus_test_long(testbed.check 60 ALONE RUN testbed/check COVERS real-backend/testbed/ tests/testbed/lib.sh)
caucus_test_long(testbed.leftovers 300 ALONE RUN testbed/leftovers 3 COVERS real-backend/testbed/ tests/testbed/lib.sh)
caucus_test_long(testbed.orders 300 ALONE RUN testbed/orders COVERS real-backend/testbed/ tests/testbed/lib.sh)

set(part vm)
set(part_covers tests/vm/lib.sh tests/vm/image.sh tests/vm/first_start.sh tests/vm/fence_vm.sh tests/vm/offer.sh
    tests/vm/power.pl tests/vm/down.sh)
caucus_test_long(vm.machines 2850 GATE ALONE NEEDS vm RUN vm/machines.sh ordinary+soft+storage
    COVERS ${node}/restart ${node}/drbd ${node}/storage core/node/storage_wait)
caucus_test_long(vm.machines_faults 3600 ALONE NEEDS vm RUN vm/machines.sh busy+frozen kernel good
    COVERS ${restart} core/node/trial)
caucus_test_long(vm.previous_boot 600 ALONE NEEDS vm RUN vm/previous_boot.sh
    COVERS ${node}/base/boot. ${coordinator}/watch/departure)
caucus_test_long(vm.sbd 2200 ALONE NEEDS vm RUN vm/sbd.sh
    COVERS ${node}/sbd ${node}/stack ${node}/restart tests/vm/sbd_node.sh)
caucus_test_long(vm.units 650 ALONE NEEDS vm RUN vm/units.sh COVERS ${node}/units ${coordinator}/watch/failed_units)
caucus_test_long(vm.watchdog 1200 ALONE NEEDS vm RUN vm/watchdog.sh
    COVERS ${node}/sbd sim/world/fencing real-backend/capture/config/fencing tests/vm/sbd_node.sh)

set(part fuzz)
set(part_covers "")
caucus_test_long(fuzz.search 1000 NEEDS fuzz RUN fuzz/run.sh 60
    COVERS scenarios/format/ core/util/ core/cli/calendar core/driver/journal real-backend/protocol/
           real-backend/capture/input/ real-backend/protocol/corosync_keys ${coordinator}/transport/cluster
           ${coordinator}/snapshot ${coordinator}/reply ${node}/apt/parse ${node}/rpm/list tests/fuzz/)

# Benchmarks measure the build `bench`, some beside the last release. The first one also makes these builds, for which
# bench.against has 300 s.
set(part bench)
set(last_release 84fdd865) # 0.7.0
set(new "${CMAKE_SOURCE_DIR}/build-bench")
set(old "${CMAKE_SOURCE_DIR}/build-old/${last_release}/build-bench")
set(measure ADVISORY ALONE NEEDS bench RUN bench/with_builds.sh)
set(compare ${measure} --old ${last_release})
caucus_test_long(bench.against 500 GATE ${compare} tests/bench/against.sh "${old}/bin/caucus" "${new}/bin/caucus"
    COVERS sim/engine/ sim/run/ sim/study/campaign/ sim/study/pool tests/bench/against.sh)
caucus_test_long(bench.baselines 300 NEEDS simpy ${measure} tests/bench/run.sh heap simgrid cores memory
    COVERS sim/engine/ sim/study/pool tests/bench/des.c tests/bench/rr.c tests/bench/simpy_rr.py tests/bench/run.sh)
caucus_test_long(bench.capture 90 ${measure} tests/bench/capture.sh "${new}/bin/caucus"
    COVERS real-backend/capture/placement real-backend/capture/scheduler tests/bench/guests.py tests/bench/capture.sh)
caucus_test_long(bench.growth 100 GATE ${measure} tests/bench/run.sh growth
    COVERS ${decisions} sim/world/ tests/bench/bench.c tests/bench/run.sh)
caucus_test_long(bench.commands 300 ${measure} tests/bench/growth.sh "${new}/bin/caucus" COVERS tests/bench/growth.sh)
caucus_test_long(bench.limits 120 ${measure} tests/bench/limits.sh "${new}/bin/caucus"
    COVERS real-backend/capture/config/limits scenarios/format/check core/manual/LIMITS.md tests/bench/limits.sh)
caucus_test_long(bench.overhead 500 ${compare} tests/real/overhead.sh "${old}/bin" "${new}/bin"
    COVERS ${run}/drive ${coordinator}/backend ${node}/pace ${node}/look tests/real/overhead.sh)
caucus_test_long(bench.plan 90 GATE ${measure} tests/bench/plan.sh "${new}/bin/caucus"
    COVERS sim/cmd/plan/ tests/bench/plan.sh)
caucus_test_long(bench.policy_check 100 ${measure} tests/bench/policy_check.sh "${new}/bin/caucus"
    COVERS sim/cmd/policy/ tests/bench/policy_check.sh)
caucus_test_long(bench.rare 400 ${measure} tests/rare/reference.sh
    COVERS sim/study/rare sim/study/split scenarios/rare/ tests/rare/reference.sh)
caucus_test_long(bench.search_sixteen 300 ${measure} tests/bench/search.sh "${new}/bin/caucus" sixteen
    COVERS sim/study/verify/reuse sim/checker/digest sim/run/digest sim/world/digest tests/bench/search.sh)
caucus_test_long(bench.search_wait 20 ${measure} tests/bench/search.sh "${new}/bin/caucus" wait
    COVERS sim/study/verify/moments sim/cmd/plan/search tests/bench/search.sh)
caucus_test_long(bench.sizes 200 ${compare} tests/bench/sizes.sh "${old}/bin/caucus" "${new}/bin/caucus"
    COVERS real-backend/cib/ sim/world/updates sim/world/roles tests/bench/sizes.sh)
caucus_test_long(bench.status 80 ${measure} tests/bench/status.sh "${new}/bin/caucus"
    COVERS ${run}/fleet/ ${run}/status tests/bench/status.sh)
caucus_test_long(bench.audit 200 ${measure} tests/bench/audit.sh "${new}/bin/caucus"
    COVERS ${run}/audit/ ${run}/fleet/ ${run}/history/gather tests/bench/audit.sh)
caucus_test_long(bench.studies 400 ${compare} tests/bench/studies.sh "${new}/tests/busy" "${new}/bin/caucus" "${old}/bin/caucus"
    COVERS sim/study/pool sim/study/tune/ sim/cmd/vary/ core/util/jobs tests/bench/busy.c tests/bench/studies.sh)
caucus_test_long(bench.vary 20 ${measure} tests/bench/vary.sh "${new}/bin/caucus" COVERS sim/cmd/vary/ tests/bench/vary.sh)
caucus_test_long(bench.own_policy 40 ${measure} tests/bench/own_policy.sh "${new}/bin/caucus" COVERS sim/program/ tests/bench/own_policy.sh)
caucus_test_long(bench.verify 120 ${measure} tests/bench/verify.sh "${new}/bin/caucus"
    COVERS sim/cmd/verify/ sim/study/verify/ tests/bench/verify.sh)
caucus_test_long(tune.reference 1800 ${measure} tests/tune/reference.sh COVERS sim/study/tune/ tests/tune/reference.sh)

set(part clean)
caucus_test_long(clean.debian12 1000 ALONE RUN cleanroom.sh --suite bookworm
    COVERS ${build} scenarios/quickstart.sh tests/run.sh)
caucus_test_long(clean.debian13 1000 ALONE RUN cleanroom.sh --suite trixie
    COVERS ${build} scenarios/quickstart.sh tests/run.sh)
