# Finds the libraries. If required ones are missing or too old, CMake stops with one message that lists them all.

find_package(PkgConfig)
if(NOT PKG_CONFIG_FOUND)
    message(FATAL_ERROR "Caucus cannot be built: pkg-config is missing "
                        "(Debian and SUSE: pkg-config; Red Hat: pkgconf-pkg-config).")
endif()
set(problems "")

# caucus_find(NAME REQUIRED|OPTIONAL MODULE VERSION DEB RPM): defines NAME_FOUND and PkgConfig::NAME, or NAME_PROBLEM.
# SUSE's names vary between its releases, but zypper accepts the module as a capability.
macro(caucus_find name need module version deb rpm)
    pkg_check_modules(${name} QUIET IMPORTED_TARGET "${module}>=${version}")
    if(NOT ${name}_FOUND)
        execute_process(COMMAND "${PKG_CONFIG_EXECUTABLE}" --modversion ${module} OUTPUT_VARIABLE installed
                        OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
        if(installed STREQUAL "")
            set(${name}_PROBLEM "${module} ${version} or newer is missing (Debian: ${deb}, Red Hat: ${rpm})")
            if(EXISTS /etc/products.d/baseproduct)
                set(${name}_PROBLEM "${module} ${version} or newer is missing (zypper install 'pkgconfig(${module})')")
            endif()
        else()
            set(${name}_PROBLEM "${module} ${installed} is too old: ${version} or newer is needed")
        endif()
        if("${need}" STREQUAL "REQUIRED")
            list(APPEND problems "${${name}_PROBLEM}")
        endif()
    endif()
endmacro()
caucus_find(CJSON REQUIRED libcjson 1.7.14 libcjson-dev cjson-devel)
caucus_find(GSL REQUIRED gsl 2.6 libgsl-dev gsl-devel)
caucus_find(SQLITE REQUIRED sqlite3 3.34 libsqlite3-dev sqlite-devel)
caucus_find(LIBXML REQUIRED libxml-2.0 2.9 libxml2-dev libxml2-devel)
caucus_find(LIBARCHIVE REQUIRED libarchive 3.3 libarchive-dev libarchive-devel)
if(CAUCUS_STATIC)
    caucus_find(LIBUV REQUIRED libuv-static 1.40 libuv1-dev libuv-static)
else()
    caucus_find(LIBUV REQUIRED libuv 1.40 libuv1-dev libuv-devel)
endif()
caucus_find(HTTPD OPTIONAL libmicrohttpd 0.9.71 libmicrohttpd-dev libmicrohttpd-devel)
caucus_find(SIMGRID OPTIONAL simgrid 3.32 libsimgrid-dev "no package")
caucus_find(CUNIT OPTIONAL cunit 2.1 libcunit1-dev CUnit-devel)

find_path(RANDOM123_INCLUDE_DIR Random123/threefry.h)
mark_as_advanced(RANDOM123_INCLUDE_DIR)
if(NOT EXISTS "${RANDOM123_INCLUDE_DIR}/Random123/threefry.h")
    list(APPEND problems
         "Random123 is missing (Debian: librandom123-dev, Red Hat: Random123-devel, or set RANDOM123_INCLUDE_DIR)")
endif()

# The helper is linked statically, for which GCC's runtime needs the threads of glibc 2.34. close_range() is as old.
include(CheckSymbolExists)
set(CMAKE_REQUIRED_DEFINITIONS -D_GNU_SOURCE)
check_symbol_exists(close_range unistd.h have_close_range)
unset(CMAKE_REQUIRED_DEFINITIONS)
if(NOT have_close_range)
    list(APPEND problems "the C library is too old: glibc 2.34 or newer is needed")
elseif(NOT CAUCUS_SANITIZE)
    include(CheckLinkerFlag)
    check_linker_flag(C "-static" have_static_libc)
    if(have_static_libc)
        check_linker_flag(C "-fPIE;-static-pie" have_static_pie) # Debian 12 has none for ppc64le and s390x
    else()
        unset(have_static_libc CACHE) # test again after it has been installed
        list(APPEND problems
             "the static C library is missing (Debian: libc6-dev, Red Hat: glibc-static, SUSE: glibc-devel-static)")
    endif()
endif()

if(problems)
    list(JOIN problems "\n  " problems)
    message(FATAL_ERROR "Caucus cannot be built:\n  ${problems}\nSee core/manual/BUILDING.md.")
endif()
