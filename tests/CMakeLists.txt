# The tests. A folder's name is the label of its tests; in it
#
#   test_*.c             is a test program, linked with everything there is
#   other *.c            is shared by the folder's programs, or, with a main, a tool of the folder's
#                        scripts: built as $CAUCUS_BUILD/tests/NAME, not run
#   test_*.sh            is a test script
#
# Unit tests lie in subfolders that mirror the sources, and tests on paper clusters in cli/paper. The subfolder is no
# part of a test's name: `unit/core/quorum/test_quorum.c` is called unit.quorum. Tests run in the top folder of the sources, with
#
#   CAUCUS               the program, absolute
#   CAUCUS_BUILD         the build directory
#   CAUCUS_WITH_SIMGRID  1 or 0
#   CAUCUS_LONG          1 in the long form of a test (long.cmake)
#   NM                   the build's nm
#
# Any other script needs a line in long.cmake, or in tidy/scripts.txt if it is run by hand.
#
# Exit code 77 means "cannot run here". A program that needs SimGrid is left out of a build without it.

set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/tests")
# Under a sanitizer a run's memory for actions, megabytes that it hardly touches, is marked byte by byte; where
# the marks are mapped anew for each run, and little is used again, that takes longer than the runs.
set(asan_options "clear_shadow_mmap_threshold=1000000000:quarantine_size_mb=16")
# COLUMNS: tests match whole sentences, except cli.answers, which checks the wrapping.
set(test_environment "CAUCUS=$<TARGET_FILE:caucus>" "CAUCUS_BUILD=${CMAKE_BINARY_DIR}"
    "CAUCUS_WITH_SIMGRID=$<BOOL:${have_simgrid}>" "NM=${CMAKE_NM}"
    "COLUMNS=2000" "UBSAN_OPTIONS=print_stacktrace=1" "ASAN_OPTIONS=${asan_options}")

# Most tests take longer to optimize than to run. These labels and tests compute in their own code.
set(optimized model swarm quorum bench unit.core_tally)

# gold links the many test programs faster than the default linker.
include(CheckLinkerFlag)
check_linker_flag(C -fuse-ld=gold have_gold)

# The sources that use the SimGrid engine.
set(simgrid_sources "")
file(GLOB_RECURSE sources *.c)
foreach(file IN LISTS sources)
    file(STRINGS "${file}" has_simgrid REGEX "sim_simgrid_(new|run)|<simgrid/")
    if(has_simgrid)
        list(APPEND simgrid_sources "${file}")
    endif()
endforeach()

# Properties that every test has.
function(caucus_test_properties name label)
    set_tests_properties(${name} PROPERTIES LABELS "${label}" SKIP_RETURN_CODE 77
                         WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}")
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT ${test_environment})
endfunction()

# A program called `name` of a label, of `source` and the files it shares with others (compiled once a
# label, linked whole): a target, or a sentence why not.
function(caucus_program name label source)
    foreach(file IN LISTS source ARGN)
        if(NOT have_simgrid AND file IN_LIST simgrid_sources)
            file(STRINGS "${file}" has_condition REGEX "^#if.*CAUCUS_WITH_SIMGRID")
            if(NOT has_condition)
                caucus_left_out("${name} of the tests" "it needs the SimGrid engine")
                return()
            endif()
        endif()
    endforeach()
    set(targets ${name})
    add_executable(${name} "${source}")
    if(have_gold AND NOT CAUCUS_SANITIZE AND NOT label STREQUAL "bench")
        target_link_options(${name} PRIVATE -fuse-ld=gold)
    endif()
    if(ARGN)
        set(shared tests_${label}_shared)
        if(NOT TARGET ${shared})
            add_library(${shared} OBJECT ${ARGN})
            list(APPEND targets ${shared})
        endif()
        target_sources(${name} PRIVATE $<TARGET_OBJECTS:${shared}>)
    endif()
    foreach(target IN LISTS targets)
        target_include_directories(${target} PRIVATE "${CMAKE_SOURCE_DIR}")
        target_compile_options(${target} PRIVATE -fexceptions)
        if(NOT label IN_LIST optimized AND NOT target IN_LIST optimized)
            target_compile_options(${target} PRIVATE -O0 -Wp,-U_FORTIFY_SOURCE)
        endif()
        target_link_libraries(${target} PRIVATE caucus_lib PkgConfig::LIBXML ${MATH_LIBRARY})
    endforeach()
    add_dependencies(tests_${label} ${name})
endfunction()

# One test program, LABEL.NAME.
function(caucus_test_program label source)
    get_filename_component(stem "${source}" NAME_WE)
    string(REGEX REPLACE "^test_" "" stem "${stem}")
    set(name "${label}.${stem}")
    caucus_program(${name} ${label} "${source}" ${ARGN})
    if(NOT TARGET ${name})
        return()
    endif()
    add_test(NAME ${name} COMMAND ${name})
    caucus_test_properties(${name} ${label})
    # A killed actor leaks what its stack held: SimGrid's own way, so no leak check there.
    foreach(file IN LISTS source ARGN)
        if(file IN_LIST simgrid_sources)
            set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT "ASAN_OPTIONS=${asan_options}:detect_leaks=0")
        endif()
    endforeach()
endfunction()

# One test script, LABEL.NAME.
function(caucus_test_script label source)
    get_filename_component(stem "${source}" NAME_WE)
    string(REGEX REPLACE "^test_" "" stem "${stem}")
    set(name "${label}.${stem}")
    add_test(NAME ${name} COMMAND "${source}")
    caucus_test_properties(${name} ${label})
endfunction()

# What tests share.
file(GLOB shared CONFIGURE_DEPENDS lib/*.c)
add_library(caucus_lib STATIC ${shared})
target_link_libraries(caucus_lib PUBLIC caucus_all PkgConfig::CUNIT)
if(have_simgrid)
    file(CREATE_LINK ../bin/caucus-simgrid.so "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/caucus-simgrid.so" SYMBOLIC)
endif()

# The loop below removes the files that it registers from this list.
file(GLOB_RECURSE unregistered CONFIGURE_DEPENDS test_*.c test_*.sh)
list(FILTER unregistered EXCLUDE REGEX "/tests/tidy/bad/")

foreach(label IN ITEMS unit model conformance golden schema swarm year quorum engine plugin real released cli verify manual bench
                       report runner tune)
    add_custom_target(tests_${label})
    file(GLOB_RECURSE tests CONFIGURE_DEPENDS ${label}/test_*.c)
    file(GLOB_RECURSE others CONFIGURE_DEPENDS ${label}/*.c)
    list(FILTER others EXCLUDE REGEX "/test_[^/]*$")
    set(tools "")
    set(helpers "")
    foreach(source IN LISTS others)
        file(STRINGS "${source}" main REGEX "^int main\\(")
        if(main)
            list(APPEND tools "${source}")
        else()
            list(APPEND helpers "${source}")
        endif()
    endforeach()
    foreach(source IN LISTS tests)
        caucus_test_program(${label} "${source}" ${helpers})
    endforeach()
    foreach(source IN LISTS tools)
        get_filename_component(name "${source}" NAME_WE)
        message(STATUS "Built, but not run by itself: tests/${label}/${name}.c")
        caucus_program(${name} ${label} "${source}" ${helpers})
        if(label STREQUAL bench AND TARGET ${name})
            target_link_options(${name} PRIVATE ${whole_program}) # as caucus-sim is
        endif()
    endforeach()
    file(GLOB scripts CONFIGURE_DEPENDS ${label}/test_*.sh ${label}/paper/test_*.sh)
    foreach(script IN LISTS scripts)
        caucus_test_script(${label} "${script}")
    endforeach()
    list(REMOVE_ITEM unregistered "" ${tests} ${scripts})
endforeach()
if(unregistered)
    list(JOIN unregistered "\n " files)
    message(FATAL_ERROR "These tests are in folders that tests/CMakeLists.txt does not search:\n ${files}")
endif()

if(TARGET rr)
    target_link_libraries(rr PRIVATE PkgConfig::SIMGRID)
    target_link_libraries(plain_download PRIVATE PkgConfig::SIMGRID)
endif()
add_dependencies(tests_bench caucus caucus-sim caucus-report caucus-run caucus-node caucus-testbed)

# Each option by a test of its own: tests/options/cases.json.
file(READ options/cases.json cases)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS options/cases.json)
string(JSON count LENGTH "${cases}" cases)
math(EXPR last "${count} - 1")
set(options --every)
foreach(i RANGE ${last})
    string(JSON option MEMBER "${cases}" cases ${i})
    list(APPEND options ${option})
endforeach()
foreach(option IN LISTS options)
    string(REGEX REPLACE "^--" "" name "${option}")
    add_test(NAME option.${name} COMMAND sh "${CMAKE_CURRENT_SOURCE_DIR}/options/show.sh" ${option})
    caucus_test_properties(option.${name} options)
endforeach()

# What tests/run.sh --sanitizers runs (CMakePresets.json, test preset debug).
add_custom_target(tests_sanitized)
add_dependencies(tests_sanitized tests_unit tests_model tests_conformance tests_engine caucus)

include(fuzz/targets.cmake)
include(long.cmake)

# Tests that take more than about 20 seconds, each with its expected seconds. .ci/run runs them,
# the longest first so that none keeps a lone processor busy at the end.
foreach(entry IN ITEMS
        cli.advice=50 cli.archetypes_short=10 cli.audit=40 cli.auto_rollback=40 cli.bans=120 cli.boot_files=50
        cli.boot_between_windows=20 cli.continue=120 cli.interruptions_short=30 cli.separate_run=80 cli.try_after_fix=60
        cli.capabilities_wait=10 cli.capture_cluster=20 cli.capture_questions=20 cli.check_drains=10
        cli.check_preflight=10 cli.dependencies_short=10 cli.dependent_services=20 cli.downtime_real=20
        cli.from_windows=20 cli.guard_faults=20 cli.guard_pair=10 cli.guard_refusals=20 cli.guard_rest=10
        cli.guard_stops=30 cli.guard_waits=20 cli.large_cib=10 cli.left_out=20 cli.like_corosync=40 cli.new_kernel=10
        cli.ordinary_plans_short=20 cli.outside_changes=30 cli.own_policy=20 cli.plan_after_mark=150 cli.plan_drift_short=20
        cli.plan_run=100 cli.postgresql=30
        cli.question=25 cli.reach_verdicts_short=10 cli.remove=30 cli.remove_refusals=20 cli.replication=20
        cli.replication_local=10 cli.restored_cib=30 cli.resume_startup=20 cli.role_schedule=30
        cli.rollback_lost_record=10 cli.rollback_partial=20 cli.selection=20 cli.shared_cib=20 cli.side_effects=30 cli.stop_waiting=10
        cli.example_runs=20
        cli.wrong_inputs=10 golden.engines=20 golden.seeds=20 manual.real_output=20 plugin.apt=60 plugin.audit_apt=20
        plugin.audit_dnf=90 plugin.cases_apt=10 plugin.default_layouts=20 plugin.edits=50 plugin.effect_apt=20
        plugin.full_boot=20 plugin.like_apt_autoremove=20 plugin.like_apt_upgrade=30 plugin.old_kernels=30
        plugin.undo_apt=40 plugin.withholding_apt=10 real.cluster=350 real.crowded_short=20 real.ordinary=100
        real.verdicts=10 released.interrupted_run=30 released.resting_role=60 released.waiting_run=10
        report.pages_short=20 schema.schema=90 verify.audit_short=10)
    string(REPLACE "=" ";" entry ${entry})
    list(POP_FRONT entry test seconds)
    set_property(TEST ${test} APPEND PROPERTY LABELS minutes)
    set_tests_properties(${test} PROPERTIES TIMEOUT 1800 COST ${seconds})
endforeach()
set_property(TEST report.pages_short APPEND PROPERTY LABELS needs:browser)
set_property(TEST bench.smoke APPEND PROPERTY LABELS needs:simpy)
# The longest of the other tests start first too; a fresh build directory has no times to go by.
set_tests_properties(released.answers golden.replay manual.examples cli.forecast_services cli.notices golden.scenarios
                     unit.tune cli.outputs cli.role cli.forecast_vary cli.capture cli.serve verify.command bench.smoke
                     cli.bans cli.rollback_nodes cli.study_screens swarm.swarm PROPERTIES COST 20)
# A real cluster runs alone, because a node that answers late is fenced.
set_tests_properties(real.cluster real.ordinary PROPERTIES RUN_SERIAL ON)

# Tests that read the sources, each with a bad sample that it must refuse.
set(tidy "${CMAKE_CURRENT_SOURCE_DIR}/tidy/check.sh")
foreach(what IN ITEMS arrows headers switches lengths folders format words calls reasons digests inputs functions spec)
    add_test(NAME tidy.${what} COMMAND sh "${tidy}" ${what} "${CMAKE_SOURCE_DIR}")
    add_test(NAME tidy.${what}.bad COMMAND sh "${CMAKE_CURRENT_SOURCE_DIR}/tidy/bad.sh" ${what})
    caucus_test_properties(tidy.${what} tidy)
    caucus_test_properties(tidy.${what}.bad tidy)
endforeach()
set_tests_properties(tidy.format PROPERTIES COST 20)
if(NOT CAUCUS_SANITIZE)
    add_library(tidy_bad_symbols STATIC tidy/bad/symbols/core/bad.c)
    add_library(tidy_bad_circles STATIC tidy/bad/circles/even.c tidy/bad/circles/odd.c)
    foreach(what IN ITEMS symbols circles)
        add_test(NAME tidy.${what} COMMAND sh "${tidy}" ${what} "$<TARGET_FILE:caucus_core>")
        add_test(NAME tidy.${what}.bad
                 COMMAND sh "${CMAKE_CURRENT_SOURCE_DIR}/tidy/bad.sh" ${what} "$<TARGET_FILE:tidy_bad_${what}>")
    endforeach()
    foreach(name IN ITEMS tidy.symbols tidy.symbols.bad tidy.circles tidy.circles.bad)
        caucus_test_properties(${name} tidy)
    endforeach()
endif()

# The programs as they are handed out; a debug build copies unchecked, a sanitizer has checks of its own.
if(NOT CAUCUS_SANITIZE AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    set(programs "")
    foreach(program IN ITEMS caucus caucus-sim caucus-report caucus-run caucus-testbed caucus-node)
        list(APPEND programs "$<TARGET_FILE:${program}>")
    endforeach()
    if(have_simgrid)
        list(APPEND programs "$<TARGET_FILE:caucus-simgrid>")
    endif()
    add_test(NAME tidy.hardened COMMAND sh "${CMAKE_CURRENT_SOURCE_DIR}/tidy/hardened.sh" ${programs})
    caucus_test_properties(tidy.hardened tidy)

    # Only these builds register every script, so only they can tell which scripts nothing runs.
    add_test(NAME tidy.scripts COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/tidy/scripts.py"
                                       "${CMAKE_CURRENT_BINARY_DIR}/CTestTestfile.cmake")
    add_test(NAME tidy.scripts.bad COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/tidy/scripts_bad.sh")
    caucus_test_properties(tidy.scripts tidy)
    caucus_test_properties(tidy.scripts.bad tidy)
endif()

# What tests/run.sh runs: the quick tests of these folders, and one test for each main command. Together they should take
# at most twice the CPU time of building the programs.
get_property(tests DIRECTORY PROPERTY TESTS)
foreach(test IN LISTS tests)
    get_property(labels TEST ${test} PROPERTY LABELS)
    if(labels MATCHES "^(unit|conformance|engine|options|golden|tidy)$")
        set_property(TEST ${test} APPEND PROPERTY LABELS basic)
    endif()
endforeach()
set_property(TEST cli.calibrate cli.campaign_sweep cli.capture cli.check_fencing cli.compare cli.examples cli.forecast
                  cli.help cli.history cli.outputs cli.plan cli.policy cli.policy_check cli.report_page cli.role
                  cli.rollback_nodes cli.run cli.run_local cli.run_lock cli.scenario_start cli.serve cli.study_screens
                  manual.generated verify.command APPEND PROPERTY LABELS basic)
