#!/bin/sh
# The SimGrid engine is loaded on demand. A damaged module is an error, never a silent change of the engine.
. tests/golden/rig.sh
[ "$CAUCUS_WITH_SIMGRID" = 1 ] || { echo "this build has no SimGrid" && exit 77; }
scenario=scenarios/contoso-fc1.json
without_pictures
CAUCUS=$plain

default_engine_is() {
    ends 0 simulate $scenario --out "$tmp/run" --force
    want "the default engine must be $1" [ "$(jq -r .engine "$tmp/run/manifest.json")" = "$1" ]
}

echo "where it is installed"
module=$tmp/libexec/caucus/caucus-simgrid.so
mkdir -p "${module%/*}"
mv "$tmp/bin/caucus-simgrid.so" "$module"
default_engine_is simgrid

echo "damaged"
: >"$module"
ends 65 simulate $scenario
want "the file must be named: $(cat "$tmp/err")" grep -q 'could not load simgrid: .*/caucus-simgrid.so' "$tmp/err"
ends 0 simulate $scenario --engine heap

echo "of another version"
echo 'const char *sim_simgrid_module = "0.0.1";' | cc -shared -fPIC -x c -o "$module" -
ends 65 simulate $scenario
want "the version must be named: $(cat "$tmp/err")" grep -q 'has version 0.0.1, expected ' "$tmp/err"

echo "not installed"
rm "$module"
default_engine_is heap
ends 65 forecast $scenario --engine simgrid
want "the package must be named: $(cat "$tmp/err")" grep -q 'add caucus-simgrid$' "$tmp/err"

finish "the SimGrid module: $checks checks"
