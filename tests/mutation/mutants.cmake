# Included after project() by run.py: builds libcaucus_core.a from the instrumented sources.
function(caucus_use_mutants)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${CMAKE_BINARY_DIR}/mutants/*.c")
    set(switch "${CMAKE_SOURCE_DIR}/tests/mutation/switch.c")
    set_property(TARGET caucus_core PROPERTY SOURCES ${sources} "${switch}")
    set_property(SOURCE "${switch}" PROPERTY COMPILE_DEFINITIONS "MUTANT_COUNT=${CAUCUS_MUTANT_COUNT}" _DEFAULT_SOURCE)
    # A mutant that overflows or indexes past an array traps. This needs no run-time library.
    target_compile_options(caucus_core PRIVATE -O1 -w -fsanitize=signed-integer-overflow,shift,bounds
        $<$<C_COMPILER_ID:GNU>:-fsanitize=bounds-strict> -fsanitize-undefined-trap-on-error)
endfunction()
cmake_language(DEFER CALL caucus_use_mutants)
