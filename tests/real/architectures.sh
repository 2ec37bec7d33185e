#!/bin/bash
# Builds the helper for each other architecture whose cross compiler and qemu-user are installed. Each one is copied
# to a folder that stands for a node, and there takes, shows and releases a lock under emulation.
set -euo pipefail
. "$(dirname "$0")/lib.sh"

machines=()
for machine in ppc64le s390x aarch64; do
    if [ $machine != "$(uname -m)" ] && hash "${machine/ppc/powerpc}-linux-gnu-gcc" "qemu-$machine" 2>/dev/null; then
        machines+=("$machine")
    fi
done
[ ${#machines[@]} -gt 0 ] || skip "needs qemu-user and a cross compiler of core/manual/BUILDING.md"

mkdir -p "$work/build/bin"
cp "$caucus" "$caucus-run" "$caucus-node" "$work/build/bin"
cd "$work"
{
    cmake -S "$real/../.." -B build -G Ninja -DCMAKE_BUILD_TYPE=Debug -DCAUCUS_TESTS=OFF -DCAUCUS_WERROR=ON \
        -DCAUCUS_HELPERS="$(IFS=';' && echo "${machines[*]}")" &&
        cmake --build build --target "${machines[@]/#/helper_}"
} >log 2>&1 || fail "the build: $(tail -n 30 log)"

cat >build/bin/ssh <<'END'
#!/bin/bash
machine=${*: -2:1} command=${*: -1}
command=${command//'$(uname -m)'/$machine}
command=${command//'/var/lib/caucus/bin'/$machine/bin}
[ -z "$(ls "$machine/bin")" ] || command=${command/"exec $machine/"/exec qemu-$machine $machine/}
CAUCUS_NODE_ROOT=$PWD/$machine exec sh -c "$command"
END
chmod 755 build/bin/ssh
PATH=$work/build/bin:$PATH

for machine in "${machines[@]}"; do
    mkdir -p "$machine/bin"
    caucus lock take "$machine" --backend local --reason "new disks"
    cmp "build/bin/caucus-node.$machine" "$machine"/bin/* || fail "$machine got another helper"
    [[ $(caucus lock show "$machine" --backend local) = *"new disks"* ]] || fail "$machine does not show its lock"
    caucus lock release "$machine" --backend local
done
say "the helpers for ${machines[*]} work"
