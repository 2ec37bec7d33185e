#!/bin/sh
# caucus policy rare: the exact probability lies in its interval, processes change nothing, the exit code says what is
# shown.
. tests/lib/checks.sh
cp scenarios/rare/*.json "$tmp" # whose path has no space
cd "$tmp"

# call CODE WORDS...: `caucus policy rare WORDS`.
call() {
    call_want=$1
    shift
    ends "$call_want" policy rare "$@"
}

twelve="--on twelve-with-a-poor-update.json"
# shellcheck disable=SC2086 # two words
call 0 $twelve --require 'P(failed)<1e-3' --half-width 30% --seed 3 --jobs 1 --format json
cp out one
# 1.12e-4 is the binomial law's: five of twelve, each with 4.5 %
# the truth lies in the interval
expect_json out '.Low < 1.1194e-4 and .High > 1.1194e-4 and .Low > 0 and .High < 1e-3 and .Shown'
# as sure as asked
expect_json out '(.High - .Low) / 2 <= 0.3 * .Probability'
# far less work than counting
expect_json out '.Gain > 10 and .PlainRuns > 100000'
# its levels
expect_json out '.Levels == "failures" and (.Reached | length) >= 5 and .Reached[2].Copies > 1'
# shellcheck disable=SC2086
call 0 $twelve --require 'P(failed)<1e-3' --half-width 0.3 --seed 3 --jobs 3 --format json
want "the same from three processes" cmp one out
# shellcheck disable=SC2086
call 1 $twelve --require 'P(failed)<1e-5' --half-width 50% --seed 3
expect_wording out '^P(failed)<1e-5: FAIL: .*splitting'
want "the levels are told" grep -q '^ *4  *[0-9]* *[0-9]*  0\.' out
# shellcheck disable=SC2086
call 1 $twelve --require 'P(quorum_lost)<1e-5' --roots 100
expect_wording out 'INCONCLUSIVE: .* 0 .* 0\.037\b' # what never happened is bounded as if it were counted
seven="--on seven-that-seldom-crash.json"
# shellcheck disable=SC2086
call 0 $seven --require 'P(quorum_lost)<1e-2' --roots 2000 --seed 2 --format json
# an interval below the limit passes, however wide
expect_json out '.Sure == false and .High < 1e-2 and .Shown'
# votes lead to lost quorum
expect_json out '.Levels == "votes" and .Reached[0].Runs == 2000 and .Hits > 0'
printf '{"max_retries_per_node":64}\n' >many.json
# shellcheck disable=SC2086
call 1 many.json $twelve --require 'P(failed)<1e-3' --roots 50
want "a profile is put over the scenario" grep -q '^Policy     many.json$' out

# forecast chooses: counting where a few thousand runs decide, splitting where a million would be needed.
ends 1 forecast twelve-with-a-poor-update.json --require 'P(failed)<1e-5' --require 'P(node_failed)<90%' --format json
# two methods
expect_json out '.Runs == 2000 and
    [.Requirements[] | .Method, .Verdict] == ["splitting", "FAIL", "counting", "PASS"] and
    (.Requirements[0] | .Low < 1.1194e-4 and .High > 1.1194e-4)'
ends 0 forecast twelve-with-a-poor-update.json --require 'P(node_failed)<45%' --format json
# 42.5 % needs more runs to tell from 45 %
expect_json out '.Runs > 2000'
call 0 --help
want "help" grep -q '^usage: caucus policy rare' out
finish "rare: $checks checks"
