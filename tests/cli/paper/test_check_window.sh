#!/bin/sh
# `caucus check`, and so `caucus plan`, judges a window with a date by today, not by the start of a simulation.
. tests/cli/paper_check.sh
delayed_pair "$(primitive web)"

check 0 --window "$(date -u -d tomorrow +%F) UTC"
check 1 --window "$(date -u -d '2 days ago' +%F) UTC"

finish "windows with a date are judged by today"
