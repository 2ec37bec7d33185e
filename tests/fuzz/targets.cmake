# The fuzz targets. With CAUCUS_FUZZ (preset fuzz) they are libFuzzer programs, which run.sh starts. In any other build
# they have replay.c as their main program, and the test fuzz.NAME passes them each seed once.

add_custom_target(tests_fuzz)
add_dependencies(tests_sanitized tests_fuzz)

# caucus_fuzz_target(NAME PATTERN...): NAME.c, whose seeds are inputs/NAME/* and the project's files of these patterns.
function(caucus_fuzz_target name)
    set(target fuzz.${name})
    list(TRANSFORM ARGN PREPEND "${CMAKE_SOURCE_DIR}/" OUTPUT_VARIABLE patterns)
    file(GLOB seeds CONFIGURE_DEPENDS fuzz/inputs/${name}/* ${patterns})
    add_executable(${target} fuzz/${name}.c fuzz/fuzz.c)
    target_link_libraries(${target} PRIVATE caucus_real)
    foreach(call IN ITEMS fork vfork posix_spawn posix_spawnp execv execve execvp execvpe socket socketpair)
        target_link_options(${target} PRIVATE "LINKER:--wrap=${call},--defsym=__wrap_${call}=fuzz_forbidden_call")
    endforeach()
    if(CAUCUS_FUZZ)
        target_link_options(${target} PRIVATE -fsanitize=fuzzer)
        list(JOIN seeds "," list)
        file(WRITE "${CMAKE_CURRENT_BINARY_DIR}/${target}.seeds" "${list}")
    else()
        target_sources(${target} PRIVATE fuzz/replay.c)
    endif()
    add_test(NAME ${target} COMMAND ${target} ${seeds})
    caucus_test_properties(${target} fuzz)
    add_dependencies(tests_fuzz ${target})
endfunction()

caucus_fuzz_target(scenario scenarios/*.json scenarios/testbed/*.json scenarios/cases/*.json tests/released/*/profile.json tests/released/*/captured.json
                   tests/released/*/run*/scenario.json)
caucus_fuzz_target(scenario_inputs scenarios/inputs/*)
caucus_fuzz_target(calendar)
caucus_fuzz_target(cluster tests/cli/capture/corosync.conf tests/released/*/corosync.conf)
caucus_fuzz_target(journal tests/released/*/*/journal.ndjson tests/released/*/left/run/journal.ndjson)
target_sources(fuzz.journal PRIVATE lib/puppet.c)
caucus_fuzz_target(protocol tests/data/real/idle.json)
caucus_fuzz_target(apt)
caucus_fuzz_target(rpm)
target_link_options(fuzz.rpm PRIVATE "LINKER:--wrap=node_tool_run,--defsym=__wrap_node_tool_run=fuzz_tool_run")
