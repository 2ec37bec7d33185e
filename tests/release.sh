#!/bin/sh
# release.sh [OPTION]... [PART | TEST | PATTERN]... - runs the release gate, or other tests; see --help and README.md.
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
command -v python3 >/dev/null || sh "$top/tests/install.sh" test
exec python3 -B "$top/tests/runner/main.py" "$@"
