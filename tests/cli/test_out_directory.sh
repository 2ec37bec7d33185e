#!/bin/sh
# A simulated run is saved whatever its directory is called, and whatever becomes of gnuplot or of standard output.
# shellcheck disable=SC2016 # names that look like commands
. tests/golden/rig.sh
command -v gnuplot >/dev/null || { echo "gnuplot is missing" && exit 77; }
scenario=$PWD/scenarios/contoso-fc1.json
cd "$tmp" || exit 1

for name in '|touch ran;' '<touch ran;' '$(x) `y` "z'"'" -dash; do
    ends 0 simulate "$scenario" --engine heap --out="$name"
    want "$name must have a picture: $(cat err)" [ -s "./$name/timeline.svg" ]
done
ends 0 report '|touch ran;'
want "no name may be run" [ -z "$(find . -name ran)" ]

echo "gnuplot fails"
mkdir broken
printf '#!/bin/sh\necho no ink left >&2\nexit 1\n' >broken/gnuplot
chmod +x broken/gnuplot
PATH=$tmp/broken:$PATH "$CAUCUS" simulate "$scenario" --engine heap --out plain >out 2>err || fail "$(cat err)"
want "the run is kept, and its page says why it has no pictures" grep -q 'no ink left' plain/report.html

echo "nobody reads the output"
python3 -c 'import os, subprocess, sys
reader, writer = os.pipe()
os.close(reader)
subprocess.run(sys.argv[1:], stdout=writer)' "$CAUCUS" simulate "$scenario" --engine heap --format json --out piped 2>err
want "the run is kept" [ -s piped/report.json ]

echo "what a killed process left is removed, and nothing else"
"$CAUCUS" simulate "$scenario" --engine heap --speed 1 --out again >/dev/null 2>&1 &
slow=$!
while [ ! -s again.part-$slow/.unfinished ] && kill -0 $slow; do sleep 0.1; done
mkdir again.part-99999999
ends 0 simulate "$scenario" --engine heap --out again
want "that of a living process stays" [ -d again.part-$slow ]
kill -KILL $slow
wait $slow || :
ends 0 simulate "$scenario" --engine heap --out again --force
want "only the user's own stays: $(echo ./*.part-*)" [ "$(echo ./*.part-*)" = ./again.part-99999999 ]
want "a finished directory has no mark" [ ! -e again/.unfinished ]

echo "--no-charts leaves no chart of the replaced run, and the report adds them"
cp -r again with-charts
ends 0 simulate "$scenario" --engine heap --out again --force --no-charts
want "no page or chart: $(ls again)" [ -z "$(find again -name '*.svg' -o -name '*.html')" ]
want "none is announced" [ "$(cat out err | grep -c 'report.html\|charts')" = 0 ]
ends 0 report again
want "the directory is complete" diff -r again with-charts

finish "runs are saved"
