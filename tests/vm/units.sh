#!/bin/bash
# units.sh - checks under a real systemd which failed units stop a run [SPEC 9.22]. It uses one virtual machine (lib.sh),
# which boots twice:
#
#   1. After the update's restart, a timer's job fails, and an on-demand service is not running. The run succeeds.
#   2. The next update breaks a daemon. The run stops.
#
# Exits with 77 where it cannot run.
set -euo pipefail
# shellcheck source=tests/vm/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
machines=(n1)
variant=sbd

put() { on n1 "echo $(base64 -w 0) | base64 -d >$1"; } # FILE: from standard input

# The timer's job is active until the restart, like a daemon, so only its timer tells them apart.
configure() {
    put /root/configure <<'END'
cd /etc/systemd/system
unit() { printf '[Service]\nExecStart=/bin/sh -ec "test ! -e /etc/broken-%s; exec sleep infinity"\n' $1 >$1.service; }
unit refresh
unit mail
unit on-demand
printf '[Install]\nWantedBy=multi-user.target\n' >>mail.service
printf '[Timer]\nOnBootSec=1\n[Install]\nWantedBy=timers.target\n' >refresh.timer
printf '%s\n' 'totem {' 'version: 2' 'cluster_name: vms' 'transport: udpu' 'token: 30000' '}' \
    'quorum {' 'provider: corosync_votequorum' '}' \
    'nodelist {' 'node {' 'name: n1' 'nodeid: 1' 'ring0_addr: 10.77.0.11' '}' '}' >/etc/corosync/corosync.conf
systemctl --quiet enable corosync pacemaker mail refresh.timer
systemctl start pacemaker mail on-demand refresh.timer
END
    on n1 sh -e /root/configure
}

# run NAME EXIT-CODE: a run whose one update is the script on standard input.
run() {
    local code=0
    put "/root/$1"
    ip netns exec vms env XDG_STATE_HOME="$work/home" "$CAUCUS" run "$work/cluster.json" --force --no-forecast \
        --reboot-timeout-minutes 20 --out "$work/$1" --cau-plugin-name exec \
        --cau-plugin-arguments "Id=$1;Command=/bin/sh;Argument=/root/$1" >"$work/$1.log" 2>&1 </dev/null || code=$?
    cat "$work/$1.log"
    [ $code = "$2" ] || fail "$1: the run ended with $code"
}
reports() { # NAME JQ-EXPRESSION
    jq -e ".ClusterResult | $2" "$work/$1/report.json" >/dev/null || fail "$1: the report must have $2"
}

up configure
on n1 crm_attribute --name stonith-enabled --update false
until_true "caucus does not reach the cluster" knows
[ "$(on n1 systemctl is-active refresh mail on-demand | xargs)" = 'active active active' ] || fail "the units do not run"

run job 0 <<<'touch /etc/broken-refresh; exit 194' # 194 asks for a restart
[ "$(on n1 'systemctl is-system-running; systemctl is-active refresh mail on-demand; true' | xargs)" = \
    'degraded failed active inactive' ] || fail "job: the units are not as intended after the restart"
reports job '.Status == "Succeeded" and [.Risks[].Message | scan("[^ ]*[.]service")] == ["refresh.service"]'
say "a timer's job that fails is a warning"

run daemon 1 <<<'touch /etc/broken-mail; systemctl restart mail; until systemctl is-failed mail; do sleep 1; done'
reports daemon '.ErrorRecordData.FullyQualifiedErrorId == "DaemonFailed"'
reports daemon '.NodeResults[0].ErrorRecordData | tostring | contains("mail.service")'
say "a daemon that the update breaks stops the run"
