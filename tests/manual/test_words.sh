#!/bin/sh
# The manual stays within its limit of words.
exec python3 -B tests/manual/pages.py words
