#!/bin/sh
# The tutorial's commands print what it shows, with installed programs and outside the checkout.
. tests/golden/rig.sh
. tests/golden/examples.sh

DESTDIR=$tmp/root cmake --install "$CAUCUS_BUILD" --prefix /usr >"$tmp/installed"
PATH=$tmp/root/usr/bin:$PATH
mkdir "$tmp/home"
cd "$tmp/home"
check_examples "$tmp/root/usr/share/doc/caucus/scenarios/TUTORIAL.md" 7
finish "the tutorial shows true answers"
