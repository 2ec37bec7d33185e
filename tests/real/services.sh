#!/bin/bash
# services.sh - the keys for services that scenarios/testbed/real-*.json leave out, in both worlds: live migration, allowed
# nodes, an unmanaged role, promotion scores, late elections, and an update of the cluster stack.
real=$(dirname "${BASH_SOURCE[0]}")
exec "$real/twelve.sh" "$@" "$real"/services/*.json
