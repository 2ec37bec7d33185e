# cmake -DSOURCE=... -DINTO=... -DFLAGS=... -P profile.cmake: what the simulator does most, into INTO/data, where the
# compiler finds it (option CAUCUS_PROFILE_GUIDED). The program is built once more, in a folder of its own and so that
# it counts, makes a few hundred runs, and is thrown away. Whatever fails on the way: without a profile the build goes
# on as it would without the option, and INTO/log says why.
file(REMOVE_RECURSE "${INTO}")
file(MAKE_DIRECTORY "${INTO}")
set(build "${INTO}/build")
set(caucus "${build}/bin/caucus")
set(rc 0)

# caucus_step(MOST COMMAND...): unless one before has failed; an exit code up to MOST is none.
function(caucus_step most)
    if(rc EQUAL 0)
        execute_process(COMMAND ${ARGN} RESULT_VARIABLE code OUTPUT_VARIABLE said ERROR_VARIABLE said)
        file(APPEND "${INTO}/log" "${said}")
        if(NOT code MATCHES "^[0-9]+$" OR code GREATER most)
            set(rc 1 PARENT_SCOPE)
        endif()
    endif()
endfunction()

caucus_step(0 "${CMAKE_COMMAND}" -S "${SOURCE}" -B "${build}" ${FLAGS} -DCAUCUS_TESTS=OFF
            -DCAUCUS_PROFILE_GUIDED=OFF "-DCAUCUS_COUNT_INTO=${INTO}/data")
caucus_step(0 "${CMAKE_COMMAND}" --build "${build}" --target caucus caucus-sim)
caucus_step(1 "${caucus}" policy validate --on "${SOURCE}/scenarios/sixteen-on-a-bad-night.json" --runs 400)
caucus_step(1 "${caucus}" policy validate --on "${SOURCE}/scenarios/sixteen-on-a-bad-night.json" --runs 400
            --max-parallel-nodes 3)
caucus_step(1 "${caucus}" tune "${SOURCE}/scenarios/a-bad-night.json" --candidates 8 --runs 64 --held-out 100
            --hold max_parallel_nodes --out "${INTO}/tuned")
if(NOT rc EQUAL 0)
    file(REMOVE_RECURSE "${INTO}/data")
    message("The simulator is built without a profile: ${INTO}/log says why.")
endif()
file(REMOVE_RECURSE "${build}" "${INTO}/tuned")
file(TOUCH "${INTO}/done")
