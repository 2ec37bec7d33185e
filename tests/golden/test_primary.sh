#!/bin/sh
# A database's primary is moved once in a run: its node comes last, and the role stays where it went. With CAU's own
# failback it comes back, and clients see a second interruption.
. tests/golden/rig.sh
without_pictures

# moves MODE: how often the primary was moved.
moves() {
    run "$tmp/$1" scenarios/cases/primary-last.json --engine heap --set "policy.failback_mode=$1" &&
        "$CAUCUS" report "$tmp/$1" --format csv --table roles | awk -F, '$1 == "primary" { print $4 }'
}

want "KeepPromoted: the primary is moved once" [ "$(moves KeepPromoted)" = 1 ]
want "Immediate: the primary is moved, and comes back" [ "$(moves Immediate)" = 2 ]
finish "the primary is moved once"
