#!/bin/sh
# install.sh KIND - installs the missing packages of one kind in tests/packages.txt, and of the kinds that it builds on,
# as root or through sudo. Without apt it installs nothing. For `build`, it then only demands the tools that CMake needs,
# because CMake itself names the libraries that are missing, and knows which of them are optional.
set -eu
list=$(cd "$(dirname "$0")" && pwd)/packages.txt
known=$(awk '$1 !~ /^#/ && NF && !seen[$3]++ { printf "%s%s", count++ ? "|" : "", $3 }' "$list")
if ! echo "${1-}" | grep -Eqx "$known"; then
    echo "usage: install.sh $known" >&2
    exit 64
fi
case $1 in
lint) kinds="build test lint" ;;
package) kinds="build site package" ;;
*) kinds="build $1" ;;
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

if ! command -v apt-get >/dev/null && [ "$1" = build ]; then
    installer='' tools=''
    ! command -v zypper >/dev/null || installer=zypper
    ! command -v dnf >/dev/null || installer=dnf
    for package in $missing; do
        case $installer:$package in
        dnf:libc6-dev | zypper:libc6-dev) tools="$tools glibc-devel" ;;
        dnf:pkg-config) tools="$tools pkgconf-pkg-config" ;;
        zypper:ninja-build | :ninja-build) tools="$tools ninja" ;;
        *:gcc | *:cmake | *:ninja-build | *:pkg-config) tools="$tools $package" ;;
        *:gnuplot-nox) echo "Left out: the pictures, because gnuplot is missing" ;;
        esac
    done
    [ -n "$tools" ] || exit 0
    echo "install.sh: the build needs more tools; ${installer:+run: $installer }install$tools" >&2
    exit 1
elif ! command -v apt-get >/dev/null; then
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
