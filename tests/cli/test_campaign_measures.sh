#!/bin/sh
# A campaign's headline is its largest difference, its typical run has the commonest outcome, and each measure that
# decides is in summary.csv and can be plotted.
. tests/lib/checks.sh
cd "$tmp"
caucus() { PATH=/nonexistent "$CAUCUS" "$@"; } # without gnuplot, since the data are enough

"$CAUCUS" scenario new --patroni | "$CAUCUS" scenario expand - 2>/dev/null | jq '.faults = [
    {kind: "replication_lag", services: ["db"], every: {exponential: {mean: "10m"}}, lasts: "5m"},
    {kind: "crash", every: {exponential: {mean: "6h"}}, repair: "20m"}]' >s.json
mode='{"name": "mode", "path": "cluster.patroni.synchronous_mode", "values": ["off", "on"]}'

# study DIR MEMBERS: leaves the report in `out`.
study() {
    echo "{\"campaign\": 1, \"scenario\": \"s.json\", $2}" >plan.json
    caucus campaign plan.json --out "$1" --jobs 1 >out 2>err || fail "$1: $(cat err)"
    caucus campaign report "$1" --format json >out 2>err
}

# column NAME: its value in the first row of a CSV file on the standard input.
column() {
    awk -F, -v name="$1" 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == name) at = i } NR == 2 && at { print $at }'
}

study modes "\"runs\": 300, \"factors\": [$mode]"
expect_json out '.Answer | test("^The largest difference: writes are lost less often with mode=on than with mode=off")'
expect_match modes/campaign.html '<code>caucus campaign repeat modes 0 [0-9]*</code>: writes are lost'

# A choice that gains less must not hide it.
study both "\"runs\": 200, \"factors\": [$mode, {\"name\": \"retries\", \"path\": \"policy.max_retries_per_node\", \"values\": [2, 3]}]"
expect_json out '.Answer | test("writes are lost less often with mode=on")'

# Almost half of these runs fail, and at any time, so the run of median length is often one of them.
cat >s.json <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "policy": {"max_retries_per_node": 0, "max_failed_nodes": 0},
 "updates": [{"id": "k", "restart": true, "failure": 0.18, "install": {"exponential": {"mean": "10m"}}}]}
END
for seed in 1 2 3 4 5 6; do
    study "seed$seed" "\"runs\": 100, \"seed\": $seed"
    commonest=$(tail -n +2 "seed$seed/results.csv" | grep -o 'Succeeded\|Failed,' | sort | uniq -c | sort -rn | awk 'NR == 1 { print $2 }')
    run=$(column median_run <"seed$seed/summary.csv")
    typical=$(sed -n "1p; $((run + 2))p" "seed$seed/results.csv" | column outcome)
    want "seed $seed: the typical run must have ${commonest%,}, has $typical" [ "$typical" = "${commonest%,}" ]
done

study bad '"runs": 50, "assume": "typical", "factors": [{"name": "limit", "path": "policy.max_failed_nodes", "values": [0, 1]}]'
jq -r '.Rows[0] | to_entries[] | select(.value | type == "number") | "\(.key) \(.value)"' out >figures
need 10 measures "$(wc -l <figures)"
while read -r key figure; do
    name=$(echo "$key" | sed 's/\([a-z]\)\([A-Z]\)/\1_\2/g' | tr '[:upper:]' '[:lower:]')
    [ "$name" != fits_window ] || continue
    value=$(column "$name" <bad/summary.csv)
    want "$name must be $figure, is $value" awk "BEGIN { exit ($value - $figure)^2 > 1e-9 * $figure^2 }"
    want "$name can be plotted" caucus campaign report bad --plot "$name" >out 2>err
    want "the figure has $name" [ "$(column "$name" <bad/figures/sweep.csv)" = "$value" ]
done <figures

finish "campaign measures: $checks checks"
