#!/bin/sh
# The next window finds out whether an updated node has crashed, or was rebooted in an orderly way [SPEC 11.1].
. tests/cli/paper_apt.sh

# rest VERSION: a run installs it on n1, and waits for tomorrow's window, because a gate holds n2 back.
rest() {
    release app "$1"
    # shellcheck disable=SC2016 # for the gate's shell
    night 5 --no-wait --turn-time 1m --not-now-limit 1s --window "$(hours -1 1)" \
        --gate 'command=[ $CAUCUS_NODE = n1 ] || exit 75'
}

# boot_after RECORD: n1 boots, and has that record in wtmp before the one of its boot.
boot_after() {
    cat /proc/sys/kernel/random/uuid >"$paper/n1/boot_id"
    for record in "$1" '[2] [00000] [~~  ] [reboot  ]'; do
        echo "$record [~   ] [6.1 ] [0.0.0.0 ] [$(date -u +%FT%T),000000+00:00]"
    done | utmpdump --reverse 2>/dev/null | install -D /dev/stdin "$paper/n1/var/log/wtmp"
}

cluster_with_apt 2
echo "an administrator's reboot is no failure"
rest 2
boot_after '[1] [00000] [~~  ] [shutdown]'
night 0 --max-failed-nodes 0
versions_are app '2 2'

echo "a crash is one, and keeps the update from the other node"
rest 3
boot_after '[2] [00000] [~~  ] [reboot  ]'
night 1 --max-failed-nodes 0
want "the crash must be reported: $(cat "$tmp/out")" grep -q 'n1.*NodeCrashed' "$tmp/out"
versions_are app '3 2'

finish "$checks checks"
