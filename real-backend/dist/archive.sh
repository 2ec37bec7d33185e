#!/bin/sh
# archive.sh [DIR] - builds DIR/caucus-VERSION-MACHINE.tar.gz (default DIR: build-archive), whose programs are linked
# statically and need no library of the system on which they are unpacked. Run it on Debian 12. It installs missing
# build tools, and downloads the sources of three libraries from the Debian mirrors that apt uses. Further arguments
# are passed to CMake.
set -eu
top=$(cd "$(dirname "$0")/../.." && pwd)
case ${1-} in
-*) echo "usage: archive.sh [DIR [CMAKE_OPTION...]]" >&2 && exit 64 ;;
esac
command -v apt-get >/dev/null || { echo "archive.sh: the archive must be built on Debian" >&2 && exit 69; }
mkdir -p "${1:-$top/build-archive}"
work=$(cd "${1:-$top/build-archive}" && pwd)
[ $# -eq 0 ] || shift
case $work in
*[[:space:]]*) echo "archive.sh: the libraries cannot be built in '$work'; name a directory without spaces" >&2 && exit 64 ;;
esac
libraries=$work/libraries
log=$work/archive.log
: >"$log"

# Runs a step, and prints its output only if it fails.
step() {
    echo "archive.sh: $1"
    shift
    (set -e && "$@") >>"$log" 2>&1 &
    wait $! || { tail -n 30 "$log" && echo "archive.sh: that step failed; see $log" && exit 1; } >&2
}

# apt gets lists of its own, so that the system's settings stay as they are.
download_sources() {
    rm -rf "$work/sources"
    mkdir -p "$work/sources/lists/partial" "$work/sources/cache"
    cd "$work/sources"
    # shellcheck disable=SC2016 # apt expands them
    apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' \
        'Origin: Debian' 'Component: main' | sort -u >sources.list
    set -- -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=/dev/null \
        -o Dir::State::Lists="$PWD/lists" -o Dir::Cache="$PWD/cache"
    apt-get "$@" update
    apt-get "$@" source cjson libxml2 libmicrohttpd
}

cmake_library() { # NAME CMAKE_OPTION...
    name=$1
    shift
    cmake -S "$work/sources/$name"-*/ -B "$work/sources/build-$name" -G Ninja -DCMAKE_BUILD_TYPE=Release \
        -DCMAKE_POLICY_VERSION_MINIMUM=3.5 \
        -DBUILD_SHARED_LIBS=OFF -DCMAKE_INSTALL_PREFIX="$libraries" -DCMAKE_INSTALL_LIBDIR=lib "$@"
    cmake --build "$work/sources/build-$name" --target install
}

# Debian has no static cJSON. Its libxml2 needs 30 MB of ICU and loads modules for iconv, and its libmicrohttpd
# needs GnuTLS.
build_libraries() {
    CFLAGS="-O2 -fPIE -fstack-protector-strong -fstack-clash-protection -D_FORTIFY_SOURCE=2"
    export CFLAGS
    cmake_library cjson -DENABLE_CJSON_TEST=OFF -DENABLE_CUSTOM_COMPILER_FLAGS=OFF
    set --
    for feature in FTP HTTP ICONV ICU LZMA MODULES PROGRAMS PYTHON TESTS ZLIB; do
        set -- "$@" "-DLIBXML2_WITH_$feature=OFF"
    done
    cmake_library libxml2 "$@"
    cd "$work/sources"/libmicrohttpd-*/
    ./configure --prefix="$libraries" --disable-shared --disable-https --disable-doc --disable-examples --disable-curl
    make -j "$(nproc)" install
    touch "$libraries/complete"
}

build_programs() {
    PKG_CONFIG_PATH=$libraries/lib/pkgconfig cmake -S "$top" -B "$work/caucus" -G Ninja -DCAUCUS_STATIC=ON \
        -DCAUCUS_TESTS=OFF -DCAUCUS_WITH_SIMGRID=OFF -DCAUCUS_LTO=ON -DCMAKE_C_FLAGS_RELWITHDEBINFO=-O2 "$@"
    cmake --build "$work/caucus"
}

# The licence of each library in the programs, and the Debian source package that it was built from.
add_licenses() { # DIR
    mkdir -p "$1"
    cp "$top/LICENSE" "$1/caucus"
    for text in Apache-2.0 GPL-2 GPL-3 LGPL-2.1 LGPL-3; do # the files below refer to them
        cp "/usr/share/common-licenses/$text" "$1/"
    done
    for description in "$work"/sources/*.dsc; do
        name=$(sed -n 's/^Source: //p' "$description")
        cp "$work/sources/$name"-*/debian/copyright "$1/$name"
        echo "$name $(sed -n 's/^Version: //p' "$description" | head -n 1)"
    done >"$1/SOURCES"
    # libgcc is left out: its Runtime Library Exception asks for neither.
    for package in libc6-dev libgsl-dev librandom123-dev libsqlite3-dev libuv1-dev \
        libarchive-dev libbz2-dev liblzma-dev zlib1g-dev libzstd-dev nettle-dev; do
        cp "/usr/share/doc/$package/copyright" "$1/$(dpkg-query -W -f '${source:Package}' "$package")"
        dpkg-query -W -f '${source:Package} ${source:Version}\n' "$package"
    done >>"$1/SOURCES"
}

pack() {
    umask 022
    rm -rf "${work:?}/$release"
    cmake --install "$work/caucus" --strip --prefix "$work/$release"
    add_licenses "$work/$release/share/doc/caucus/licenses"
    tar -C "$work" --owner=0 --group=0 --mode=go-w --sort=name -czf "$work/$release.tar.gz" "$release"
}

sh "$top/tests/install.sh" archive
if [ ! -e "$libraries/complete" ]; then
    step "downloading the libraries' sources" download_sources
    step "building the libraries" build_libraries
fi
step "building Caucus" build_programs "$@"
release=caucus-$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$work/caucus/CMakeCache.txt")-$(uname -m)
step "packing" pack
echo "$work/$release.tar.gz"
