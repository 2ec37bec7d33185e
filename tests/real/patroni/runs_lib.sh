# shellcheck shell=bash disable=SC2154 # lib.sh sets the variables
# runs_lib.sh - what the tests of runs on Patroni check. Follows lib.sh.

export CAUCUS_RUNS=$work/runs

fingerprint() { # prints the files and units of Patroni on all its nodes
    local node
    for node in "${copies[@]}"; do
        on "$node" sh -c 'cd /etc && find patroni systemd/system -path "*patroni*" -printf "%p %m %u %g\n" | sort
            cat patroni/*.yml | cksum; systemctl is-enabled patroni; systemctl is-active patroni'
    done
}
is_banned() { on "$1" grep -q 'nofailover: true' /etc/patroni/config.yml 2>/dev/null; }
patroni_is() { [ "$(on "$1" systemctl is-active patroni 2>/dev/null)" = "$2" ]; } # NODE STATE
is_drained() { is_banned "$1" && patroni_is "$1" inactive; }
is_replica() { [ "$(sql_on "$1" 'select pg_is_in_recovery()' 2>/dev/null)" = t ]; }
version_on() { on "$1" dpkg-query -W -f '${Version}' tb-app; }
expect_versions() { # VERSION...: of the nodes with Patroni
    local node found=()
    for node in "${copies[@]}"; do found+=("$(version_on "$node")"); done
    [ "${found[*]}" = "$*" ] || fail "the nodes have the versions ${found[*]}, not $*"
}
expect_no_loss() {
    stop_client
    [ "$lost" = 0 ] || fail "$lost acknowledged writes are lost"
}
expect_as_before() { # since `before=$(fingerprint)`
    await_streaming
    diff <(echo "$before") <(fingerprint) || fail "the files or units of Patroni have changed"
    check_answer 0 '.Findings == []' check testbed --skip auto-updates
}
expect_no_pacemaker() { # FILE...
    ! grep -iE 'pacemaker|corosync|crm_|cibadmin|stonith|fenc' "$@" || fail "a message speaks of Pacemaker"
}
# In quorum mode, the commits on a new primary wait until a standby follows it, or until Patroni's next cycle needs none.
# Plans and reports end the outage with the promotion, so the client may measure up to one cycle more.
expect_close() { # WHAT SECONDS MEASURED: within 25 % or 5 s
    local cycle=0
    say "$1: $2 s; the client measured $3 s"
    ! on node1 grep -q 'synchronous_mode: quorum' /etc/patroni/config.yml || cycle=10
    awk -v a="$2" -v b="$3" -v cycle=$cycle 'BEGIN { d = a > b ? a - b : b - a - cycle; exit !(d <= 5 || d <= b / 4) }' ||
        fail "that is too far apart"
}
longest_pause() { printf '%s\n' 0 "${pauses[@]}" | sort -n | tail -n 1; }
report_of() { echo "$work/$1/run/report.json"; }
reported_downtime() { # NAME
    jq '.ClusterResult.Services[0].DownDuration | split(":") | map(tonumber) | .[0] * 3600 + .[1] * 60 + .[2]' \
        "$(report_of "$1")"
}
check_messages() { # NAME
    "$caucus" report "$work/$1/run" --format text >"$work/$1/summary"
    "$caucus" status testbed >"$work/$1/status" 2>&1 || true
    expect_no_pacemaker "$work/$1"/{talk,summary,status,records,run/report.json,run/report.html}
    check_replay "$work/$1/run"
}
ctl() { on node1 patronictl -c /etc/patroni/config.yml "$@"; }
is() { [ "$("${@:2}" 2>/dev/null)" = "$1" ]; } # OUTPUT COMMAND...
expect_text() { # PATTERN FILE
    grep -qE -e "$1" "$2" || fail "no '$1' in $2: $(cat "$2")"
}
