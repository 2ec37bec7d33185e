# caucus-node.MACHINE for each architecture in CAUCUS_HELPERS: this project once more, by a cross compiler.

set(triplet_ppc64le powerpc64le-linux-gnu) # all others: MACHINE-linux-gnu

foreach(machine IN LISTS CAUCUS_HELPERS)
    if(NOT DEFINED triplet_${machine})
        set(triplet_${machine} ${machine}-linux-gnu)
    endif()
    find_program(CAUCUS_CC_${machine} ${triplet_${machine}}-gcc DOC "The C compiler for ${machine}")
    if(NOT CAUCUS_CC_${machine})
        message(FATAL_ERROR "The helper for ${machine} needs ${triplet_${machine}}-gcc; install it, or name "
                            "another compiler with -DCAUCUS_CC_${machine}=PATH.")
    endif()
    set(helper "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/caucus-node.${machine}")
    include(ExternalProject)
    # Stripped by its own linker: this machine's `strip` cannot read it.
    ExternalProject_Add(helper_${machine} SOURCE_DIR "${CMAKE_SOURCE_DIR}" PREFIX helpers BUILD_ALWAYS ON
                        CMAKE_ARGS -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=${machine}
                                   "-DCMAKE_C_COMPILER=${CAUCUS_CC_${machine}}" -DCMAKE_C_FLAGS=
                                   -DCMAKE_EXE_LINKER_FLAGS=-s -DCMAKE_BUILD_TYPE=${CMAKE_BUILD_TYPE}
                                   -DCAUCUS_WERROR=${CAUCUS_WERROR} -DCAUCUS_TESTS=OFF --log-level=WARNING
                        BUILD_COMMAND "${CMAKE_COMMAND}" --build . --target caucus-node
                        INSTALL_COMMAND "${CMAKE_COMMAND}" -E copy_if_different bin/caucus-node "${helper}")
    install(PROGRAMS "${helper}" DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/caucus)
endforeach()
