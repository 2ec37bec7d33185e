#!/bin/sh
# audit.sh CAUCUS - the time of `caucus report audit` and of `caucus status` for a list of 40 paper clusters. Each is a pair
# with real apt and twelve runs of 40 updates, one of them rolled back, and every login takes a second. Fails if the median
# of an audit is more than twice that of the status. The clusters share this machine's processors.
if [ -z "${CAUCUS_PAPER:-}" ]; then
    [ $# = 1 ] || { echo "usage: tests/bench/audit.sh CAUCUS" >&2 && exit 64; }
    "$(dirname "$0")/build.sh" "$1"
    CAUCUS=$(realpath "$(command -v "$1")")
    export CAUCUS
fi
. tests/cli/paper_apt.sh
. tests/cli/paper_fleet.sh

# release_libraries VERSION: 39 packages, which the next `release` adds to the index.
release_libraries() {
    rm -f "$paper"/archive/lib*.deb
    install -d -m 755 "$tmp/library/DEBIAN"
    for number in $(seq 39); do
        printf '%s\n' "Package: lib$number" "Version: $1" 'Architecture: all' 'Maintainer: Test <test@example.invalid>' \
            'Description: a test' >"$tmp/library/DEBIAN/control"
        dpkg-deb --root-owner-group -Znone -b "$tmp/library" "$paper/archive" >/dev/null
    done
}

cluster_with_apt 2
separate_docs
release_libraries 1
for node in n1 n2; do "$paper/$node/enter" dpkg -i "$paper"/archive/lib*.deb >/dev/null; done
for month in $(seq 2 13); do
    release_libraries "$month"
    cve=CVE-2026-$((1000 + month)) release tls "$month"
    night 0 --retry-suspects --out "$tmp/run$month"
    [ "$month" != 6 ] || ends 0 rollback root@n1 "$(jq -r .ClusterResult.RunId "$tmp/run6/report.json")" --force --nodes n1,n2
done
for name in $(seq -f 'pair%02g' 40); do
    copy_cluster "$name"
    sed -i "s|$paper/|$tmp/$name/|g" "$tmp/$name"/n?/enter
    echo 'sleep 1' >"$tmp/$name/login"
    echo "$tmp/$name.json" >>"$tmp/list"
done

# measure SERIES ARGUMENT...
measure() {
    series=$1
    shift
    /usr/bin/time -a -o "$tmp/$series" -f '%e s, with %U + %S s of CPU time' "$CAUCUS" "$@" --list "$tmp/list" --format json >"$tmp/out"
    echo "$series: $(tail -n 1 "$tmp/$series")"
}

median() {
    sort -n "$tmp/$1" | awk 'NR == 2 { print $1 }'
}

for _ in 1 2 3; do
    measure status status
    is '[.Clusters[] | select(.Status != null)] | length' 40
    measure cve report audit --cve CVE-2026-1006
    is '[.Clusters[].Nodes[] | select(.State == "Fixed" and .Packages[0].Changes[0].Rollback != null)] | length' 80
    measure package report audit --package tls
    is '[.Clusters[].Nodes[].Packages[].Changes[]] | length' 960
done
ratio=$(jq -n "([$(median cve), $(median package)] | max) / $(median status) * 100 | ceil / 100")
want "an audit takes $ratio times as long as the status" [ "$(jq -n "$ratio <= 2")" = true ]
finish "an audit takes $ratio times as long as the status"
