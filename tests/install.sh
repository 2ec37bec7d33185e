#!/bin/sh
# install.sh KIND - installs what is missing of tests/packages.txt (build: what the program needs; test: the tests
# besides; lint: the linters too; fuzz: the program and the fuzzers; archive: what archive.sh needs; site: the program
# and the browsable manual; package: the Debian package),
# as root or through sudo, and nothing when nothing is missing.
set -eu
list=$(cd "$(dirname "$0")" && pwd)/packages.txt
case ${1-} in
build) kinds=build ;;
test) kinds="build test" ;;
lint) kinds="build test lint" ;;
fuzz) kinds="build fuzz" ;;
archive) kinds="build archive" ;;
site) kinds="build site" ;;
package) kinds="build site package" ;;
*)
    echo "usage: install.sh build|test|lint|fuzz|archive|site|package" >&2
    exit 64
    ;;
esac

missing=
while read -r package sign for; do
    case $package in '#'* | '') continue ;; esac
    case " $kinds " in *" $for "*) ;; *) continue ;; esac
    case $sign in
    /*) [ -e "$sign" ] ;;
    *) command -v "$sign" >/dev/null ;;
    esac || missing="$missing $package"
done <"$list"
[ -n "$missing" ] || exit 0

if ! command -v apt-get >/dev/null; then
    echo "install.sh: please install what Debian calls$missing: there is no apt-get here" >&2
    exit 1
fi
as_root=
if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null; then
        echo "install.sh: please install$missing: this is neither root nor is sudo here" >&2
        exit 1
    fi
    as_root=sudo
fi
echo "installing:$missing"
$as_root env DEBIAN_FRONTEND=noninteractive apt-get -q update
# shellcheck disable=SC2086 # one word a package
$as_root env DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends install $missing
