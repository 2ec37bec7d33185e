# shellcheck shell=bash disable=SC2154,SC2034 # it shares variables with apt_box.sh and its readers
# judge_box.sh - for tests that generate nodes from seeds, and compare the plug-in apt with apt-get itself.

# Runs the script for each seed of $SEEDS (FIRST..LAST), in a new root. Returns only there, with $seed set.
each_seed() { # SCRIPT
    if [ -z "${seed-}" ]; then
        local status=0
        for seed in $(seq "${SEEDS%..*}" "${SEEDS#*..}"); do seed=$seed "$1" || status=$?; done
        exit $status
    fi
    make_deb_root "$1"
    RANDOM=$seed
}

pick() { # WORD...: sets $picked to one of them
    shift $((RANDOM % $#))
    picked=$1
}

# Runs a command, and then discards what it has changed in these directories of the root.
on_a_copy() { # COMMAND DIRECTORY...
    local directory
    for directory in "${@:2}"; do
        mkdir -p "$BOX/copy/$directory"
        cp -aT "$root/$directory" "$BOX/copy/$directory"
        mount --bind "$BOX/copy/$directory" "$root/$directory"
    done
    "$1"
    for directory in "${@:2}"; do umount "$root/$directory"; done
}

same() { # WHAT EXPECTED-FILE FOUND-FILE
    holds "$1" cmp "$2" "$3"
    diff "$2" "$3" || true
}
