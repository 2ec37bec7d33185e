#!/bin/sh
# interruptions.sh [COUNT]: for COUNT seeds [100], interrupts a run on a paper cluster, and then does only what
# `caucus status` prints. Every reachable node must be updated after at most two commands, and a planned run must
# install only the plan's version. CAUCUS_SEEDS lists other seeds. A seed modulo 10 is the kind of interruption.
export CAUCUS_SEEDS="${CAUCUS_SEEDS:-$(seq "${1:-100}")}" # paper.sh starts this script again, without arguments
. tests/cli/paper_continue.sh

# pick WORD...: sets $picked to the next random one.
pick() {
    random=$(((random * 1103515245 + 12345) % 2147483648))
    shift $((random / 65536 % $#))
    picked=$1
}

has_progressed() {
    [ "$(grep -c '^[0-9:]\{8\} ' "$tmp/log")" -ge "$1" ] && ls "$paper"/n1/var/lib/caucus/runs/*/advice-options.json >/dev/null 2>&1
}

# begin OPTION...: starts the run, with a plan if one was picked.
begin() {
    set -- --reboot-timeout-minutes 5s --node-order "$(echo "$order" | paste -sd,)" "$@"
    if [ "$planned" = no ]; then
        coordinate root@n1 --force --progress --no-forecast --cau-plugin-name repo "$@" ${no_wait:+"$no_wait"}
        return
    fi
    make_plan 0 --runs 10 --jobs 1 "$@"
    coordinate --plan "$plan" --force --progress ${no_wait:+"$no_wait"}
}

interrupt() {
    no_wait=
    case $kind in
    failure)
        echo "[ -e $tmp/go ] || { echo 'the archive is away' >&2 && exit 1; }" >"$tmp/on-scan"
        echo "[ \$1 != $victim ] || cp $tmp/on-scan $paper/$victim/" >"$paper/installer"
        begin --max-failed-nodes 0 --max-retries-per-node 0
        ;;
    window)
        printf '#!/bin/sh\n[ "$CAUCUS_NODE" != %s ] || [ -e %s ] || exit 75\n' "$victim" "$tmp/go" | install /dev/stdin "$tmp/gate"
        no_wait=--no-wait
        begin --gate "command=$tmp/gate" --not-now-limit 1s --turn-time 1m --window "$(window_around_now)"
        ;;
    *)
        echo "[ \$1 != $(echo "$order" | tail -n 1) ] || until [ -e $tmp/go ]; do sleep 0.1; done" >"$paper/installer"
        begin
        await has_progressed "$moment"
        sleep "$delay"
        ;;
    esac
    case $kind in
    *stop*) ends 0 stop root@n1 ;;
    *pause*) ends 0 pause root@n1 ;;
    signal) kill -TERM "$coordinator" ;;
    abort) kill -TERM "$coordinator" && sleep 0.1 && { kill -TERM "$coordinator" 2>/dev/null || :; } ;;
    esac
    case $kind in *kill | machine) kill -KILL "$coordinator" 2>/dev/null || : ;; esac
    case $kind in failure | window) ;; *) touch "$tmp/go" ;; esac
    [ "$kind" = pause ] || wait "$coordinator" || :
    [ "$kind" != machine ] || lose_machine 10
    touch "$tmp/go"
}

follow_status() {
    commands=0
    while ends 0 status root@n1 --details && ! is_updated; do
        cat "$tmp/out" >>"$tmp/story"
        # Nobody brings back a lost node here, so the step for that case comes first.
        command=$( (grep '^Next .*cannot return' "$tmp/out" || grep '^Next' "$tmp/out") | sed -n 's/.*`\(caucus [^`]*\)`.*/\1/p' | head -n 1)
        [ -n "$command" ] && [ $((commands += 1)) -le 2 ] || return 1
        eval "$command" >>"$tmp/story" 2>&1 || echo "exit code $?" >>"$tmp/story"
        wait "$coordinator" 2>/dev/null || :
    done
}

is_updated() {
    while read -r node; do
        [ -s "$paper/$node/installed" ] && ! placement | grep -qF " standby@$node " || return 1
    done <"$paper/members"
    "$CAUCUS" lock show root@n1 --quiet
}

for seed in $CAUCUS_SEEDS; do
    random=$((seed * 7919))
    set -- kill machine stop signal abort pause pause+kill stop+kill failure window
    shift $((seed % 10))
    kind=$1
    pick 1 && pick no yes && planned=$picked
    pick none add_node remove_node dies && change=$picked
    count=$([ "$change" = dies ] && echo 5 || echo 3) # quorum must spare a node beside the lost one
    pick $(seq "$count") && order=$( (seq -f 'n%g' "$picked" "$count" && seq -f 'n%g' $((picked - 1))))
    # shellcheck disable=SC2046 # one argument for each node
    pick $(echo "$order" | sed '1d;$d') && victim=$picked
    pick $(seq $((count * 5))) && moment=$picked
    pick 0 0.02 0.05 0.1 0.2 && delay=$picked
    trial="seed $seed: $kind at line $moment, plan: $planned, from ${order%%[!n0-9]*}, $change"

    echo 'app 2' >"$paper/repo"
    cluster_with_repo "$count"
    interrupt
    echo 'app 3' >"$paper/repo"
    cp "$tmp/log" "$tmp/story"
    [ "$change" = none ] || "$change" "n$count"
    if follow_status && { [ "$planned" = no ] || [ "$(sort -u "$paper"/n?/installed)" = app=2 ]; }; then
        echo "$trial: $commands commands"
        checks=$((checks + 1))
    else
        fail "$trial: $(cat "$tmp/story") $(grep . "$paper"/n?/installed)"
    fi
done

finish "$checks checks"
