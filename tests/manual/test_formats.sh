#!/bin/sh
# Every command that answers a question has --format json.
exec python3 -B tests/manual/formats.py "$CAUCUS"
