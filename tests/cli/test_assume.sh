#!/bin/sh
# --assume from the command line to the saved run, the note on no_return with every, and storage in the timeline.
. tests/lib/checks.sh

cat >"$tmp/plain.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "k", "restart": true}],
 "storage": {"resync": "5m"}}
END
assumed='typical .* 0.5 %'

ends 0 simulate "$tmp/plain.json" --engine heap
want "nothing is assumed without the flag" [ "$(grep -c Assumed "$tmp/out")" = 0 ]
ends 64 simulate "$tmp/plain.json" --assume worst
ends 0 simulate "$tmp/plain.json" --engine heap --assume typical --out "$tmp/run"
unwrap "$tmp/out" >"$tmp/fields"
expect_wording "$tmp/fields" "^Assumed   $assumed"
want "so does the page" grep -q "<dt>Assumed</dt><dd>$assumed" "$tmp/run/report.html"
ends 0 simulate "$tmp/run/scenario.json" --engine heap --assume bad-night
want "and the saved scenario" grep -q "^Assumed   $assumed" "$tmp/out"
expect_wording "$tmp/err" 'assume bad-night'

ends 0 policy validate --on "$tmp/plain.json" --assume bad-night --runs 50 --jobs 1
replay=$(sed -n 's/^Example  *caucus \(simulate .*--assume bad-night .*\)/\1/p' "$tmp/out" | head -n 1)
# shellcheck disable=SC2086 # the words of a command
"$CAUCUS" $replay >"$tmp/out" || true
want "the replay command shows a run that went wrong" grep -q '^Status .*Failed' "$tmp/out"

for case in '1 "every": "30d"' '0 "probability": "2%"'; do
    jq ".faults = [{\"kind\": \"no_return\", ${case#? }}]" "$tmp/plain.json" >"$tmp/fault.json"
    ends 0 scenario check "$tmp/fault.json"
    want "notes for no_return: $case" [ "$(grep -c 'note: faults\[0\].every: .*"probability"' "$tmp/out")" = "${case%% *}" ]
done

if command -v gnuplot >/dev/null; then
    svg=$tmp/run/timeline.svg
    want "storage is named in the legend only" [ "$(grep -c 'storage degraded\|storage ok' "$svg")" = 1 ]
    want "one strip for each restart, one in the legend" [ "$(grep -c "fill *= *'rgb(184, *144, *28)'" "$svg")" = 4 ]
    expect_wording "$tmp/run/report.html" -m 1 -o '<td[^<>]*>[^<>]* storage [^<>]*'
fi
finish "assume: $checks checks"
