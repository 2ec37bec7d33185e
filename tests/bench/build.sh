#!/bin/sh
# build.sh CAUCUS... - prints how each program was optimized, as recorded in its build directory.
# Figures come from `cmake --preset bench && cmake --build --preset bench`, which optimizes as the packages do.
for program; do
    commands=$(dirname "$(realpath "$(command -v "$program")")")/../compile_commands.json
    flags=$(grep -s '"command":.*/sim/run/' "$commands" | head -n 1 |
        grep -oE -e ' -(O[0-9gs]|flto|fprofile-use|fsanitize|-coverage)' | xargs)
    case $flags in
    *-flto*) ;;
    *) flags="${flags:-no optimization flags}, without link-time optimization" ;;
    esac
    ! grep -qs -e ' -Og .*/sim/cmd/' "$commands" || flags="$flags, and -Og outside the simulation"
    [ -e "$commands" ] || flags="unknown, because it is not in a build directory"
    echo "build     $program: $flags"
done
