#!/bin/sh
# What CMake does about libraries that are missing or old.
. tests/golden/rig.sh
mkdir "$tmp/pc"
library() { printf 'Name: %s\nDescription: test\nVersion: %s\n' "$1" "$2" >"$tmp/pc/$1.pc"; }
configure() {
    PKG_CONFIG_PATH='' PKG_CONFIG_LIBDIR=$tmp/pc cmake -S . -B "$tmp/build" -G Ninja -DCAUCUS_TESTS=OFF >"$tmp/log" 2>&1
}
logged() { want "CMake must print '$1': $(cat "$tmp/log")" grep -qF -e "$1" "$tmp/log"; }

library libcjson 1.7.14
library gsl 2.5
library sqlite3 3.34.1
library libxml-2.0 2.9.10
library libarchive 3.4.3
! configure || fail "CMake must stop without a required library"
logged "gsl 2.5 is too old: 2.6 or newer is needed"
logged "libuv 1.40 or newer is missing (Debian: libuv1-dev, Red Hat: libuv-devel)"

library gsl 2.6
library libuv 1.40.0
want "the minimum versions must do" configure
logged "Left out: caucus serve, because libmicrohttpd"
want "caucus-run must be built" grep -q '^build bin/caucus-run' "$tmp/build/build.ninja"

if /usr/bin/gcc -dumpversion 2>/dev/null | grep -qE '^1[0-5]($|[.])'; then
    rm -r "$tmp/build"
    ! CC=/usr/bin/gcc configure || fail "CMake must stop with an old GCC"
    logged "is too old: 16 or newer is needed"
fi

# sudo-rs knows few of sudo's Defaults, and rejects a file with another.
want "sudoers-rs must be sudoers without Defaults" \
    [ "$(grep '^[^#]' real-backend/dist/sudoers-rs)" = "$(grep '^[^#]' real-backend/dist/sudoers | grep -v ^Defaults)" ]

finish "$checks checks"
