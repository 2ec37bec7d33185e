#!/bin/bash
# site.sh [DIR] - the browsable manual, as `cmake --install` installs it: its links, its gallery, and in headless Chromium
# without a network its search and its layout on a phone. Screenshots stay in DIR.
#
# Needs what accessibility.sh does, and `tests/install.sh site`. Exit: 0 all well, 1 not, 77 something is missing.
# shellcheck source=tests/report/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
command -v sphinx-build >/dev/null || { echo "skipped: Sphinx is missing"; exit 77; }

build=${CAUCUS_BUILD:-$top/build}
grep -q '^CAUCUS_SPHINX:FILEPATH=/' "$build/CMakeCache.txt" || cmake "$build" >/dev/null
cmake --build "$build" --target site
DESTDIR=$work cmake --install "$build" --prefix /usr >/dev/null
site=$work/usr/share/doc/caucus/html
python3 -B "$top/tests/manual/pages.py" site --top "$site"
for name in $("$caucus" scenario list | grep -o '^[a-z][^ ]*'); do
    grep -q "<img [^>]*/$name.svg" "$site/core/manual/GALLERY.html" || { echo "FAILED: the gallery lacks $name"; exit 1; }
done
cd "$keep"
NODE_PATH=$work/node_modules node "$top/tests/report/site.js" "$site"
