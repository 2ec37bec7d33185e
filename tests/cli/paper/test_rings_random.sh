#!/bin/sh
# Plays random histories of three rings, and judges each play by the nodes' package databases alone. A history has releases,
# bad ones among them, changes by hand, and rollbacks. CAUCUS_SEEDS="7 8" selects histories.
. tests/cli/paper_rings.sh
seeds='10 21' # an update that breaks production, and a downgrade on test
packages='app tls db'
mkdir "$tmp/pool"

# draw WORD...: sets $drawn to one of them.
draw() {
    random=$(((random * 1103515245 + 12345) % 2147483648))
    shift $((random / 65536 % $#))
    drawn=$1
}

# ---- the judge ----

# Prints lines of RING CLUSTER NODE PACKAGE VERSION. The clusters are in the order in which a play updates them.
list_installed() {
    for each in $clusters; do
        for node in n1 n2; do
            dpkg-query --admindir="$tmp/$each/$node/apt/dpkg" -W -f "${each#?} $each $node \${Package} \${Version}\n"
        done
    done
}

# A ring does not change after the next has begun, so the state after a play shows what each ring was given. The files
# `bad` and `rejected` have lines of CLUSTER PACKAGE VERSION: what would break a cluster, and what has broken it or was undone.
judge_play() {
    awk -v rejections="$tmp/rejected" '
        FILENAME ~ /bad$/ { bad[$0] = 1; next }
        FILENAME ~ /rejected$/ { rejected[$2 " " $3] = $1; next }
        FILENAME ~ /before$/ { before[$0] = 1; next }
        {
            update = $4 " " $5
            is_bad = ($2 " " update) in bad
            if (!($0 in before)) {
                for (ring = $1 - 1; ring > 0 && !nodes[ring, $4]; ring--) continue
                if ($1 > 1 && (ring == 0 || nodes[ring, update] != nodes[ring, $4])) print "not approved:", $0
                if (broken_ring && broken_ring < $1) print "approved by a broken ring:", $0
                if (update in rejected && rejected[update] != $2) print "rejected by " rejected[update] ":", $0
                if (is_bad) { rejected[update] = $2; print $2, update >>rejections }
            }
            nodes[$1, $4]++
            nodes[$1, update]++
            if (is_bad && !broken_ring) broken_ring = $1
        }' "$tmp/bad" "$tmp/rejected" "$tmp/before" "$tmp/after"
}

# Prints what lacks the first ring's version.
list_behind() {
    awk '$1 == 1 && !($4 in kept) { kept[$4] = $5 } $4 in kept && $5 != kept[$4]' "$tmp/after"
}

# ---- events ----

play() {
    list_installed >"$tmp/before"
    run_rings --forks 1 -e caucus_rings=ring1,ring2,ring3 "$@"
    list_installed >"$tmp/after"
    echo "  play $*: $(jq -r 'map([.outcome, .updates[]?] | join(" ")) | join(", ")' "$home/results")"
    violations=$(judge_play)
    want "history $seed: $violations" [ -z "$violations" ]
    expect_no_match "$home/output" -i -e traceback -e 'unexpected failure'
}

# publish PACKAGE [RING]: a new version, which breaks the clusters of that ring.
publish() {
    version=$((version + 1))
    echo "  release $1 $version${2:+, which breaks ring $2}"
    release "$1" $version ${2:+broken "?$2"}
    cp "$paper/archive/${1}_${version}_all.deb" "$tmp/pool"
    for each in $clusters; do
        [ "${each#?}" != "${2-}" ] || echo "$each $1 $version" >>"$tmp/bad"
    done
}

# shellcheck disable=SC2086 # lists of words
change_by_hand() {
    draw $clusters a1 && cluster=$drawn
    draw $packages app && package=$drawn
    draw "$cluster" "$cluster" "$cluster/n2" && target=$drawn
    draw newest newest oldest && wanted=1
    [ "$drawn" = oldest ] || wanted=$(find "$tmp/pool" -name "${package}_*" -printf '%f\n' | cut -d_ -f2 | sort -n | tail -n 1)
    draw unhold hold
    if ! grep -qx "$cluster $package $wanted" "$tmp/bad" && ! grep -q "^$cluster " "$tmp/rejected"; then
        echo "  $target: install $package $wanted, $drawn"
        by_hand "$target" sh -c "dpkg -i $tmp/pool/${package}_${wanted}_all.deb && apt-mark $drawn $package"
    fi
}

# Rolls back the last cluster that the play has changed. Caucus may refuse that.
roll_back_last() {
    cluster=$(grep -vxFf "$tmp/before" "$tmp/after" | tail -n 1 | cut -d ' ' -f 2)
    [ -n "$cluster" ] || return 0
    "$CAUCUS" rollback "$files/$cluster.json" --force --no-forecast --nodes n1 >"$tmp/out" 2>&1 || :
    list_installed | grep -vxFf - "$tmp/after" | cut -d ' ' -f 2,4,5 | tee -a "$tmp/rejected" | sed 's/^/  rolled back: /'
}

# A cluster's name ends with the number of its ring.
begin_history() {
    random=$((seed * 2654435761 % 2147483648)) version=1
    for each in "$tmp"/[ab][123]; do [ ! -e "$each" ] || mv "$each" "$(mktemp -d)"; done # a helper may still be ending
    rm -rf "$files" "$home/inventory" "$tmp"/pool/* "$paper"/archive/*
    : >"$tmp/bad"
    : >"$tmp/rejected"
    draw true '' && keeps_old=$drawn
    draw 'a1 a2 a3 b3' 'a1 a2 a3 b3' 'a1 a2 b2 a3' 'a1 b1 a2 a3' && clusters=$drawn
    echo "history $seed: $clusters${keeps_old:+; the archive keeps old versions}"
    for package in $packages; do release "$package" 1; done
    cp "$paper"/archive/*.deb "$tmp/pool"
    for cluster in $clusters; do
        add_pair "$cluster" "ring${cluster#?}"
        draw with without
        [ "$drawn" = without ] || by_hand "$cluster" dpkg -i "$tmp/pool/db_1_all.deb"
    done
}

# The holds end, and the vendor replaces what was bad or rolled back. Everything else must arrive as it is.
end_history() {
    for cluster in $clusters; do by_hand "$cluster" sh -c 'apt-mark showhold | xargs -r apt-mark unhold'; done
    for package in $packages; do
        ! grep -q " $package " "$tmp/bad" "$tmp/rejected" || publish "$package"
    done
    play
    [ "$ansible_code" = 0 ] && [ -z "$(list_behind)" ] || play # for the suspects that the first has released
    want "history $seed: the last play must succeed: $(jq -r '.[].msg' "$home/results")" [ "$ansible_code" = 0 ]
    want "history $seed: these are behind: $(list_behind)" [ -z "$(list_behind)" ]
}

for seed in ${CAUCUS_SEEDS-$seeds}; do
    begin_history
    draw '' '' 1 2 3 3 && publish app "$drawn"
    draw tls db && publish "$drawn"
    change_by_hand
    draw all all all ring1 '!ring3' '!b?' && play --limit "$drawn"
    draw roll_back_last change_by_hand change_by_hand && $drawn
    draw app tls '' '' && [ -z "$drawn" ] || publish "$drawn"
    change_by_hand
    draw all '!ring1' '!ring1' 'b?' && play --limit "$drawn"
    end_history
done

finish "random rings: $checks checks"
