#!/bin/bash
# remove.sh - `caucus remove` on three real nodes that have had a run and the self-updating role: the configuration and
# the nodes' files are as before, and a new run works. So does a run after the configuration was restored by hand.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"

traces() {
    for node in "${nodes[@]}"; do
        on "$node" find / /run -xdev -iname '*caucus*' | sort -u | sed "s/^/$node /"
    done
}
update() { expect_exit 0 run testbed --profile "$work/bed/profile.json" --force --no-forecast; }

jq '.updates |= .[:1] | .roles |= [first, last]' "$real/three.json" >"$work/scenario.json"
bed_up "$work/scenario.json"
remember_packages
install_caucus
cib configuration >"$work/before.xml"
traces >"$work/before.txt"

update
add_role --max-failed-nodes 0
expect_exit 0 remove testbed --force --delete-history --delete-old-packages
cat "$work/stdout"
until_true 30 "the helpers did not end" no_helpers
cib configuration | diff "$work/before.xml" - || fail "the configuration is not as it was"
traces | diff "$work/before.txt" - || fail "files are left on the nodes"
on node1 crm_resource --wait >/dev/null
! cib status | grep caucus || fail "the status still mentions Caucus"
say "the configuration and the files are as they were"

forget_updates
update
check_installed_once
expect_exit 0 recover testbed --force # raises the lock's number
on node1 cibadmin --replace --scope configuration --xml-pipe <"$work/before.xml"
forget_updates
update
check_installed_once
check_at_rest
bed_down
say "all well"
