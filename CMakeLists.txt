# The build: a static library for each part, the programs, the tests.
#
# Sources are found by pattern, so that a new file needs no line here. Which folder may include which is
# kept by the test tidy.arrows (tests/tidy/arrows.txt), not by link lines.
cmake_minimum_required(VERSION 4.4)
project(caucus VERSION 0.8.0 LANGUAGES C
        DESCRIPTION "Cluster-Aware Updating for Linux clusters, simulated first")

# A helper for another architecture may come from the distribution's older cross compiler, so its code must suit GCC 12.
if(CMAKE_C_COMPILER_ID STREQUAL "GNU" AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16 AND NOT CMAKE_CROSSCOMPILING)
    message(FATAL_ERROR "Caucus cannot be built: GCC ${CMAKE_C_COMPILER_VERSION} is too old: 16 or newer is needed. "
                        "Delete ${CMAKE_BINARY_DIR}, and name another compiler in the variable CC.")
endif()

option(CAUCUS_WITH_SIMGRID "Build the SimGrid engine, when SimGrid is there" ON)
option(CAUCUS_TESTS "Build the tests" ON)
option(CAUCUS_WERROR "Treat warnings as errors" OFF)
string(COMPARE EQUAL "${CMAKE_BUILD_TYPE}" Release is_release) # others are built often: the profile doubles the time
option(CAUCUS_PROFILE_GUIDED "Build the simulator by a profile of what it does most (GCC only)" ${is_release})
option(CAUCUS_QUICK_BUILD "Compile with -Og what does not run in each step of a simulation" OFF)
option(CAUCUS_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(CAUCUS_DEB "Build for Debian packages (target package), without the tests" OFF)
option(CAUCUS_STATIC "Link all programs statically, for real-backend/dist/archive.sh" OFF)
if(is_release OR CAUCUS_DEB OR CAUCUS_PROFILE_GUIDED)
    set(lto_by_default ON)
endif()
option(CAUCUS_LTO "Optimize the simulator at link time, which doubles the build time (GCC only)" ${lto_by_default})
set(CAUCUS_HELPERS "" CACHE STRING "Other architectures of nodes, as `uname -m` names them: ppc64le;s390x")

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
    set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "Debug, Release or RelWithDebInfo" FORCE)
endif()
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON) # gnu23; the core says otherwise below
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# On x86, GCC clears and copies small structs with `rep`, which is slow to start: 8 % of a campaign's time.
include(CheckCCompilerFlag)
check_c_compiler_flag(-mstringop-strategy=libcall have_stringop_strategy)
if(have_stringop_strategy)
    add_compile_options(-mstringop-strategy=libcall)
endif()

# -UNDEBUG: a broken contract asserts in every build. -ffp-contract=off: the same bytes on every CPU.
add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wswitch-enum -Wvla
                    -Wstrict-prototypes -UNDEBUG -ffp-contract=off
                    "-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=")
# _GNU_SOURCE for asprintf and its kin, outside the core. A file may say it too, as 1.
add_compile_definitions(_GNU_SOURCE=1 "CAUCUS_VERSION=\"${PROJECT_VERSION}\"")
# Only what is used is loaded.
add_link_options(-Wl,--as-needed)
if(CAUCUS_WERROR)
    add_compile_options(-Werror)
endif()
# What a distribution's packages are built with: these programs run as root on the machines that matter
# most. Fortified calls need optimisation; a sanitizer has checks of its own.
add_compile_options(-fPIE -fno-plt -fstack-protector-strong -fstack-clash-protection)
add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-pie> -Wl,-z,relro,-z,now)
if(NOT CAUCUS_SANITIZE)
    add_compile_options("$<$<NOT:$<CONFIG:Debug>>:-U_FORTIFY_SOURCE;-D_FORTIFY_SOURCE=2>")
endif()
if(CAUCUS_SANITIZE)
    add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all
                        -fno-omit-frame-pointer)
    add_link_options(-fsanitize=address,undefined)
endif()

# --- what this machine has -----------------------------------------------------------------------

function(caucus_left_out what why)
    message(STATUS "Left out: ${what}, because ${why}.")
endfunction()

if(CAUCUS_STATIC)
    include(real-backend/dist/static.cmake)
endif()
include(real-backend/dist/dependencies.cmake)
set(MATH_LIBRARY m)

# Packages and benchmarks optimize the simulator at link time. Its objects also hold machine code, so that
# the other programs link them as usual, and quickly.
if(CAUCUS_LTO)
    include(CheckIPOSupported)
    check_ipo_supported(RESULT have_whole OUTPUT ignored LANGUAGES C)
endif()
if(have_whole AND CMAKE_C_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    set(whole_objects -flto -ffat-lto-objects)
    set(whole_program -flto -flto-partition=one)
    add_link_options(-fno-lto)
endif()

# --- the libraries -------------------------------------------------------------------------------

# caucus_library(NAME FOLDER... [EXCEPT file...] [LINK library...]): libcaucus_NAME.a of the folders' C
# files, main.c apart.
function(caucus_library name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "EXCEPT;LINK")
    list(TRANSFORM arg_UNPARSED_ARGUMENTS REPLACE "(.+)" "${CMAKE_SOURCE_DIR}/\\1/*.c" OUTPUT_VARIABLE patterns)
    file(GLOB sources CONFIGURE_DEPENDS ${patterns})
    list(FILTER sources EXCLUDE REGEX "/main\\.c$")
    foreach(file IN LISTS arg_EXCEPT)
        list(REMOVE_ITEM sources "${CMAKE_SOURCE_DIR}/${file}")
    endforeach()
    add_library(caucus_${name} STATIC ${sources})
    target_include_directories(caucus_${name} PUBLIC "${CMAKE_SOURCE_DIR}")
    target_compile_options(caucus_${name} PRIVATE ${whole_objects})
    target_link_libraries(caucus_${name} PUBLIC ${arg_LINK})
endfunction()

caucus_library(core core core/base core/guard core/node core/run core/quorum core/services)
set_target_properties(caucus_core PROPERTIES C_EXTENSIONS OFF)
target_compile_options(caucus_core PRIVATE -U_GNU_SOURCE)

caucus_library(util core/util LINK PkgConfig::CJSON)
caucus_library(driver core/driver core/driver/report LINK caucus_core caucus_util)
caucus_library(cli core/cli LINK caucus_driver ${MATH_LIBRARY})
caucus_library(scenarios scenarios/format scenarios/format/inputs
               LINK caucus_cli caucus_driver PkgConfig::CJSON PkgConfig::LIBXML)

caucus_library(stats sim/study/stats LINK caucus_cli PkgConfig::GSL ${MATH_LIBRARY})
caucus_library(analysis analysis analysis/output LINK caucus_cli caucus_driver PkgConfig::CJSON ${MATH_LIBRARY})
caucus_library(tradeoff analysis/tradeoff LINK caucus_analysis caucus_stats caucus_cli)
caucus_library(campaign_report analysis/campaign LINK caucus_tradeoff caucus_analysis caucus_stats caucus_cli)
caucus_library(tune_report analysis/tune LINK caucus_analysis caucus_stats caucus_cli)
caucus_library(verify_report analysis/verify LINK caucus_analysis caucus_cli)
if(HTTPD_FOUND)
    caucus_library(serve analysis/serve LINK caucus_analysis caucus_cli PkgConfig::HTTPD)
else()
    caucus_left_out("caucus serve" "${HTTPD_PROBLEM}")
    caucus_library(serve analysis/serve EXCEPT analysis/serve/http.c LINK caucus_analysis caucus_cli)
endif()
target_compile_definitions(caucus_serve PRIVATE CAUCUS_WITH_HTTPD=$<BOOL:${HTTPD_FOUND}>)

if(NOT CAUCUS_WITH_SIMGRID)
    caucus_left_out("the SimGrid engine (--engine heap remains)" "CAUCUS_WITH_SIMGRID is OFF")
elseif(NOT SIMGRID_FOUND)
    caucus_left_out("the SimGrid engine (--engine heap remains)" "${SIMGRID_PROBLEM}")
else()
    set(have_simgrid TRUE)
endif()
caucus_library(rivals sim/rivals LINK caucus_cli caucus_driver)
set(simulated sim/engine sim/world sim/world/services sim/world/recorded sim/checker sim/checker/services
              sim/run sim/program sim/study sim/study/verify
    sim/study/assess sim/study/meter)
set(simgrid_only sim/engine/simgrid_engine.c sim/engine/simgrid_setup.c)
caucus_library(sim ${simulated} EXCEPT ${simgrid_only}
               LINK caucus_rivals caucus_stats caucus_scenarios PkgConfig::GSL ${MATH_LIBRARY} ${CMAKE_DL_LIBS})
caucus_library(tune sim/study/tune LINK caucus_sim)
caucus_library(campaign sim/study/campaign LINK caucus_sim PkgConfig::SQLITE)
caucus_library(commands sim/cmd sim/cmd/* LINK caucus_tune caucus_campaign
               caucus_tradeoff caucus_tune_report caucus_verify_report)

caucus_library(node real-backend/protocol real-backend/node real-backend/node/* LINK caucus_driver)
# Static where possible, so that a coordinator copied to a node runs there without GSL. A package depends on it.
find_library(GSL_ARCHIVE libgsl.a)
set(capture_gsl PkgConfig::GSL)
if(GSL_ARCHIVE AND NOT CAUCUS_DEB)
    set(capture_gsl "${GSL_ARCHIVE}")
endif()
# Likewise libarchive, of which only tar, zip and four compressions are used. Its zip reader needs nettle.
set(capture_archive "")
foreach(name IN ITEMS archive bz2 lzma z zstd nettle)
    find_library(STATIC_LIB_${name} lib${name}.a)
    list(APPEND capture_archive "${STATIC_LIB_${name}}")
endforeach()
if(CAUCUS_DEB OR capture_archive MATCHES "-NOTFOUND")
    set(capture_archive PkgConfig::LIBARCHIVE)
endif()
caucus_library(real real-backend/cib real-backend/coordinator real-backend/coordinator/*
               real-backend/capture real-backend/capture/*
               LINK caucus_node caucus_scenarios PkgConfig::LIBXML PkgConfig::LIBUV ${capture_gsl}
                    ${capture_archive} ${MATH_LIBRARY})
caucus_library(run real-backend/run real-backend/run/* LINK caucus_real)
caucus_library(testbed real-backend/testbed real-backend/testbed/base real-backend/testbed/image
               real-backend/testbed/room real-backend/testbed/play LINK caucus_scenarios PkgConfig::LIBUV)

target_include_directories(caucus_sim SYSTEM PUBLIC "${RANDOM123_INCLUDE_DIR}")
# SimGrid ends an actor by unwinding its stack: clean-ups in C must run on the way.
target_compile_options(caucus_sim PUBLIC -fexceptions)
target_compile_definitions(caucus_sim PUBLIC CAUCUS_WITH_SIMGRID=$<BOOL:${have_simgrid}>)

# The simulator by a profile of itself, worth a tenth of its time. It is made once a build folder, and fits less and
# less as the code changes: without BUILD/profile it is made anew.
set(simulator core util driver cli scenarios stats rivals sim tune campaign commands)
set(by_profile "")
if(DEFINED CAUCUS_COUNT_INTO) # by sim/cmd/profile.cmake
    set(by_profile "-fprofile-generate=${CAUCUS_COUNT_INTO}" "-fprofile-prefix-path=${CMAKE_BINARY_DIR}")
    add_link_options(-fprofile-generate)
    # Processes for runs leave by _exit, which would forget what was counted.
    set_property(SOURCE sim/study/pool.c APPEND PROPERTY COMPILE_DEFINITIONS _exit=exit)
elseif(CAUCUS_PROFILE_GUIDED AND whole_objects AND NOT CAUCUS_SANITIZE AND NOT CMAKE_CROSSCOMPILING)
    set(profile "${CMAKE_BINARY_DIR}/profile")
    set(by_profile "-fprofile-use=${profile}/data" "-fprofile-prefix-path=${CMAKE_BINARY_DIR}"
                   -fprofile-partial-training -fprofile-correction -Wno-missing-profile -Wno-coverage-mismatch)
    string(TOUPPER "CMAKE_C_FLAGS_${CMAKE_BUILD_TYPE}" flags_of_type)
    set(same -G "${CMAKE_GENERATOR}")
    foreach(name IN ITEMS CMAKE_BUILD_TYPE CMAKE_C_COMPILER CMAKE_C_FLAGS ${flags_of_type} CAUCUS_WITH_SIMGRID
                          CAUCUS_LTO)
        list(APPEND same "-D${name}=${${name}}")
    endforeach()
    add_custom_command(OUTPUT "${profile}/done" VERBATIM COMMENT "Profile of the simulator"
                       COMMAND "${CMAKE_COMMAND}" "-DSOURCE=${CMAKE_SOURCE_DIR}" "-DINTO=${profile}"
                               "-DFLAGS=${same}" -P "${CMAKE_SOURCE_DIR}/sim/cmd/profile.cmake")
    add_custom_target(caucus_profile DEPENDS "${profile}/done")
endif()
foreach(name IN LISTS simulator)
    if(by_profile)
        target_compile_options(caucus_${name} PRIVATE ${by_profile})
        if(TARGET caucus_profile)
            add_dependencies(caucus_${name} caucus_profile)
        endif()
    endif()
endforeach()

# Without a profile, GCC inlines too little of the simulator's many small functions: 8 % of its time. Its loops
# mostly run once or twice, so moving work in front of them does not pay.
if(whole_objects AND NOT by_profile AND NOT CAUCUS_SANITIZE)
    set(tuned --param=max-inline-insns-auto=200 --param=max-inline-insns-single=400 --param=early-inlining-insns=14
              --param=inline-unit-growth=200 --param=large-function-insns=20000 --param=large-stack-frame=4000
              -fno-inline-functions-called-once -fno-move-loop-invariants -fno-tree-loop-im)
    file(GLOB in_each_step core/*.c core/base/*.c core/guard/*.c core/node/*.c core/run/*.c
         core/quorum/*.c core/services/*.c core/driver/decider.c core/driver/turn.c
         sim/engine/*.c sim/world/*.c sim/world/services/*.c sim/checker/*.c sim/checker/services/*.c sim/run/*.c
         sim/study/meter/*.c)
    set_property(SOURCE ${in_each_step} APPEND PROPERTY COMPILE_OPTIONS ${tuned})
endif()

# These mostly wait for nodes or print results, and -Og compiles them in little more than half the time.
if(CAUCUS_QUICK_BUILD AND NOT CAUCUS_LTO AND NOT lto_by_default)
    foreach(name IN ITEMS cli commands campaign tune analysis campaign_report tune_report verify_report serve node real
                          run testbed)
        target_compile_options(caucus_${name} PRIVATE -Og)
    endforeach()
endif()

# Everything there is, for programs that may need any of it.
add_library(caucus_all INTERFACE)
foreach(name IN ITEMS campaign_report commands campaign tune sim rivals stats testbed run real node analysis scenarios cli driver util core)
    target_link_libraries(caucus_all INTERFACE caucus_${name})
endforeach()

# --- the programs --------------------------------------------------------------------------------

# caucus is the front; what needs the simulator or gnuplot is a program of its own beside it.
include(GNUInstallDirs)
# `caucus simulate shop` finds the examples relative to the program, in a build too, or where they are installed.
file(MAKE_DIRECTORY "${CMAKE_BINARY_DIR}/share/caucus")
file(CREATE_LINK "${CMAKE_SOURCE_DIR}/scenarios" "${CMAKE_BINARY_DIR}/share/caucus/scenarios" SYMBOLIC)
set_property(SOURCE scenarios/format/file.c APPEND PROPERTY COMPILE_DEFINITIONS
             "CAUCUS_EXAMPLES=\"${CMAKE_INSTALL_FULL_DATADIR}/caucus/scenarios\"")
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME caucus)
function(caucus_executable name main)
    add_executable(${name} ${main})
    target_link_libraries(${name} PRIVATE ${ARGN})
    if(CAUCUS_STATIC)
        caucus_link_statically(${name})
    endif()
    install(TARGETS ${name})
endfunction()
caucus_executable(caucus core/cli/main.c caucus_cli)
caucus_executable(caucus-sim sim/cmd/main.c caucus_commands)
target_link_options(caucus-sim PRIVATE ${whole_program} ${tuned})
caucus_executable(caucus-report analysis/main.c caucus_campaign_report caucus_tune_report caucus_serve
                  caucus_verify_report caucus_analysis caucus_cli)
caucus_executable(caucus-run real-backend/run/main.c caucus_run)
caucus_executable(caucus-testbed real-backend/testbed/main.c caucus_testbed)

# The SimGrid engine, which caucus-sim loads on demand from its own directory or from where it is installed.
file(RELATIVE_PATH module_dir "${CMAKE_INSTALL_FULL_BINDIR}" "${CMAKE_INSTALL_FULL_LIBEXECDIR}/caucus")
set_property(SOURCE sim/engine/simgrid_module.c APPEND PROPERTY COMPILE_DEFINITIONS "CAUCUS_MODULE_DIR=\"${module_dir}\"")
if(have_simgrid)
    add_library(caucus-simgrid MODULE ${simgrid_only} sim/engine/platform.c sim/engine/transfers.c sim/engine/way.c
                core/util/alloc.c core/util/strv.c core/util/text.c)
    set_target_properties(caucus-simgrid PROPERTIES PREFIX "" C_VISIBILITY_PRESET hidden
                          LIBRARY_OUTPUT_DIRECTORY "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
    target_include_directories(caucus-simgrid PRIVATE "${CMAKE_SOURCE_DIR}")
    target_compile_options(caucus-simgrid PRIVATE -fPIC -fexceptions)
    target_link_libraries(caucus-simgrid PRIVATE PkgConfig::SIMGRID ${MATH_LIBRARY})
    add_dependencies(caucus_sim caucus-simgrid)
    install(TARGETS caucus-simgrid DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/caucus COMPONENT caucus-simgrid)
    if(CAUCUS_SANITIZE) # AddressSanitizer can intercept C++ exceptions only if their runtime is loaded at startup
        target_link_options(caucus_sim INTERFACE -Wl,--push-state,--no-as-needed,-l:libstdc++.so.6,--pop-state)
    else()
        target_link_options(caucus-simgrid PRIVATE -Wl,-z,defs)
    endif()
endif()

# The helper is copied to nodes that may have none of our libraries: one file that needs nothing. It
# uses no cJSON, which Debian has no static library of.
add_executable(caucus-node real-backend/node/main.c)
target_include_directories(caucus-node PRIVATE "${CMAKE_SOURCE_DIR}")
add_dependencies(caucus-node caucus_node caucus_driver caucus_util caucus_core)
target_link_libraries(caucus-node PRIVATE "$<TARGET_FILE:caucus_node>"
                      "$<TARGET_FILE:caucus_driver>" "$<TARGET_FILE:caucus_util>" "$<TARGET_FILE:caucus_core>")
if(NOT CAUCUS_SANITIZE)
    target_link_options(caucus-node PRIVATE "$<IF:$<BOOL:${have_static_pie}>,-static-pie,-no-pie;-static>")
endif()
# A static PIE with an RPATH links, but crashes as it starts. Some compilers add one by themselves.
set_target_properties(caucus-node PROPERTIES SKIP_BUILD_RPATH ON INSTALL_RPATH "")
if(NOT CMAKE_CROSSCOMPILING)
    add_custom_command(TARGET caucus-node POST_BUILD VERBATIM
                       COMMAND "${CMAKE_COMMAND}" "-DHELPER=$<TARGET_FILE:caucus-node>"
                               -P "${CMAKE_SOURCE_DIR}/real-backend/dist/try_helper.cmake")
endif()
install(TARGETS caucus-node DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/caucus)
include(real-backend/dist/helpers.cmake)

include(real-backend/dist/install.cmake)

if(CAUCUS_DEB)
    include(real-backend/dist/deb.cmake)
elseif(CAUCUS_TESTS AND NOT CUNIT_FOUND)
    caucus_left_out("the tests" "${CUNIT_PROBLEM}")
elseif(CAUCUS_TESTS)
    set(DART_TESTING_TIMEOUT 900) # seconds a test may take; the presets say their own
    include(CTest)
    add_subdirectory(tests)
endif()
