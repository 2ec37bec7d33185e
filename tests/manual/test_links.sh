#!/bin/sh
# The relative links in all pages lead to files and headings that exist, and the README or the index lists every page.
python3 -B tests/manual/pages.py links && python3 -B tests/manual/pages.py index
