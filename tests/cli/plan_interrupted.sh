#!/bin/sh
# plan_interrupted.sh [FIRST..LAST]: for each seed, interrupts a planned run at some moment and in some way, publishes
# newer packages, and follows the printed steps. No node may get a version that the plan lacks, and all get the plan's.
# shellcheck disable=SC2016 # backquotes of the text
export SEEDS="${1:-${SEEDS:-1..20}}" # paper.sh starts this script again, without arguments
. tests/cli/paper_plan.sh
mkdir "$tmp/bin" # without pictures, which only take time
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$CAUCUS-sim" "$tmp/bin/"
CAUCUS=$tmp/bin/caucus

caucus() {
    case $* in
    'run --resume') "$CAUCUS" "$@" ;;
    *) "$CAUCUS" "$@" --force ;;
    esac
}

new_cluster() {
    cluster_with_repo 2
    echo 'app 2' >"$paper/repo"
    echo 'sleep 0.3' >"$paper/installer"
}

# A run's moments are the lines of its trace.
count_moments() {
    cat "$tmp"/runs/*/trace.txt 2>/dev/null | wc -l
}

is_running() {
    kill -0 "$coordinator" 2>/dev/null && [ "$(cut -d' ' -f3 "/proc/$coordinator/stat")" != Z ]
}

expire_lock() {
    stamp=$(flock "$paper/lock" grep -o 'name="caucus-lock" value="[^"]*' "$paper/cib" | grep -oE '\b[0-9]{13}\b') || return 0
    flock "$paper/lock" sed -i "/name=\"caucus-lock\"/s/$stamp/$((stamp - 600000))/" "$paper/cib"
}

# interrupt WAY
interrupt() {
    case $1 in
    signal) kill -TERM "$coordinator" ;;
    stop) "$CAUCUS" stop root@n1 ;;
    two_signals) kill -TERM "$coordinator" && sleep 0.1 && kill -TERM "$coordinator" ;;
    kill | lost_machine) kill -KILL "$coordinator" ;;
    esac >/dev/null 2>&1 || :
    wait "$coordinator" || :
    if [ "$1" = lost_machine ]; then
        rm -rf "$tmp/runs"
        sleep 1 # a write of the lock may be under way
        expire_lock
    fi
}

# find_step FILE: prints its first advised run. A lost machine cannot resume one.
find_step() {
    grep '^Next' "$1" | grep -o '`caucus run [^`]*`' | tr -d '`' |
        if [ "$way" = lost_machine ]; then grep -v -e --resume; else cat; fi | head -n 1
}

new_cluster
make_plan 0 --node-order n1,n2 --runs 10 --jobs 1
ends 0 run --plan "$plan" --force
moments=$(count_moments) followed=0

for seed in $(seq "${SEEDS%..*}" "${SEEDS#*..}"); do
    # Consecutive seeds spread evenly over the run, and take the ways in turn.
    moment=$((1 + seed * 618 % 1000 * moments / 1000))
    way=$(echo signal stop two_signals kill lost_machine | cut -d' ' -f$((1 + seed % 5)))
    new_cluster
    coordinate --plan "$plan" --force
    while [ "$(count_moments)" -lt "$moment" ] && is_running; do sleep 0.02; done
    interrupt "$way"
    printf 'app 3\nlib 5\n' >"$paper/repo"
    echo "seed $seed: $way at moment $moment of $moments"

    step=
    [ $((seed % 2)) = 0 ] || step=$(find_step "$tmp/log") # the others ask `status`
    for _ in 1 2 3; do
        [ -n "$step" ] || { ends 0 status root@n1 && step=$(find_step "$tmp/out"); }
        [ -n "$step" ] || break
        echo "    $step"
        eval "$step" >>"$tmp/log" 2>&1 || :
        step='' followed=$((followed + 1))
    done

    cat "$paper"/n?/installed >"$tmp/installed"
    expect_no_match "$tmp/installed" -vx app=2
    [ ! -s "$tmp/installed" ] || all_have app=2 # a run that had not begun leaves nothing to continue
    ends 0 status root@n1 --format json
    is '[.RunState, .Next, .Marks]' '["RunNotInProgress",[],[]]'
done

need $(((${SEEDS#*..} - ${SEEDS%..*} + 1) / 2)) "steps to follow" "$followed"
finish "$checks checks, $followed steps followed"
