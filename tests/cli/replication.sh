# shellcheck shell=bash disable=SC2154 # the test sets work and helper
# replication.sh - a node in $work whose resources are in $work/cib.xml, and its reports on replication.
fail() { echo "FAILED  $*"; exit 1; }
frozen=()
freeze() { frozen=("$@"); kill -STOP "$@"; }
thaw() { kill -CONT "${frozen[@]}"; frozen=(); }

mkdir "$work/bin" "$work/proc"
for tool in cibadmin crm_resource; do
    printf '#!/bin/sh\necho "$*" >>%s/asked\nCIB_file=%s/cib.xml exec %s "$@"\n' "$work" "$work" "$(command -v $tool)" \
        >"$work/bin/$tool"
done
for tool in systemctl corosync-cmapctl corosync-quorumtool; do printf '#!/bin/sh\nexit 1\n' >"$work/bin/$tool"; done
chmod +x "$work"/bin/*

pairs() { # ID NAME=VALUE...
    local id=$1 pair
    shift
    echo "<instance_attributes id='$id-p'>"
    for pair; do echo "<nvpair id='$id-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
    echo "</instance_attributes>"
}
resource() { # ID TYPE NAME=VALUE...
    echo "<clone id='$1-clone'><primitive id='$1' class='ocf' provider='heartbeat' type='$2'>$(pairs "$1" "${@:3}")</primitive></clone>"
}
history() { echo "<lrm_resource id='$1' class='ocf' provider='heartbeat' type='$2'/>"; }

start_session() {
    coproc session { CAUCUS_NODE_ROOT=$work PATH=$work/bin:$PATH "$helper" session; }
    n=1
    echo '{"n":1,"verb":"Watch"}' >&"${session[1]}"
}
stop_session() {
    [ ${#frozen[@]} = 0 ] || kill -CONT "${frozen[@]}"
    end_session
}
end_session() {
    if [ -n "${session_PID-}" ]; then
        kill "$session_PID" # and its watcher ends with its pipe
        wait "$session_PID" || true
    fi
}
next_report() { # JQ-CONDITION of a look; sets report
    local line
    while read -r -t 300 line <&"${session[0]}"; do
        if report=$(jq -er "select(.kind == \"Look\") | .look | select($1) | .node.replication // \"\"" <<<"$line"); then
            return
        fi
    done
    fail "no look with $1"
}
look() {
    n=$((n + 1))
    echo "{\"n\":$n,\"verb\":\"Look\"}" >&"${session[1]}"
    next_report ".asked == $n"
}
has() { grep -qxP "$1\t\Q$2\E\t$3" <<<"$report"; } # SERVICE STANDBY PATTERN
reports() { # WHAT SERVICE STANDBY PATTERN: sooner or later
    local limit=$((SECONDS + 300))
    until look && has "${@:2}"; do
        [ $SECONDS -lt $limit ] || fail "$1: $report"
        sleep 0.2
    done
    echo "ok      $1"
}
