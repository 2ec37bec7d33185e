#!/bin/sh
# `caucus remove` on a single machine, whose lock and waiting runs are files.
. tests/lib/checks.sh
. tests/cli/alone.sh
state=$tmp/node/var/lib/caucus

remove() {
    remove_code=$1
    shift
    ends "$remove_code" remove local --backend local --force --delete-history "$@"
}

update 0 /bin/true
ends 0 lock take local --backend local
remove 75
ends 0 lock release local --backend local

touch "$state/waiting-0a1b2c3d-0000-4000-8000-0123456789ab"
remove 4
rm "$state"/waiting-*

echo pacemaker >"$state/stack-stopped"
remove 4
rm "$state/stack-stopped"
want "the refusals must delete nothing" [ -e "$state/store.json" ]

# A link among the old packages is not followed.
mkdir -p "$state/undo" "$tmp/mine"
touch "$tmp/mine/file"
ln -s "$tmp/mine" "$state/undo/0a1b2c3d-0000-4000-8000-0123456789ab"
remove 0 --delete-old-packages
want "nothing may be left: $(find "$tmp/node")" [ -z "$(cd "$tmp/node" && find . -path '*caucus*')" ]
want "the link's target must stay" [ -e "$tmp/mine/file" ]
remove 0
update 0 /bin/true

finish "Caucus is removed from a single machine"
