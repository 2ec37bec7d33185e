#!/bin/sh
# The relative links in all pages lead to files and headings that exist.
exec python3 -B tests/manual/pages.py links
