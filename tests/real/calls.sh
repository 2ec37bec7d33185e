# shellcheck shell=bash disable=SC2154 # it is read after lib.sh
# calls.sh - calls Caucus on a testbed, directly or through the self-updating role.
export CAUCUS_RUNS=$work/runs

expect_exit() { # EXIT-CODE ARGUMENT...: leaves the output in $work/stdout and $work/stderr
    local code=0
    "$caucus" "${@:2}" >"$work/stdout" 2>"$work/stderr" </dev/null || code=$?
    [ $code = "$1" ] || fail "caucus ${*:2} ended with $code, not $1: $(cat "$work/stderr" "$work/stdout")"
}

# The last call's error message must name this node, path or other value.
expect_named() { grep -qF -e "$1" "$work/stderr" || fail "the message does not name $1: $(cat "$work/stderr")"; }

# ---- the role ----

role() { "$caucus" role "$1" testbed "${@:2}"; }
role_value() { role show --format json | jq -r "$1"; }
role_is() { [ "$(role_value "$1" 2>/dev/null)" = true ] || { sleep 2 && false; }; } # asking is expensive
await_role() { until_true 900 "$1" role_is "$2"; } # FAILURE CONDITION

# /root/renew installs Caucus as a package would, with new files in place of the old ones.
install_caucus() {
    local node
    for node in "${nodes[@]}"; do
        on "$node" sh -c 'cat >/root/renew && sh /root/renew' \
            <<<'cd /opt/caucus/bin && cp --remove-destination caucus caucus-run caucus-node /usr/local/bin/'
    done
}

add_role() { # [OPTION]...: the role runs only on request
    expect_exit 0 role add testbed --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" "$@"
}

run_role() { # EXIT-CODE
    local last
    last=$(role_value '.LastEnd | tojson')
    expect_exit 0 role run-now testbed
    await_role "the role's run must end" ".LastEnd != $last"
    role_is ".LastExitCode == $1" || fail "the role's run must exit with $1: $("$caucus" report show testbed)"
}
