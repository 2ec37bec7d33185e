# shellcheck shell=bash disable=SC2154 # work is lib.sh's
# unpack.sh - Debian's packages for the nodes of a testbed, which have no route to a mirror. Read after lib.sh.

# unpack_packages "NODE..." SKIPPED PACKAGE...: an apt with a private state downloads what the nodes' dpkg lacks.
# The packages are only unpacked, so their scripts start nothing. Files whose names match SKIPPED, an extended regular
# expression, are left out.
unpack_packages() {
    local targets=$1 skipped=$2 apt=$work/apt node deb
    local options=(-qq -o "Dir::State=$apt" -o "Dir::State::status=$apt/status" -o "Dir::Cache=$apt"
        -o "Dir::Etc::SourceList=$apt/sources.list" -o "Dir::Etc::SourceParts=$apt/none" -o APT::Sandbox::User=root)
    shift 2
    mkdir -p "$apt"/{lists/partial,archives/partial,none,tree}
    on "${targets%% *}" cat /var/lib/dpkg/status >"$apt/status"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
        "${CAUCUS_TESTBED_MIRROR:-http://deb.debian.org/debian} ${CAUCUS_TESTBED_SUITE:-bookworm} main" >"$apt/sources.list"
    apt-get "${options[@]}" --error-on=any update || skip "Debian's mirror cannot be reached"
    apt-get "${options[@]}" install --download-only --no-install-recommends "$@" >/dev/null
    for deb in "$apt"/archives/*.deb; do
        [[ ${deb##*/} =~ $skipped ]] || dpkg-deb --extract "$deb" "$apt/tree"
    done
    rm -rf "$apt"/tree/usr/share/{doc,man,locale}
    for node in $targets; do
        tar -C "$apt/tree" -c . | on "$node" tar -C / -x --no-same-owner --keep-directory-symlink --no-overwrite-dir
    done
    rm -rf "$apt"
}
