#!/bin/sh
# Shows that scripts.py can fail: in a small tree it must report exactly the planted mistakes.
. tests/golden/rig.sh
check=$PWD/tests/tidy/scripts.py
cd "$tmp"

# script PATH [LINE]...
script() {
    script_path=$1
    shift
    mkdir -p "$(dirname "$script_path")"
    printf '%s\n' '#!/bin/sh' "$@" >"$script_path"
    chmod +x "$script_path"
}

script .ci/run tests/by_ci.sh
script tests/by_ci.sh
# shellcheck disable=SC2016 # the sample's own variable
script tests/a/registered.sh '. "$here/library.sh"' '# tests/a/in_comment.sh'
echo tests/b/helper.sh >tests/a/library.sh
script tests/b/helper.sh
script tests/b/by_hand.sh
script tests/released/1234567/cmd.sh

script tests/a/in_comment.sh
script tests/a/helper.sh # only its name is that of a script that is run
script tests/a/forgotten tests/a/behind_forgotten.sh
script tests/a/behind_forgotten.sh
script tests/a/not_executable.sh
chmod -x tests/a/not_executable.sh

mkdir tests/tidy
printf '%s  a reason\n' b/by_hand.sh b/deleted.sh a/registered.sh >tests/tidy/scripts.txt
for name in registered not_executable; do
    echo "add_test([=[a.$name]=] \"$tmp/tests/a/$name.sh\")"
done >ctest

code=0
"$check" ctest >found || code=$?
want "the exit code must be 1, is $code" [ "$code" = 1 ]
cut -d ';' -f 1 found >problems
want "it must report the planted mistakes, and nothing else" diff - problems <<'END'
tests/a/behind_forgotten.sh: nothing runs it
tests/a/forgotten: nothing runs it
tests/a/helper.sh: nothing runs it
tests/a/in_comment.sh: nothing runs it
tests/a/not_executable.sh: is a test's command, but is not executable
tests/tidy/scripts.txt: tests/a/registered.sh is a registered test
tests/tidy/scripts.txt: tests/b/deleted.sh is not a script
END
finish "$checks checks"
