#!/bin/sh
# The first command on a system without apt, and a helper that links but cannot start.
. tests/golden/rig.sh
mkdir "$tmp/bin" "$tmp/tests"
cp tests/install.sh "$tmp/tests/"
sed 's|/usr/include/simgrid|/missing|' tests/packages.txt >"$tmp/tests/packages.txt"
for tool in sh awk grep dirname; do ln -s "$(command -v $tool)" "$tmp/bin/"; done
has() { for tool; do install /dev/null "$tmp/bin/$tool"; done; }
installs() { PATH=$tmp/bin sh "$tmp/tests/install.sh" build >"$tmp/log" 2>&1; }

has gcc cmake zypper
! installs || fail "it must stop without Ninja"
expect_match "$tmp/log" 'zypper install ninja pkg-config$'
has dnf
! installs || fail "it must stop without Ninja"
expect_match "$tmp/log" 'dnf install ninja-build pkgconf-pkg-config$'
has ninja pkg-config
want "it must go on without SimGrid and gnuplot" installs
expect_match "$tmp/log" '^Left out: .*gnuplot'

starts() { cmake "-DHELPER=$1" -P real-backend/dist/try_helper.cmake >"$tmp/log" 2>&1; }
cp "$CAUCUS-node" "$tmp/good"
want "the real helper must pass" starts "$tmp/good"
printf '#!/bin/sh\nkill -SEGV $$\n' | install /dev/stdin "$tmp/bad"
! starts "$tmp/bad" || fail "a helper that crashes must fail the build"
want "it must not be left behind" [ ! -e "$tmp/bad" ]
want "the build must make that test" grep -q try_helper.cmake "$CAUCUS_BUILD/build.ninja"

finish "$checks checks"
