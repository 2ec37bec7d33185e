#!/bin/sh
# lint.sh [--since COMMIT] [BUILD] - clang-tidy (.clang-tidy) on all C that BUILD or the newest build compiles,
# ShellCheck (.shellcheckrc) on shell scripts, pyflakes on Python, mypy on typed Python, perl -c on Perl, eslint on
# JavaScript, ansible-lint on the collection.
# With --since, the first two check only the files that changed.sh prints.
# Ends with 1 when one of them finds something.
#
# .ci/run calls it, tests/run.sh does not: clang-tidy takes minutes. For one file: clang-tidy-22 -p build-ci FILE
set -eu
cd "$(dirname "$0")/.."
. tests/phase.sh

since=
if [ "${1-}" = --since ]; then
    since=${2:?--since needs a commit}
    shift 2
fi

# Filters a list of files by --since.
select_files() {
    if [ -n "$since" ]; then grep -Fxf "$logs/changed.txt"; else cat; fi
}
# Files whose first line fits a pattern.
begins() {
    find .ci core scenarios sim real-backend analysis tests -type f -size -200k -exec \
        awk -v like="$1" 'FNR == 1 && $0 ~ like { print FILENAME } { nextfile }' {} +
}
shell() {
    begins '^#!.*/(ba)?sh$|^# shellcheck shell=' | select_files | xargs -r shellcheck
}
perl_scripts() {
    begins '^#!.*perl' | xargs -n 1 perl -c
}
# A Node.js that is not Debian's does not look for Debian's modules by itself.
javascript() {
    NODE_PATH=/usr/share/nodejs eslint --no-eslintrc --config tests/eslint.json --format unix analysis tests
}
# Ansible finds the module only in an installed collection, and ansible-lint writes a cache into the home directory.
ansible_collection() (
    export HOME LC_ALL=C.UTF-8
    HOME=$(mktemp -d)
    trap 'rm -rf "$HOME"' EXIT
    mkdir -p "$HOME/.ansible/collections/ansible_collections/caucus"
    cp -r real-backend/dist/ansible "$HOME/.ansible/collections/ansible_collections/caucus/fleet"
    cd "$HOME/.ansible/collections/ansible_collections/caucus/fleet"
    ansible-lint --offline --strict --profile production </dev/null && ansible-doc caucus.fleet.update </dev/null
)
# What is made while building is not ours, and the samples of tests/tidy are meant to be bad. Any word is a finding,
# but for the count of those that .clang-tidy leaves out. clang does not know some flags of gcc.
c_files() {
    mkdir -p "$logs/lint"
    # A file that is compiled twice is checked once: on a second pass, clang-tidy no longer recognizes va_copy.
    jq 'unique_by(.file) |
        map(.command |= gsub(" -(fprofile-|mstringop-|-param=|fno-(inline-functions|move-loop|tree-loop)-)[^ ]*"; ""))' \
        "$logs/compile_commands.json" >"$logs/lint/compile_commands.json"
    # Each process has a filter of its own: it writes that count in pieces, which would mix with another's.
    # shellcheck disable=SC2016 # the inner shell expands it
    ! jq -r --arg top "$PWD/" '.[].file | ltrimstr($top)' "$logs/lint/compile_commands.json" |
        grep -v -e ^build -e /tidy/bad/ | select_files |
        xargs -r -P "$(nproc)" -n 1 sh -c 'clang-tidy-22 -p "$0" --quiet "$1" 2>&1 |
            grep -v "^[0-9]* warnings* generated[.]\$"' "$logs/lint" | grep .
}

# build-packaged has no tests.
newest=$(find build*/compile_commands.json ! -path 'build-packaged/*' -printf '%T@ %h\n' | sort -n | tail -n 1)
logs=${1:-${newest#* }}
[ -n "$logs" ] || { echo "lint.sh: there is no build here; tests/run.sh makes one" >&2; exit 1; }
phase lint-install sh tests/install.sh lint
[ -z "$since" ] || tests/changed.sh "$since" >"$logs/changed.txt"
phase lint-shell shell
phase lint-perl perl_scripts
phase lint-python find real-backend scenarios tests -name '*.py' -exec pyflakes3 '{}' +
phase lint-types mypy --strict --cache-dir "$logs/lint/mypy" tests/runner scenarios/campaigns tests/cli/programs
# With a cache, mypy 1.0 can take the "type: ignore" of an import for unused.
phase lint-ansible-types env MYPYPATH=real-backend/dist/ansible mypy --strict --ignore-missing-imports \
    --explicit-package-bases --cache-dir /dev/null real-backend/dist/ansible/plugins
phase lint-ansible ansible_collection
phase lint-js javascript
phase lint-c c_files
