# shellcheck shell=bash
# What the tests in a browser share: the program, a folder to work in with the modules of npm, and one for pictures.
set -euo pipefail
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck disable=SC2034 # for the script that reads this
caucus=${CAUCUS:-${CAUCUS_BUILD:-$top/build}/bin/caucus}
work=$(mktemp -d "${TMPDIR:-/tmp}/caucus-look.XXXXXX")
trap 'rm -rf "$work"' EXIT
keep=${1:-$work/pictures}
[ $# -gt 0 ] || export NO_PICTURES=1 # screenshots of whole pages are slow, and would be deleted
mkdir -p "$keep"
keep=$(cd "$keep" && pwd)

for program in chromium npm node; do
    command -v "$program" >/dev/null || { echo "skipped: $program is missing"; exit 77; }
done
cp "$top/tests/report/package.json" "$work"
npm install --prefix "$work" --no-audit --no-fund --engine-strict >"$work/npm" 2>&1 ||
    { echo "skipped: npm cannot install: $(tail -n 1 "$work/npm")"; exit 77; }
