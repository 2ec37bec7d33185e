#!/bin/sh
# The output that the README shows for `caucus verify` is true.
. tests/golden/rig.sh
. tests/golden/examples.sh
PATH=$(dirname "$CAUCUS"):$PATH

check_examples README.md 2
finish "the README shows true answers"
