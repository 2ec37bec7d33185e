#!/bin/bash
# moves.sh [CLUSTER...] - who moves where, foreseen and real: each cluster of moves/ is captured and simulated, then
# updated for real; for each drain the places of all roles are compared, once the roles of the node are gone. The
# coordinator has no Pacemaker tools: a node's are asked.
#
# Prints a line for each drain. Exit code 1: one went otherwise.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
clusters=("$@")
[ $# -gt 0 ] || clusters=(shop office lab)

# What runs where, a line each: "ROLE NODE", with "ROLE/promoted". A group goes by its own name, an instance of a
# clone by that of its resource, as in a scenario.
places_in() { # XML
    awk '
        function value(name) { return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : "" }
        /<clone / { clone = 1 }  /<\/clone>/ { clone = 0 }
        /<group / { group = value("id") }  /<\/group>/ { group = "" }
        /<resource / {
            role = group != "" && !clone ? group : value("id")
            sub(/:.*/, "", role)
            if (value("role") ~ /Promoted|Master/ && value("role") != "Unpromoted") role = role "/promoted"
            counts = value("active") == "true" && value("resource_agent") !~ /^stonith:/
        }
        /<node / && counts && /cached=/ { print role, value("name") }' "$1" | sort -u
}

# The same of a simulated run, at the end of each drain: FOLDER/NODE.
foresee() { # SCENARIO RUN-DIRECTORY FOLDER
    mkdir -p "$3"
    { jq -r '.roles[] | "role \(.name) \(.node) \(if .promotable then .service // .name else "-" end)"' "$1"
      jq -r -s 'sort_by(.Timestamp)[] | if .State == "Up" or .State == "Redundant" then "serves \(.Service) \(.Node)"
          else "\(.Event) \(.Role // "-") \(.Node)" end' "$2/services.ndjson" "$2/world.ndjson"; } |
        awk -v folder="$3" '
            $1 == "role" { at[$2] = $3; plain[$2] = $2; sub(/@[0-9]+$/, "", plain[$2]); replica_of[$2] = $4 }
            $1 == "serves" { primary[$2] = $3 }
            $1 == "role_started" { at[$2] = $3 }
            $1 == "role_stopped" { at[$2] = "" }
            $1 == "resumed" {
                file = folder "/" $3
                printf "" >file
                for (role in at) if (at[role] != "")
                    print plain[role] (primary[replica_of[role]] == at[role] ? "/promoted" : ""), at[role] | ("sort -u >" file)
                close("sort -u >" file)
            }'
}

# Each node records the cluster's state when its installation begins, which is what its drain came to.
record_drains() {
    for node in "${nodes[@]}"; do
        on "$node" sh -c 'cat >/etc/apt/apt.conf.d/drained' <<'END'
DPkg::Pre-Invoke {"crm_resource --wait --timeout 120; crm_mon -1 --output-as=xml >/var/tmp/drained";};
END
    done
}
collect_drains() { # FOLDER
    mkdir -p "$1"
    for node in "${nodes[@]}"; do
        on "$node" sh -c 'cat /var/tmp/drained && rm /var/tmp/drained' >"$work/view"
        ! grep -q "<node name=\"$node\" .*online=\"true\" standby=\"true\" .*resources_running=\"0\"" "$work/view" ||
            places_in "$work/view" >"$1/$node"
    done
}

load() { # CLUSTER: its resources and constraints are the testbed's
    local section
    for section in constraints resources; do
        printf '<%s/>' "$section" | on "${nodes[0]}" cibadmin --replace --scope "$section" --xml-pipe
    done
    on "${nodes[0]}" crm_resource --wait --timeout 120
    for section in resources constraints; do
        sed -n "/<$section>/,/<\/$section>/p" "$real/moves/$1.xml" |
            on "${nodes[0]}" cibadmin --replace --scope "$section" --xml-pipe
    done
    on "${nodes[0]}" crm_resource --wait --timeout 120
}

mkdir "$work/without"
for tool in crm_simulate cibadmin crm_mon; do
    printf '#!/bin/sh\nexit 127\n' >"$work/without/$tool"
    chmod +x "$work/without/$tool"
done
bed_up "$real/moves/nodes.json" --bare
remember_packages
record_drains
drains=0 equal=0
for cluster in "${clusters[@]}"; do
    load "$cluster"
    options=(--nodes "$(IFS=,; echo "${nodes[*]}")")
    [ "$cluster" != lab ] || options+=(--force-pause-and-drain) # a role there has no other place
    PATH=$work/without:$PATH "$caucus" capture testbed --out "$work/$cluster.json" 2>"$work/assumed" ||
        fail "$cluster cannot be captured: $(cat "$work/assumed")"
    jq -e .placement "$work/$cluster.json" >/dev/null || fail "$cluster: no node was asked who moves where: $(cat "$work/assumed")"
    "$caucus" simulate "$work/$cluster.json" "${options[@]}" --engine heap --out "$work/$cluster.sim" >/dev/null ||
        fail "$cluster: the simulated run ended with $?"
    foresee "$work/$cluster.json" "$work/$cluster.sim" "$work/$cluster.foreseen"
    run_start "$cluster" "${options[@]}"
    check_exit "$cluster" 0
    collect_drains "$work/$cluster.seen"
    for node in "${nodes[@]}"; do
        drains=$((drains + 1))
        if [ ! -s "$work/$cluster.seen/$node" ]; then
            echo "$cluster $node: nobody saw it drained"
        elif diff "$work/$cluster.foreseen/$node" "$work/$cluster.seen/$node" >"$work/differs"; then
            equal=$((equal + 1))
            echo "$cluster $node: equal, $(wc -l <"$work/$cluster.seen/$node") roles"
        else
            echo "$cluster $node: different: $(sed -n 's/^</foreseen/p; s/^>/real/p' "$work/differs" | paste -s -d ';')"
        fi
    done
    forget_updates
done
check_at_rest
bed_down
echo "$equal of $drains drains went as foreseen"
[ "$equal" = "$drains" ]
