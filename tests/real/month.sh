#!/bin/bash
# month.sh apt|dnf|zypper - a month has 30 updates, one of which breaks a real daemon through a library that it loads. Caucus
# names that library first. With --auto-rollback and no help the service returns, the next run brings the unrelated updates,
# and the vendor's fix ends the incident.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/shop.sh
. "$real/shop.sh"
export CAUCUS_RUNS=$work/runs
unrelated=(app{1..14} tool{1..14}) # the culprit is in the middle of the alphabet

unrelated_are() { # VERSION
    local node found
    for node in "${nodes[@]}"; do
        if [ "$manager" = apt ]; then
            found=$(on "$node" dpkg-query -W "${unrelated[@]}" | cut -f2 | sort -u | xargs)
        else
            found=$(on "$node" rpm -q --qf '%{VERSION}\n' "${unrelated[@]}" | sort -u | xargs)
        fi
        [ "$found" = "$1" ] || fail "the unrelated packages on $node must have version $1, have $found: $(cat "$work/log")"
    done
}

night() { # EXIT-CODE SHOP LIBSHOP UNRELATED: the versions that all nodes have afterwards
    local code=0 wanted="$1, $2 $2 $2, $3 $3 $3" found
    "$caucus" run testbed --force --no-forecast --auto-rollback --node-order node1,node2,node3 --recover-limit 30s \
        >"$work/log" 2>&1 || code=$?
    found="$code, $(versions_of shop), $(versions_of libshop)"
    [ "$found" = "$wanted" ] || fail "exit code, shop and libshop must be $wanted, are $found: $(cat "$work/log")"
    unrelated_are "$4"
    until_true 30 "3 servers must answer" servers_are 3
    "$caucus" status testbed --format json >"$work/status"
    say "exit code, shop and libshop: $found; unrelated: $4; $(jq '.Marks | length' "$work/status") marked"
}

shop_bed_up "$1"
build_daemon 1
build_library 1
for package in "${unrelated[@]}"; do build_package "$package" 1; done
publish_packages
server=/usr/sbin/shopd start_shop

# Debian's repositories have only the newest version. A rollback of dnf or zypper needs the old one there.
rm -f "$work"/repo/*.deb
build_daemon 2
build_library 2 "$missing_symbol"
for package in "${unrelated[@]}"; do build_package "$package" 2; done
publish_packages
night 1 1 1 1
check_json "$work/status" '.Marks | length == 1 and (.[0].Suspects | length == 30 and (.[:3] | tostring | test("libshop")))'
say "the first suspects: $(jq -c '.Marks[0].Suspects[:3]' "$work/status")"

night 1 1 1 2

rm -f "$work"/repo/libshop_*.deb
build_library 3
publish_packages
night 0 2 3 2
check_json "$work/status" '.Marks == []'

stop_client
check_at_rest
bed_down
say "all well"
