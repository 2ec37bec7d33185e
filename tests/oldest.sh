#!/bin/sh
# oldest.sh - what `cleanroom.sh --oldest` runs as root in Debian 11: builds the programs without SimGrid and with
# warnings as errors, installs them, and uses each of them once.
set -eu
grep -q '^11\.' /etc/debian_version || { echo "oldest.sh: run tests/cleanroom.sh --oldest instead" >&2 && exit 77; }

packages=$(awk '$1 !~ /^#/ && $3 == "build" && $1 != "libsimgrid-dev" { print $1 }' tests/packages.txt)
# shellcheck disable=SC2086 # a list of packages
if ! dpkg -s $packages >/dev/null 2>&1; then
    apt-get -qq update
    DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install $packages >/dev/null
fi
# shellcheck disable=SC2086
dpkg-query -W $packages

cmake -B build -G Ninja -DCAUCUS_WERROR=ON -DCAUCUS_TESTS=OFF -DCAUCUS_WITH_SIMGRID=OFF -DCMAKE_C_FLAGS_RELWITHDEBINFO=-O2
cmake --build build -- -k 0 >build/log || { grep -v '^\[' build/log && exit 1; }
cmake --install build >/dev/null

out=$(mktemp -d)
set -x
caucus simulate scenarios/contoso-fc1.json --out "$out/simulated"
[ -s "$out/simulated/timeline.svg" ]
caucus forecast scenarios/contoso-fc1.json
caucus testbed --help >/dev/null
caucus run local --backend local --force --out "$out/real" --cau-plugin-name exec \
    --cau-plugin-arguments "Command=/bin/touch;Argument=$out/updated"
[ -e "$out/updated" ]
caucus report "$out/real" --format text
rm -r "$out"
