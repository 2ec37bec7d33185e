# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with the tests
# client.sh - a client that writes to a database, and counts the acknowledged writes that are missing.
write_limit=4 write_pause=0.5 # in seconds

await() { # SECONDS COMMAND...
    local limit=$((SECONDS + $1))
    until "${@:2}" >/dev/null 2>&1; do
        [ $SECONDS -lt $limit ] || return 1
        sleep 1
    done
}

start_writing() {
    # shellcheck disable=SC2016 # the node's shell expands it
    outside bash -c 'touch /run/writing
        for ((id = EPOCHSECONDS * 100; ; id++)); do
            [ -e /run/writing ] || exit 0
            eval "timeout $1 $0" >/dev/null 2>&1 && echo "$id $EPOCHREALTIME"
            sleep "$2"
        done' "$write" "$write_limit" "$write_pause" >"$work/$name/writes" </dev/null &
    writer=$!
    started+=("$writer")
    await 400 wrote_more_than 0 || fail "$name: the client cannot write"
}
writes() { wc -l <"$work/$name/writes"; }
wrote_more_than() { [ "$(writes)" -gt "$1" ]; }
missing_writes() { # HOST: prints the acknowledged writes that it lacks
    local acknowledged
    acknowledged=$(cut -d ' ' -f 1 "$work/$name/writes" | sort)
    comm -23 <(echo "$acknowledged") <(stored "$1" | sort)
}
nothing_lost() { # sets lost: the acknowledged writes that some member lacks
    local node
    lost=$(for node in "${members[@]}"; do missing_writes "$node"; done | sort -u | wc -l)
    [ "$lost" = 0 ]
}
end_client() {
    outside rm /run/writing
    wait "$writer"
}
stop_writing() {
    await 120 wrote_more_than "$(writes)" || problem="the client cannot write"
    end_client
    await 180 nothing_lost || problem="writes are missing"
    outside crm_resource --wait --timeout 300s >/dev/null || problem="the cluster does not settle"
}
