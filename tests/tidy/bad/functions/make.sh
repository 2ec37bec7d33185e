# shellcheck shell=sh
mkdir -p core tests/lib tests/cli
: >core/fine.c
echo 'want() { :; }' | tee tests/lib/checks.sh tests/cli/unrelated.sh >tests/cli/addition.sh
echo '. tests/lib/checks.sh' >tests/cli/rig.sh
printf '%s\n' '. tests/cli/rig.sh' '. tests/cli/addition.sh' 'wanted() { :; }' 'want() { :; }' >tests/cli/bad.sh
