#!/bin/bash
# fresh.sh COUNT COMMAND [ARGUMENT]... - runs a random test on COUNT seeds that follow from the commit's hash, or from the
# time outside a checkout. In the arguments, %FIRST and %LAST stand for the ends of that range, and %ALL for each seed.
#
# CAUCUS_FRESH=1 makes the test print its rates without failing on them, because new seeds can miss a rate by chance.
# The first line of the output is the command that repeats the test at any commit.
set -eu
[[ $# -ge 2 && $1 =~ ^[1-9][0-9]{0,5}$ ]] || { echo "usage: tests/fresh.sh COUNT COMMAND [ARGUMENT]..." >&2 && exit 64; }
hash=$(git rev-parse --verify --quiet HEAD 2>/dev/null || date | sha256sum)
first=$((100000000 + 0x${hash:0:7})) # above the fixed series, and within the nine digits that all tests accept
last=$((first + $1 - 1))

command=(env CAUCUS_FRESH=1)
for argument in "${@:2}"; do
    if [ "$argument" = %ALL ]; then
        mapfile -t -O ${#command[@]} command < <(seq "$first" "$last")
    else
        argument=${argument//%FIRST/$first}
        command+=("${argument//%LAST/$last}")
    fi
done
echo "${command[*]@Q}"
exec "${command[@]}"
