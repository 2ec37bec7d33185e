#!/bin/bash
# capture.sh CAUCUS [--against OLD] [CIB | NODESxGUESTS]... - the time from a saved configuration to its plan.
#
# For each cluster, prints the CPU time of `caucus plan` with all its children, the wall time, and the calls of
# Pacemaker's scheduler. By default, the clusters come from guests.py and have up to 8 nodes with 200 guests. With
# --against, OLD makes the same plans at the same time, since the speed of a shared machine drifts.
set -euo pipefail
usage() { echo "usage: tests/bench/capture.sh CAUCUS [--against OLD] [CIB | NODESxGUESTS]..." >&2 && exit 64; }
[ $# -ge 1 ] || usage
here=$(dirname "$0") programs=("$1")
shift
if [ "${1-}" = --against ]; then
    [ $# -ge 2 ] || usage
    programs+=("$2")
    shift 2
fi
[ $# -gt 0 ] || set -- 2x25 4x50 4x100 6x100 8x100 8x200
scheduler=$(PATH=$PATH:/usr/sbin command -v crm_simulate) || { echo "crm_simulate is missing" && exit 77; }
"$here/build.sh" "${programs[@]}"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C

# measure PROGRAM CIB DIRECTORY: prints one row.
measure() {
    local code=0
    mkdir "$3"
    cat >"$3/crm_simulate" <<END
#!/bin/sh
echo "\$1" >>"$3/calls"
exec "$scheduler" "\$@"
END
    chmod +x "$3/crm_simulate"
    PATH=$3:$PATH /usr/bin/time -q -o "$3/time" -f '%U %S %e' "$1" plan "$2" --out "$3/plan" >"$3/log" 2>&1 || code=$?
    [ -e "$3/plan/plan.json" ] || { cat "$3/log" >&2 && return "$code"; } # a plan that is not ready counts too
    awk -v program="$1" -v calls="$(wc -l <"$3/calls")" -v full="$(grep -c -e --simulate "$3/calls")" '{
        printf "%6.1f s of CPU, %6.1f s of wall time, %3d calls, %3d of them with --simulate: %s\n",
            $1 + $2, $3, calls, full, program }' "$3/time"
}

for cluster; do
    echo "$cluster"
    if [[ $cluster =~ ^([0-9]+)x([0-9]+)$ ]]; then
        python3 -B "$here/guests.py" "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}" >"$tmp/cib.xml"
        cluster=$tmp/cib.xml
    fi
    jobs=()
    for side in "${!programs[@]}"; do
        rm -rf "${tmp:?}/$side"
        measure "${programs[side]}" "$cluster" "$tmp/$side" &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job"; done
done
