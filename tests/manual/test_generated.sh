#!/bin/sh
# The generated pages and the schemas are current, and the keys and their descriptions match.
exec python3 -B tests/manual/generate.py --check "$CAUCUS"
