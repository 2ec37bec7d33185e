#!/bin/sh
# The SimGrid engine is loaded on demand. A damaged module is an error, never a silent change of the engine.
. tests/golden/rig.sh
[ "$CAUCUS_WITH_SIMGRID" = 1 ] || { echo "this build has no SimGrid" && exit 77; }
scenario=scenarios/contoso-fc1.json

default_engine_is() {
    ends 0 simulate $scenario --out "$tmp/run" --force
    want "the default engine must be $1" [ "$(jq -r .engine "$tmp/run/manifest.json")" = "$1" ]
}

cat >"$tmp/thin.json" <<'END'
{"caucus": 1, "cluster": {"name": "branch"}, "sites": [{"name": "head"}, {"name": "branch", "uplink": "20Mbps"}],
 "network": {"repository": {"site": "head"}}, "nodes": [{"count": 3, "name": "n%", "site": "branch"}],
 "updates": [{"id": "kernel", "size": "900MB", "install": "1s"}]}
END

echo "installed"
DESTDIR=$tmp/root cmake --install "$CAUCUS_BUILD" >/dev/null
find "$tmp/root" -name caucus-report -delete # no pictures
CAUCUS=$(find "$tmp/root" -path '*/bin/caucus')
module=$(find "$tmp/root" -name caucus-simgrid.so)
default_engine_is simgrid
# As caucus-run calls it for a real cluster: without the front program.
bash -c 'exec -a forecast "$0" - --runs 10 --format json' "$CAUCUS-sim" <"$tmp/thin.json" >"$tmp/out"
is .Engine '"simgrid"'

echo "damaged"
: >"$module"
ends 65 simulate $scenario
expect_match "$tmp/err" 'engine: .*/caucus-simgrid.so'
ends 65 forecast "$tmp/thin.json"
ends 65 plan "$tmp/thin.json" --out "$tmp/plan"
ends 0 simulate $scenario --engine heap

echo "of another version"
echo 'const char *sim_simgrid_module = "0.0.1";' | cc -shared -fPIC -x c -o "$module" -
ends 65 simulate $scenario
want "the version must be named: $(cat "$tmp/err")" grep -q ' 0\.0\.1\b' "$tmp/err"

echo "not installed"
rm "$module"
default_engine_is heap
ends 65 forecast $scenario --engine simgrid
want "the package must be named: $(cat "$tmp/err")" grep -q ' caucus-simgrid\b' "$tmp/err"

finish "the SimGrid module: $checks checks"
