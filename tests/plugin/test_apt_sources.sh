#!/bin/sh
# test_apt_sources.sh - each kind of source that apt knows: what is downloaded, what is read where it
# lies, and a disc that is not in its drive. In a throw-away root (apt_box.sh).
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/said.sh"
[ -x "$CAUCUS_BUILD/bin/caucus-node" ] || cannot "there is no caucus-node"
[ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$here/test_apt_sources.sh"
make_root

for kind in copied lying served; do
    package $kind tb-$kind 1.0
    index $kind Debian stable
done
# http tells the age of files in whole seconds: what follows must be younger.
find "$root/srv" -exec touch -d '1 hour ago' {} +
mkfifo "$BOX/said-port"
/usr/bin/python3 -u -m http.server 0 --bind 127.0.0.1 --directory "$root/srv" \
    >"$BOX/said-port" 2>"$BOX/served" & # ends with the namespace
read -r _ _ _ _ _ port _ <"$BOX/said-port"
source_add copied
source_add lying file:/srv/lying
source_add served "http://127.0.0.1:$port/served"
inside apt-get -qq update
inside apt-get -qq -y install tb-copied tb-lying tb-served >/dev/null 2>&1
for kind in copied lying served; do
    package $kind tb-$kind 2.0
    index $kind Debian stable
done

apt Scan
all="tb-copied=2.0 tb-lying=2.0 tb-served=2.0"
check "all are offered" "($ids | sort | join(\" \")) == \"$all\" and $result == \"ok\""
apt Install --update tb-lying=2.0 --update tb-served=2.0
check "what was not staged is not installed" \
    "$result == \"failed\" and (.[-1].text | test(\": tb-served_2.0_all.deb\"))"
record_said
holds "nor what lies there" has tb-lying 1.0 installed
set --
for id in $all; do set -- "$@" --update "$id"; done
apt Stage "$@"
check "staging" '[.[].update | select(.) | .outcome] == ["Succeeded","Succeeded","Succeeded"]'
grep -q 'GET .*tb-served_2.0' "$BOX/served" || { echo "FAILED  http was not used"; failed=1; }
: >"$BOX/served"
apt Install "$@"
check "installing" '[.[].update | select(.) | .outcome] == ["Succeeded","Succeeded","Succeeded"]'
holds "without a download" test ! -s "$BOX/served"
for kind in copied lying served; do holds "tb-$kind is there" has tb-$kind 2.0 installed; done

source_add disc "cdrom:[Debian GNU/Linux 12]/"
apt Scan
check "a disc that apt cannot read" \
    "$result == \"failed\" and (.[-1].text | test(\"cdrom:\"))"
record_said '.[-1].text | scan("[^(]*\"cdrom:\"[^)]*")' # without apt's message

finish_said
