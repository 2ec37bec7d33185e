#!/bin/sh
# changed.sh COMMIT - prints the files that are new or changed since COMMIT, including uncommitted changes.
# For a changed header, it adds one C file that includes it. It prints all files if git does not know COMMIT, as in a
# shallow clone or an archive, or if a linter's configuration has changed.
set -eu
[ $# = 1 ] || { echo "usage: tests/changed.sh COMMIT" >&2 && exit 64; }
cd "$(dirname "$0")/.."

if ! git diff --quiet "$1" -- .clang-tidy .shellcheckrc 2>/dev/null; then
    find .ci core scenarios sim real-backend analysis tests -type f
    exit
fi

# Prints a C file that includes the header $1, directly or through other headers, or nothing if there is none.
find_includer() {
    headers=$1
    for _ in 1 2 3 4; do
        files=$(echo "$headers" | sed 's/.*/#include "&"/' | git grep --untracked -lFf - -- '*.[ch]') || return 0
        echo "$files" | grep -m 1 '[.]c$' && return 0
        headers=$files
    done
}

{ git diff --name-only --diff-filter=d "$1" -- && git ls-files --others --exclude-standard; } | while read -r file; do
    echo "$file"
    case $file in *.h | *.def) find_includer "$file" ;; esac
done | sort -u
