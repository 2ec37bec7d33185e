# The build: a static library for each part, the programs, the tests.
#
# Sources are found by pattern, so that a new file needs no line here. Which folder may include which is
# kept by the test tidy.arrows (tests/tidy/arrows.txt), not by link lines. Whatever a missing library takes away is said in a sentence, and
# the rest is built and tested.
cmake_minimum_required(VERSION 3.25)
project(caucus VERSION 0.1.0 LANGUAGES C
        DESCRIPTION "Cluster-Aware Updating for Linux clusters, simulated first")

option(CAUCUS_WITH_SIMGRID "Build the SimGrid engine, when SimGrid is there" ON)
option(CAUCUS_TESTS "Build the tests" ON)
option(CAUCUS_WERROR "Treat warnings as errors" OFF)
string(COMPARE EQUAL "${CMAKE_BUILD_TYPE}" Release is_release) # others are built often: the profile doubles the time
option(CAUCUS_PROFILE_GUIDED "Build the simulator by a profile of what it does most (GCC only)" ${is_release})
option(CAUCUS_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(CAUCUS_DEB "Build for Debian packages (target package), without the tests" OFF)
set(CAUCUS_HELPERS "" CACHE STRING "Other architectures of nodes, as `uname -m` names them: ppc64le;s390x")

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
    set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "Debug, Release or RelWithDebInfo" FORCE)
endif()
set(CMAKE_C_STANDARD 11)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON) # gnu11; the core says otherwise below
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
# Only what is used is loaded: libsimgrid alone costs a program 30 ms at its start.
add_link_options(-Wl,--as-needed)
if(CAUCUS_WERROR)
    add_compile_options(-Werror)
endif()
# What a distribution's packages are built with: these programs run as root on the machines that matter
# most. Fortified calls need optimisation; a sanitizer has checks of its own.
add_compile_options(-fPIE -fno-plt -fstack-protector-strong -fstack-clash-protection)
add_link_options(-pie -Wl,-z,relro,-z,now)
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

find_package(PkgConfig)
foreach(library IN ITEMS "CJSON;libcjson>=1.7.15" "GSL;gsl>=2.7" "CUNIT;cunit>=2.1"
                         "SIMGRID;simgrid>=3.32" "SQLITE;sqlite3>=3.34" "LIBXML;libxml-2.0>=2.9" "LIBUV;libuv>=1.44"
                         "HTTPD;libmicrohttpd>=0.9.71")
    list(GET library 0 name)
    list(GET library 1 module)
    if(PkgConfig_FOUND)
        pkg_check_modules(${name} QUIET IMPORTED_TARGET ${module})
    endif()
endforeach()
find_path(RANDOM123_INCLUDE_DIR Random123/threefry.h)
mark_as_advanced(RANDOM123_INCLUDE_DIR)
set(MATH_LIBRARY m)

# The simulator is optimised as a whole, which is worth a tenth of its time. Objects are complete all
# the same: the many programs of the tests link them as usual, and quickly.
include(CheckIPOSupported)
check_ipo_supported(RESULT have_whole OUTPUT ignored LANGUAGES C)
if(have_whole AND CMAKE_C_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    set(whole_objects -flto -ffat-lto-objects)
    set(whole_program -flto -flto-partition=one)
    add_link_options(-fno-lto)
endif()

# --- the libraries -------------------------------------------------------------------------------

# caucus_library(NAME FOLDER... [EXCEPT file...] [LINK library...]): libcaucus_NAME.a of the folders' C
# files, main.c apart; no target while they have none.
function(caucus_library name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "EXCEPT;LINK")
    list(TRANSFORM arg_UNPARSED_ARGUMENTS REPLACE "(.+)" "${CMAKE_SOURCE_DIR}/\\1/*.c" OUTPUT_VARIABLE patterns)
    file(GLOB sources CONFIGURE_DEPENDS ${patterns})
    list(FILTER sources EXCLUDE REGEX "/main\\.c$")
    foreach(file IN LISTS arg_EXCEPT)
        list(REMOVE_ITEM sources "${CMAKE_SOURCE_DIR}/${file}")
    endforeach()
    if(NOT sources)
        return()
    endif()
    add_library(caucus_${name} STATIC ${sources})
    target_include_directories(caucus_${name} PUBLIC "${CMAKE_SOURCE_DIR}")
    target_compile_options(caucus_${name} PRIVATE ${whole_objects})
    foreach(library IN LISTS arg_LINK)
        if(library MATCHES "^caucus_")
            set(library "$<TARGET_NAME_IF_EXISTS:${library}>")
        endif()
        target_link_libraries(caucus_${name} PUBLIC ${library})
    endforeach()
endfunction()

caucus_library(core core core/quorum)
if(TARGET caucus_core)
    set_target_properties(caucus_core PROPERTIES C_EXTENSIONS OFF)
    target_compile_options(caucus_core PRIVATE -U_GNU_SOURCE)
endif()

if(NOT CJSON_FOUND)
    caucus_left_out("everything but the core" "cJSON is missing (Debian: libcjson-dev)")
else()
    caucus_library(shell core/shell core/shell/report LINK caucus_core PkgConfig::CJSON)
    caucus_library(cli core/cli LINK caucus_shell ${MATH_LIBRARY})
    if(LIBXML_FOUND)
        set(xml PkgConfig::LIBXML)
    else()
        caucus_left_out("CAU's own profiles" "libxml2 is missing (Debian: libxml2-dev)")
    endif()
    caucus_library(scenarios scenarios/format LINK caucus_cli caucus_shell PkgConfig::CJSON ${xml})
    if(TARGET caucus_scenarios)
        target_compile_definitions(caucus_scenarios
                                   PRIVATE CAUCUS_WITH_LIBXML=$<BOOL:${LIBXML_FOUND}>)
    endif()

    if(NOT GSL_FOUND)
        caucus_left_out("the simulated cluster and the analysis"
                        "the GNU Scientific Library is missing (Debian: libgsl-dev)")
    else()
        caucus_library(stats sim/study/stats LINK PkgConfig::GSL ${MATH_LIBRARY})
        caucus_library(analysis analysis LINK caucus_shell PkgConfig::CJSON ${MATH_LIBRARY})
        caucus_library(campaign_report analysis/campaign LINK caucus_analysis caucus_stats caucus_cli)
        caucus_library(tune_report analysis/tune LINK caucus_analysis caucus_cli)
        if(HTTPD_FOUND)
            caucus_library(serve analysis/serve LINK caucus_analysis caucus_cli PkgConfig::HTTPD)
        else()
            caucus_left_out("caucus serve" "libmicrohttpd is missing (Debian: libmicrohttpd-dev)")
            caucus_library(serve analysis/serve EXCEPT analysis/serve/http.c LINK caucus_analysis caucus_cli)
        endif()
        target_compile_definitions(caucus_serve PRIVATE CAUCUS_WITH_HTTPD=$<BOOL:${HTTPD_FOUND}>)
        if(NOT RANDOM123_INCLUDE_DIR)
            caucus_left_out("the simulated cluster"
                            "Random123's headers are missing (Debian: librandom123-dev)")
        else()
            if(NOT CAUCUS_WITH_SIMGRID)
                caucus_left_out("the SimGrid engine (--engine heap remains)"
                                "CAUCUS_WITH_SIMGRID is OFF")
            elseif(NOT SIMGRID_FOUND)
                caucus_left_out("the SimGrid engine (--engine heap remains)"
                                "SimGrid 3.32 or newer is missing (Debian: libsimgrid-dev)")
            else()
                set(have_simgrid TRUE)
            endif()
            caucus_library(rivals sim/rivals LINK caucus_cli caucus_shell)
            set(simulated sim/engine sim/world sim/run sim/study)
            if(have_simgrid)
                caucus_library(sim ${simulated} LINK caucus_rivals caucus_stats caucus_scenarios
                               PkgConfig::SIMGRID PkgConfig::GSL ${MATH_LIBRARY})
            else()
                caucus_library(sim ${simulated} EXCEPT sim/engine/simgrid_engine.c sim/engine/platform.c
                               LINK caucus_rivals caucus_stats caucus_scenarios PkgConfig::GSL ${MATH_LIBRARY})
            endif()
            caucus_library(tune sim/study/tune LINK caucus_sim)
            if(SQLITE_FOUND)
                caucus_library(campaign sim/study/campaign LINK caucus_sim PkgConfig::SQLITE)
                caucus_library(commands sim/cmd LINK caucus_tune caucus_campaign)
            else()
                caucus_left_out("campaigns" "SQLite is missing (Debian: libsqlite3-dev)")
            endif()
        endif()
    endif()

    caucus_library(node real-backend/node real-backend/node/* LINK caucus_shell)
    if(LIBXML_FOUND AND LIBUV_FOUND AND GSL_FOUND)
        # Static where possible, so that a coordinator copied to a node runs there without GSL. A package depends on it.
        find_library(GSL_ARCHIVE libgsl.a)
        set(capture_gsl PkgConfig::GSL)
        if(GSL_ARCHIVE AND NOT CAUCUS_DEB)
            set(capture_gsl "${GSL_ARCHIVE}")
        endif()
        caucus_library(real real-backend/seam real-backend/seam/services real-backend/capture
                       LINK caucus_node caucus_scenarios PkgConfig::LIBXML
                       PkgConfig::LIBUV ${capture_gsl} ${MATH_LIBRARY})
        caucus_library(run real-backend/run real-backend/run/* LINK caucus_real)
        caucus_library(testbed real-backend/testbed real-backend/testbed/base real-backend/testbed/image
                       real-backend/testbed/room real-backend/testbed/play
                       LINK caucus_scenarios PkgConfig::LIBUV)
    else()
        caucus_left_out("the real cluster and the testbed"
                        "libxml2, libuv or GSL is missing (Debian: libxml2-dev, libuv1-dev, libgsl-dev)")
    endif()
endif()

if(TARGET caucus_analysis)
    # The pictures' gnuplot templates, and the style and script of `caucus serve`, become part of the program.
    file(GLOB templates CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/analysis/*.gp"
         "${CMAKE_SOURCE_DIR}/analysis/*/*.gp" "${CMAKE_SOURCE_DIR}/analysis/*/*.css"
         "${CMAKE_SOURCE_DIR}/analysis/*/*.js")
    set(embedded "${CMAKE_BINARY_DIR}/analysis/templates.c")
    add_custom_command(OUTPUT "${embedded}" VERBATIM
                       COMMAND "${CMAKE_COMMAND}" "-DDIR=${CMAKE_SOURCE_DIR}/analysis"
                               "-DOUT=${embedded}" -P "${CMAKE_SOURCE_DIR}/analysis/embed.cmake"
                       DEPENDS analysis/embed.cmake ${templates})
    target_sources(caucus_analysis PRIVATE "${embedded}")
endif()
if(TARGET caucus_testbed)
    # What a node has instead of hardware and systemd, likewise.
    file(GLOB texts CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/real-backend/testbed/texts/*")
    set(embedded "${CMAKE_BINARY_DIR}/real-backend/testbed/texts.c")
    add_custom_command(OUTPUT "${embedded}" VERBATIM
                       COMMAND "${CMAKE_COMMAND}" "-DDIR=${CMAKE_SOURCE_DIR}/real-backend/testbed/texts"
                               "-DOUT=${embedded}"
                               -P "${CMAKE_SOURCE_DIR}/real-backend/testbed/embed.cmake"
                       DEPENDS real-backend/testbed/embed.cmake ${texts})
    target_sources(caucus_testbed PRIVATE "${embedded}")
endif()
if(TARGET caucus_run)
    # The resource agent of the self-updating role, likewise.
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS real-backend/run/role/agent.sh)
    file(READ real-backend/run/role/agent.sh bytes HEX)
    string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
    file(CONFIGURE OUTPUT real-backend/agent.c CONTENT "const char role_agent[] = {${bytes} 0};\n")
    target_sources(caucus_run PRIVATE "${CMAKE_BINARY_DIR}/real-backend/agent.c")
endif()
if(TARGET caucus_sim)
    target_include_directories(caucus_sim SYSTEM PUBLIC "${RANDOM123_INCLUDE_DIR}")
    # SimGrid ends an actor by unwinding its stack: clean-ups in C must run on the way.
    target_compile_options(caucus_sim PUBLIC -fexceptions)
    target_compile_definitions(caucus_sim PUBLIC CAUCUS_WITH_SIMGRID=$<BOOL:${have_simgrid}>)
endif()

# The simulator by a profile of itself, worth a tenth of its time. It is made once a build folder, and fits less and
# less as the code changes: without BUILD/profile it is made anew.
set(simulator core shell cli scenarios stats rivals sim tune campaign commands)
set(by_profile "")
if(DEFINED CAUCUS_COUNT_INTO) # by sim/cmd/profile.cmake
    set(by_profile "-fprofile-generate=${CAUCUS_COUNT_INTO}" "-fprofile-prefix-path=${CMAKE_BINARY_DIR}")
    add_link_options(-fprofile-generate)
    # Processes for runs leave by _exit, which would forget what was counted.
    set_property(SOURCE sim/study/pool.c APPEND PROPERTY COMPILE_DEFINITIONS _exit=exit)
elseif(CAUCUS_PROFILE_GUIDED AND whole_objects AND NOT CAUCUS_SANITIZE AND NOT CMAKE_CROSSCOMPILING
       AND TARGET caucus_tune)
    check_c_compiler_flag(-fprofile-prefix-path=/ have_profile_prefix) # GCC 12
    if(have_profile_prefix)
        set(profile "${CMAKE_BINARY_DIR}/profile")
        set(by_profile "-fprofile-use=${profile}/data" "-fprofile-prefix-path=${CMAKE_BINARY_DIR}"
                       -fprofile-partial-training -fprofile-correction -Wno-missing-profile -Wno-coverage-mismatch)
        string(TOUPPER "CMAKE_C_FLAGS_${CMAKE_BUILD_TYPE}" flags_of_type)
        set(same -G "${CMAKE_GENERATOR}")
        foreach(name IN ITEMS CMAKE_BUILD_TYPE CMAKE_C_COMPILER CMAKE_C_FLAGS ${flags_of_type} CAUCUS_WITH_SIMGRID)
            list(APPEND same "-D${name}=${${name}}")
        endforeach()
        add_custom_command(OUTPUT "${profile}/done" VERBATIM COMMENT "Profile of the simulator"
                           COMMAND "${CMAKE_COMMAND}" "-DSOURCE=${CMAKE_SOURCE_DIR}" "-DINTO=${profile}"
                                   "-DFLAGS=${same}" -P "${CMAKE_SOURCE_DIR}/sim/cmd/profile.cmake")
        add_custom_target(caucus_profile DEPENDS "${profile}/done")
    endif()
endif()
foreach(name IN LISTS simulator)
    if(by_profile AND TARGET caucus_${name})
        target_compile_options(caucus_${name} PRIVATE ${by_profile})
        if(TARGET caucus_profile)
            add_dependencies(caucus_${name} caucus_profile)
        endif()
    endif()
endforeach()

# Everything there is, for programs that may need any of it.
add_library(caucus_all INTERFACE)
foreach(name IN ITEMS campaign_report commands campaign tune sim rivals stats testbed run real node analysis scenarios cli shell core)
    target_link_libraries(caucus_all INTERFACE "$<TARGET_NAME_IF_EXISTS:caucus_${name}>")
endforeach()

# --- the programs --------------------------------------------------------------------------------

# caucus is the front; what needs the simulator or gnuplot is a program of its own beside it.
include(GNUInstallDirs)
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME caucus)
function(caucus_executable name main)
    foreach(library IN LISTS ARGN)
        if(NOT TARGET ${library} OR NOT EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${main}")
            caucus_left_out("the program ${name}" "a part that it is made of is left out")
            return()
        endif()
    endforeach()
    add_executable(${name} ${main})
    target_link_libraries(${name} PRIVATE ${ARGN})
    install(TARGETS ${name})
endfunction()
caucus_executable(caucus core/cli/main.c caucus_cli)
caucus_executable(caucus-sim sim/cmd/main.c caucus_commands)
if(TARGET caucus-sim)
    target_link_options(caucus-sim PRIVATE ${whole_program})
endif()
caucus_executable(caucus-report analysis/main.c caucus_campaign_report caucus_tune_report caucus_serve
                  caucus_analysis caucus_cli)
caucus_executable(caucus-run real-backend/run/main.c caucus_run)
caucus_executable(caucus-testbed real-backend/testbed/main.c caucus_testbed)

# The helper is copied to nodes that may have none of our libraries: one file that needs nothing. It
# uses no cJSON, which Debian has no static library of.
if(TARGET caucus_node AND EXISTS "${CMAKE_SOURCE_DIR}/real-backend/node/main.c")
    add_executable(caucus-node real-backend/node/main.c)
    target_include_directories(caucus-node PRIVATE "${CMAKE_SOURCE_DIR}")
    add_dependencies(caucus-node caucus_node caucus_shell caucus_core)
    target_link_libraries(caucus-node PRIVATE "$<TARGET_FILE:caucus_node>"
                          "$<TARGET_FILE:caucus_shell>" "$<TARGET_FILE:caucus_core>")
    if(NOT CAUCUS_SANITIZE)
        include(CheckLinkerFlag)
        check_linker_flag(C "-fPIE;-static-pie" have_static_pie) # Debian 12 has none for ppc64le and s390x
        target_link_options(caucus-node PRIVATE "$<IF:$<BOOL:${have_static_pie}>,-static-pie,-no-pie;-static>")
    endif()
    install(TARGETS caucus-node DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/caucus)
    include(real-backend/dist/helpers.cmake)
endif()

if(TARGET caucus)
    include(real-backend/dist/install.cmake)
endif()

if(CAUCUS_DEB)
    include(real-backend/dist/deb.cmake)
elseif(CAUCUS_TESTS)
    set(DART_TESTING_TIMEOUT 900) # seconds a test may take; the presets say their own
    include(CTest)
    add_subdirectory(tests)
endif()
