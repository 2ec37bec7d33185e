# shellcheck shell=sh
# A folder with one C file too many, one that is just full, and tests, which may be as many as they like.
for folder in core/driver/26 core/cli/25 tests/unit/26; do
    mkdir -p "${folder%/*}"
    for i in $(seq "${folder##*/}"); do
        : >"${folder%/*}/$i.c"
    done
done
