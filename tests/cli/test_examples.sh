#!/bin/sh
# A scenario may be given by the name of an example, from any directory. The user's own files come first.
. tests/golden/rig.sh
top=$PWD
cd "$tmp"

# expands_to NAME ARGUMENT
expands_to() {
    ends 0 scenario expand "$2"
    want "$2 must be the scenario $1" [ "$(jq -r .name "$tmp/out")" = "$1" ]
}

expands_to shop shop
want "a bare name needs no note" [ ! -s "$tmp/err" ]
expands_to shop shop.json
expect_wording "$tmp/err" shop.json # the example stands in for a missing file
expands_to real-01-clean real-01-clean
expands_to disk-full disk-full
ends 65 scenario expand ./shop.json
expect_refusal 65 'no-such-example: ' scenario expand no-such-example

# Paths of version 0.1.0, before the scenarios were sorted into directories.
expands_to disk-full "$top/scenarios/disk-full.json"
expands_to real-01-clean "$top/scenarios/real-01-clean.json"

mkdir shop # as after `caucus simulate shop --out shop`
expands_to shop shop
cp "$top/scenarios/canary.json" shop.json
expands_to canary shop
expands_to canary shop.json
want "the user's own file needs no note" [ ! -s "$tmp/err" ]
finish "$checks checks"
