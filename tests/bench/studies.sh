#!/bin/bash
# studies.sh BUSY CAUCUS [OLD-CAUCUS [CIB]] - the wall time of each study of the README's cluster, with one process and with
# two, in turns. Needs two idle processors. BUSY is the program of busy.c, and CIB a saved configuration to plan as well.
#
# The serial share is the part of the CPU time that is spent while only one process can work. Amdahl's law predicts the
# speed-up on sixteen processors from it.
#
# Fails if --jobs changes an answer, or if a study of over two seconds gains less than 1.7 times or has a serial share of
# over 10 %. Beside OLD, `tune` and the comparison may take at most a tenth longer. It also fails if more
# runs need a tenth more memory. ROUNDS is 3 unless it is set.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: tests/bench/studies.sh BUSY CAUCUS [OLD-CAUCUS [CIB]]" >&2; exit 64; }
busy=$1 caucus=$2 old=${3-} cib=${4-} rounds=${ROUNDS:-3}
"$(dirname "$0")/build.sh" "$caucus" ${old:+"$old"}
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C
status=0

# The scenario comes from the older program, so that both can read it.
"${old:-$caucus}" scenario new --nodes 12 --sites 2 --witness --database | sed '/^ *\/\//d' |
    jq -f "$(dirname "$0")/calibrated.jq" >"$tmp/metro.json"

# run NAME COMMAND...: appends its wall time, CPU time and peak memory to the file NAME. Exit code 1 is a verdict.
run() {
    local code=0
    rm -rf "$tmp/out"
    /usr/bin/time -q -a -o "$tmp/$1" -f '%e %U %S %M' "${@:2}" >"$tmp/$1.answer" 2>"$tmp/errors" || code=$?
    [ $code -le 1 ] || { cat "$tmp/errors" >&2; exit 1; }
}

# median NAME EXPRESSION: of the fields that run() has recorded.
median() {
    awk "{ print $2 }" "$tmp/$1" | sort -n | awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'
}

# study NAME ROUNDS MOST ARGUMENT...: MOST is the limit on its share of the older program's time, or - to leave that out.
study() {
    local name=$1 count=$2 most=$3
    shift 3
    rm -f "$tmp/one" "$tmp/two" "$tmp/old"
    for _ in $(seq "$count"); do
        run one "$caucus" "$@" --jobs 1
        run two "$caucus" "$@" --jobs 2
        [ -z "$old" ] || [ "$most" = - ] || run old "$old" "$@" --jobs 2
    done
    cmp -s "$tmp/one.answer" "$tmp/two.answer" || { echo "$name: --jobs changes the answer" && status=1; }
    run serial "$busy" "$caucus" "$@" --jobs 2
    # shellcheck disable=SC2016 # for awk
    awk -v name="$name" -v one="$(median one '$1')" -v two="$(median two '$1')" -v serial="$(cat "$tmp/serial.answer")" 'BEGIN {
        printf "%-14s %5.2f s, with two %5.2f s: %.2f times; serial share %4.1f %%, so %4.1f times with sixteen\n",
            name, one, two, one / two, 100 * serial, 1 / (serial + (1 - serial) / 16)
        exit one > 2 && (one / two < 1.7 || serial > 0.1) }' || status=1
    # shellcheck disable=SC2016
    [ ! -e "$tmp/old" ] || awk -v most="$most" -v new="$(median two '$1')" -v old="$(median old '$1')" \
        -v new_cpu="$(median two '$2 + $3')" -v old_cpu="$(median old '$2 + $3')" 'BEGIN {
        printf "%-14s the older program takes %.2f s: %.2f of its wall time, %.2f of its CPU time\n", "", old, new / old,
            new_cpu / old_cpu
        exit new / old > most }' || status=1
}

metro=$tmp/metro.json
study comparison "$rounds" 1.1 forecast "$metro" --assume typical --vary max_failed_nodes=0,1,4,11 --runs 1000 --out "$tmp/out"
study forecast "$rounds" - forecast "$metro" --assume typical --runs 50000
study 'policy check' "$rounds" - policy check --on "$metro" --max-parallel-nodes 3
study plan 1 - plan "$metro" --out "$tmp/out"
[ -z "$cib" ] || study 'plan of a CIB' "$rounds" - plan "$cib" --out "$tmp/out"
study verify 1 - verify "$metro" --faults 1
study tune 1 1.1 tune "$metro" --assume typical

# memory NAME FEW MANY ARGUMENT... FLAG: the peak memory with these two values of FLAG.
memory() {
    local name=$1 few=$2 many=$3
    shift 3
    rm -f "$tmp/few" "$tmp/many"
    run few "$caucus" "$@" "$few"
    run many "$caucus" "$@" "$many"
    # shellcheck disable=SC2016
    awk -v name="$name" -v runs="$few and $many" -v few="$(median few '$4')" -v many="$(median many '$4')" 'BEGIN {
        printf "%-14s %d and %d KiB for %s runs\n", name, few, many, runs
        exit many > 1.1 * few }' || status=1
}

memory forecast 100000 1000000 forecast "$metro" --assume typical --runs
memory comparison 25000 100000 forecast "$metro" --assume typical --vary max_failed_nodes=0,1,4,11 --runs
memory 'policy check' 25000 100000 policy check --on "$metro" --max-parallel-nodes 3 --runs
memory tune 100000 400000 tune "$metro" --assume typical --held-out
exit $status
