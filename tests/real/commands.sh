#!/bin/bash
# commands.sh [TRIES] - `caucus lock take testbed -- COMMAND` on real nodes: in each try two commands of this account
# and a run begin together. The commands run one after the other, and the run is refused. The witness is the order in
# which the commands themselves wrote down that they began and ended.
# Then test_expiry.c, which moves its clock, checks on the same cluster that a silent lock expires after an hour.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
tries=${1-5}
bed_up --nodes 3
export work

command_of() { # NAME: holds the lock until the run has been refused
    "$caucus" lock take testbed --reason "job-$1" --wait 5m -- \
        sh -c 'echo "begin $1" >>"$work/log"; until [ -e "$work/go" ]; do sleep 0.1; done; echo "end $1" >>"$work/log"' sh "$1" >"$work/$1" 2>&1
}
refused=0
for ((try = 1; try <= tries; try++)); do
    : >"$work/log"
    rm -f "$work/go"
    command_of first & first=$!
    command_of second & second=$!
    started+=("$first" "$second")
    until_true 120 "a command has the lock" test -s "$work/log"
    code=0
    "$caucus" run testbed --force --cau-plugin-name exec --cau-plugin-arguments \
        "Id=beside-$try;Command=/bin/true" --out "$work/run-$try" >"$work/run" 2>&1 || code=$?
    [ $code = 75 ] || fail "try $try: a run beside a command ended with $code: $(cat "$work/run")"
    grep -q "job-$(cut -d ' ' -f 2 "$work/log")" "$work/run" || fail "try $try: the refusal does not say who has the lock: $(cat "$work/run")"
    refused=$((refused + 1))
    touch "$work/go"
    wait "$first" || fail "try $try: the first command: $(cat "$work/first")"
    wait "$second" || fail "try $try: the second command: $(cat "$work/second")"
    order=$(cut -d ' ' -f 1 "$work/log" | tr '\n' ' ')
    [ "$order" = "begin end begin end " ] || fail "try $try: they ran beside each other: $(tr '\n' ',' <"$work/log")"
done
check_answer 0 '.Phase == "Free"' lock show testbed
say "$tries times two commands ran one after the other, and a run beside them was refused $refused times"

"$tools/real.expiry" testbed || fail "the lock does not expire as it should"
check_at_rest
bed_down
