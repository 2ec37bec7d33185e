#!/bin/sh
# copy_toolchain.sh ROOT - gives a minimal Debian the GCC and CMake of this machine, because Debian's own are too old.
# It copies their installations, and the commands that start them. Exit code 77: they are installed in /usr itself.
set -eu
root=${1:?usage: tests/copy_toolchain.sh ROOT}
for part in "$(dirname "$(gcc -print-libgcc-file-name)")/../../../.." "$(dirname "$(realpath "$(command -v cmake)")")/.."; do
    prefix=$(realpath "$part")
    [ "$prefix" != /usr ] || { echo "copy_toolchain.sh: needs GCC and CMake in directories of their own" >&2; exit 77; }
    cp -a --parents "$prefix" "$root"
done
for command in cc gcc gcc-ar gcc-ranlib cmake cpack ctest; do
    cp -a "$(command -v "$command")" "$root/usr/local/bin/"
done
