# shellcheck shell=sh disable=SC2154 # tmp is the rig's
# Read after the rig: this machine as a cluster of one, with all that its helper keeps below a directory of its own.
mkdir "$tmp/stand-ins" "$tmp/node"
printf '#!/bin/sh\n[ "%s" != is-system-running ] || echo running\n' "\$1" >"$tmp/stand-ins/systemctl"
chmod +x "$tmp/stand-ins/systemctl"
export PATH="$tmp/stand-ins:$PATH" CAUCUS_NODE_ROOT="$tmp/node" CAUCUS_RUNS="$tmp/runs" no_proxy=127.0.0.1
updates=0

# update CODE PROGRAM [OPTION]...: a run whose one update is that program.
update() {
    update_code=$1 update_program=$2 updates=$((updates + 1))
    shift 2
    ends "$update_code" run local --backend local --force --cau-plugin-name exec \
        --cau-plugin-arguments "Id=u$updates;Command='[\"$update_program\"]'" "$@"
}

has() {
    want "$1 must have: $2" grep -q -e "$2" "$1"
}
