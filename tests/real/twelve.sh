#!/bin/bash
# twelve.sh [--keep DIR] [NAME|FILE...] - plays scenarios/testbed/real-*.json (or those whose file name contains a NAME, or
# any FILE.json) twice: simulated, and on real nodes in a testbed of this machine; prints what came of each.
#
# Every one must end as it expects in both worlds (`expect` in the file, and nothing left behind), with the same
# outcome, result per node and number of restarts, and `caucus compare` must find the same decisions, except as listed in
# is_known_difference. CAUCUS_BUILD is the build directory. --keep leaves everything in DIR; NAME.compare says where
# decisions differ.
# Exit: 0 all equal apart from known differences, 1 something else differs, 77 this machine cannot run a testbed.
set -uo pipefail
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
bin=${CAUCUS_BUILD:-$top/build}/bin
keep=
if [ "${1-}" = --keep ]; then
    keep=${2:?--keep DIR}
    shift 2
    mkdir -p "$keep"
fi
work=${keep:-$(mktemp -d "${TMPDIR:-/tmp}/caucus-twelve.XXXXXX")}
[ -n "$keep" ] || trap 'rm -rf "$work"' EXIT

# A report as one line of words: exit, outcome, reason, each node, restarts of all.
line() { # EXIT REPORT
    jq -r --arg exit "$1" '.ClusterResult | [$exit, .Status, (.ErrorRecordData.FullyQualifiedErrorId // "-"),
        ([.NodeResults[] | "\(.Node)=\(.Status)" + (.NodeRebootResult |
            if . != null and .SoftBootStatus != "NotEnabled" then "/\(.BootType)/\(.SoftBootStatus)" else "" end)] |
            sort | join(",")),
        ([.NodeResults[].Restarts] | add)] | join(" ")' "$2" 2>/dev/null || echo "$1 none - - -"
}
seconds() { # REPORT: how long the run took
    jq -r '.ClusterResult.RunDuration | split(":") | (.[0] | tonumber) * 3600 + (.[1] | tonumber) * 60 +
        (.[2] | tonumber) | round' "$1" 2>/dev/null || echo -
}
drain_order() { awk 'NF == 3 && $3 == "Suspending" && !seen[$2]++ { print $2 }' "$1/trace.txt"; } # RUN-DIRECTORY

# Whether `compare` finds differences only at steps where the model is known to differ. It shows the first difference of
# each node, so the later decisions of these nodes are not compared.
is_known_difference() { # NAME
    local steps='{}' any_order=false
    case $1 in
        real-02-*) steps='{"node3": 11}' ;; # whether ssh or the cluster notices the crash first
        # a3 sees the fencing in progress, and the roles of site b stay where they prefer to run
        real-07-*) steps='{"a3": 13, "b1": 20, "b2": 20}' ;;
        # a failback with nothing to move, which is sent if the last poll does not show the node's maintenance
        real-13-*) steps='{"node1": 19, "node2": 19, "node3": 19}' ;;
        real-29-*) steps='{"node1": 20}' ;; # whether a poll falls into the second before the fencing
        real-32-*) steps='{"node1": 18}' ;; # whether ssh or the cluster notices the crash first
        back) steps='{"node1": 20}' ;; # whether the failback answers before it is canceled
        real-20-*) # two drains that begin together may end in either order
            [ "$(drain_order "$work/$1.sim")" != "$(drain_order "$work/$1.real/c1")" ] || any_order=true ;;
        *) return 1 ;;
    esac
    [ "$("$bin/caucus" compare "$work/$1.sim" "$work/$1.real/c1" --format json |
        jq --argjson steps "$steps" --argjson any_order $any_order '(.SameOrder or $any_order) and
            all(.A.Nodes[]; .Same or (.DiffersAtStep // 0) == $steps[.Name])')" = true ]
}

# The testbed builds a role that is only `promoted` as a clone with a replica on every node. Prints the scenario with
# these replicas, so that the simulator gets the same cluster.
add_replicas() { # FILE
    jq 'del(.expect) | .nodes as $nodes | .roles |= [.[]? | if .promoted and (.promotable | not) then
        ($nodes | (numbers | "node\(range(1; . + 1))"), .[]?.name) as $node |
        . + {service: .name, name: "\(.name)-\($node)", node: $node, promotable: true, promoted: ($node == .node)}
        else . end]' "$1"
}

files=()
[ $# -gt 0 ] || set -- real-
for word in "$@"; do
    case $word in
        *.json) [ ! -e "$word" ] || files+=("$word") ;;
        *) for file in "$top"/scenarios/testbed/real-*"${word#real-}"*.json; do [ ! -e "$file" ] || files+=("$file"); done ;;
    esac
done
[ ${#files[@]} -gt 0 ] || { echo "twelve.sh: no scenario is called like that" >&2; exit 64; }

worst=0 same_outcomes=0 same_decisions=0
printf '%-28s %-5s %4s %-16s %-24s %8s %6s  %s\n' scenario world exit outcome reason restarts secs nodes
for file in "${files[@]}"; do
    name=$(basename "$file" .json)
    verdict=equal
    if [ -n "${CAUCUS_TESTBED_PACKAGES-}" ]; then # `compare` needs the same name of the plug-in in both worlds
        sed "s/\"apt\"/\"$CAUCUS_TESTBED_PACKAGES\"/g" "$file" >"$work/$name.json"
        file=$work/$name.json
    fi

    "$bin/caucus" scenario test "$file" >"$work/$name.test" 2>&1 || verdict="not as expected in simulation"
    rm -rf "${work:?}/$name.sim" "${work:?}/$name.real"
    add_replicas "$file" >"$work/$name.sim.json"
    "$bin/caucus" simulate "$work/$name.sim.json" --engine heap --out "$work/$name.sim" >/dev/null 2>&1
    sim=$(line $? "$work/$name.sim/report.json")

    "$bin/caucus-testbed" run "$file" --out "$work/$name.real" >"$work/$name.out" 2>"$work/$name.err"
    code=$?
    if [ $code = 77 ]; then
        tail -n 1 "$work/$name.err"
        exit 77
    fi
    [ $code = 0 ] || verdict="not as expected on the testbed"
    real=$(line "$(cat "$work/$name.real/exit" 2>/dev/null || echo -)" "$work/$name.real/report.json")

    for world in sim real; do
        read -r exit outcome reason nodes restarts <<<"${!world}"
        printf '%-28s %-5s %4s %-16s %-24s %8s %6s  %s\n' "$name" $world "$exit" "$outcome" "$reason" \
            "$restarts" "$(seconds "$work/$name.$world/report.json")" "$nodes"
    done
    [ "$verdict" != equal ] || [ "$sim" = "$real" ] || verdict="simulation and testbed differ"
    [ "$verdict" = equal ] || worst=1
    [ "$sim" != "$real" ] || same_outcomes=$((same_outcomes + 1))
    if "$bin/caucus" compare "$work/$name.sim" "$work/$name.real/c1" >"$work/$name.compare" 2>&1; then
        same_decisions=$((same_decisions + 1))
    else
        verdict="${verdict/#equal/equal outcome}, other decisions"
        if is_known_difference "$name"; then verdict+=" (known)"; else worst=1; fi
    fi
    printf '%-28s %s\n' "$name" "$verdict"
    if [ "$verdict" != equal ]; then
        grep -h '^different: \|: expected\|violated' "$work/$name.out" "$work/$name.test" | sed 's/^/    /'
        grep -A 5 ' differs at step ' "$work/$name.compare" | head -n 12 | sed 's/^/    /'
        [ $code = 1 ] || [ $code = 0 ] || tail -n 3 "$work/$name.err" | sed 's/^/    /'
    fi
done
echo "of ${#files[@]} scenarios, $same_outcomes have the same outcome and $same_decisions the same decisions"
exit $worst
