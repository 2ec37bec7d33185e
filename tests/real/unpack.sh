# shellcheck shell=bash disable=SC2154 # work is lib.sh's
# unpack.sh - Debian's packages for the nodes of a testbed, which have no route to a mirror. Read after lib.sh.

# download_packages NODE SUITE APT-ARGUMENT...: an apt with a private state downloads what that command would install
# on the node, into $work/apt/archives.
download_packages() {
    local apt=$work/apt
    local options=(-qq -o "Dir::State=$apt" -o "Dir::State::status=$apt/status" -o "Dir::Cache=$apt"
        -o "Dir::Etc::SourceList=$apt/sources.list" -o "Dir::Etc::SourceParts=$apt/none" -o APT::Sandbox::User=root
        -o Acquire::Languages=none)
    mkdir -p "$apt"/{lists/partial,archives/partial,none}
    on "$1" cat /var/lib/dpkg/status >"$apt/status"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
        "${CAUCUS_TESTBED_MIRROR:-http://deb.debian.org/debian} $2 main" >"$apt/sources.list"
    apt-get "${options[@]}" --error-on=any update || skip "Debian's mirror cannot be reached"
    apt-get "${options[@]}" --download-only --no-install-recommends "${@:3}" >/dev/null
}

# unpack_packages "NODE..." SKIPPED PACKAGE...
# The packages are only unpacked, so their scripts start nothing. Files whose names match SKIPPED, an extended regular
# expression, are left out.
unpack_packages() {
    local targets=$1 skipped=$2 apt=$work/apt node deb
    download_packages "${targets%% *}" "$(on "${targets%% *}" sed -n s/^VERSION_CODENAME=//p /etc/os-release)" install "${@:3}"
    for deb in "$apt"/archives/*.deb; do
        [[ ${deb##*/} =~ $skipped ]] || dpkg-deb --extract "$deb" "$apt/tree"
    done
    # The tests write their own configuration, and need nothing else of this.
    rm -rf "$apt"/tree/usr/{share/{doc,man,locale,postgresql/*/man},lib/postgresql/*/lib/bitcode,bin/{aria_*,myisam*}} \
        "$apt"/tree/{etc/{mysql,redis,init.d},lib/systemd}
    for node in $targets; do
        tar -C "$apt/tree" -c . | on "$node" tar -C / -x --no-same-owner --keep-directory-symlink --no-overwrite-dir
    done
    rm -rf "$apt"
}

# Leaves out the JIT compiler, which is large.
unpack_database() { # PACKAGE...
    unpack_packages "${nodes[*]}" '^(libllvm|libz3|locales)' "$@"
}

index_debs() { # DIRECTORY: makes it a repository for apt
    local file
    for file in "$1"/*.deb; do
        dpkg-deb --field "$file"
        printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "${file##*/}" "$(stat -c %s "$file")" "$(sha256sum <"$file")"
    done >"$1/Packages"
    printf 'Date: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru)" "$(sha256sum <"$1/Packages")" \
        "$(stat -c %s "$1/Packages")" >"$1/Release"
}
