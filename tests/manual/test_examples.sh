#!/bin/sh
# Each command in the manual prints what the page shows, or is marked as needing more; see examples.py.
exec python3 -B tests/manual/examples.py "$CAUCUS_BUILD"
