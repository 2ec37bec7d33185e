#!/bin/sh
# Records the inputs of test_interrupted_run.sh with the program of a release:
#
#     CAUCUS=/path/to/released/caucus LEFT=$PWD/tests/released/RELEASE/left tests/released/record_interrupted.sh
#
# In each stage n1 is done and n3 is untouched. LEFT/STAGE gets the CIB, the files that all nodes store alike (runs/),
# and each node's own files.
: "${LEFT:?must name the directory to write}"
. tests/released/booting_cluster.sh

# kill_at HOOK PATTERN: the coordinator is killed when the argument of that hook of the paper cluster matches.
kill_at() {
    echo "case \$1 in $2) kill -KILL \$(cat $tmp/coordinator) 2>/dev/null || : ;; esac" >"$paper/$1"
}

start_and_wait() {
    start_update
    echo "$coordinator" >"$tmp/coordinator"
    wait "$coordinator" || :
}

# store STAGE UPDATED REBOOTED
store() {
    sleep 3 # the helpers finish what they have begun
    flock "$paper/lock" true
    updated "$2"
    want "the restarted nodes must be '$3'" [ "$(xargs <"$paper/rebooted")" = "$3" ]
    mkdir -p "$LEFT/$1"
    cp "$paper/cib" "$LEFT/$1/cib.xml"
    cp -r "$paper/n3/var/lib/caucus/runs" "$LEFT/$1/"
    for node in n1 n2 n3; do
        mkdir "$LEFT/$1/$node"
        cp "$paper/$node/boot_id" "$LEFT/$1/$node/"
        (cd "$paper/$node" && find . '(' -name exec-done -o -name 'installed-*' -o -name epoch -o -name restart-required ')' \
            -exec cp --parents -t "$LEFT/$1/$node" {} +)
    done
}

new_cluster
kill_at agent '*standby@n2*'
start_and_wait
store draining n1 n1

new_cluster
kill_at installer n2
start_and_wait
store installing 'n1 n2' n1

new_cluster
kill_at on_reboot n2
start_and_wait
store restarting 'n1 n2' 'n1 n2'

new_cluster
start_update --soak 20s
await logged 'n2 .*pauses before the next node'
kill -KILL "$coordinator"
store soaking 'n1 n2' 'n1 n2'

# The successor finishes n1, and then waits for a window that is long enough for n2.
new_cluster
kill_at installer n1
start_and_wait
start_update --take-over --no-wait --turn-time 3h --window "$(hours -1 1)" --window "$(hours 3 9)"
exits 5
store waiting n1 n1

finish "recorded in $LEFT"
