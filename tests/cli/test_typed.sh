#!/bin/sh
# Files as people's programs save them, and command lines as people type them: each gives what its plain
# form gives.
. tests/lib/checks.sh
scenarios=$PWD/scenarios
cd "$tmp"

# ---- files

plain=$scenarios/contoso-fc1.json
"$CAUCUS" scenario expand "$plain" >expected
# saved NAME: the file NAME must be the plain one.
saved() {
    ends 0 scenario expand "$1"
    want "$1: must say what the plain file says" cmp expected out
}
iconv -f UTF-8 -t UTF-16LE "$plain" | { printf '\377\376'; cat; } >utf-16-little.json
iconv -f UTF-8 -t UTF-16BE "$plain" | { printf '\376\377'; cat; } >utf-16-big.json
iconv -f UTF-8 -t UTF-16LE "$plain" >utf-16-unmarked.json
{ printf '\357\273\277'; cat "$plain"; } >marked.json
sed 's/$/\r/' "$plain" >crlf.json
{ cat "$plain"; printf ' \t\r\n\n\n'; } >blanks.json
{ echo '// Ours, see "https://example.org" */'; sed 's|^{|{ /* a "cluster",\n of four */|; s|,$|, // and so on|' "$plain"; } >comments.json
# Commas are left before closing brackets; templates put everything in quotes; programs write null for what is not given;
# words come in any case.
sed ':a;N;$!ba;s/\([]}"0-9]\)\(\n *[]}]\)/\1,\2/g' "$plain" >commas.json
sed 's/: \([0-9][0-9]*\|true\|false\)\([,}]\|$\)/: "\1"\2/g' "$plain" >quotes.json
sed 's/^{/{"placement": null, "node_defaults": null, "storage": null,/; s/"expect": {/&"error": null, "why": null,/' "$plain" >null.json
sed 's/"Succeeded"/" succeeded "/' "$plain" >words.json
want "each must be changed" sh -c 'for f in commas quotes null words; do ! cmp -s "$1" $f.json || exit 1; done' sh "$plain"
for file in utf-16-little utf-16-big utf-16-unmarked marked crlf blanks comments commas quotes null words; do
    saved $file.json
done
saved - <"$plain"
saved - <utf-16-little.json
# A line break in a text is one in what is written.
printf '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 1, "note": "a\\nb \\\\u000a \\u0009"}' >break.json
ends 0 scenario expand break.json
want "a line break must be written as one" grep -qF '"note": "a\nb \\u000a \u0009"' out
# What is not ASCII arrives, beyond the first plane too.
printf '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 1, "note": "Zürich 𝄞"}' >note.json
iconv -f UTF-8 -t UTF-16 note.json >note-16.json
ends 0 scenario expand note-16.json
want "UTF-16: the note must be as it was written" grep -q '"note": "Zürich 𝄞"' out
printf '{"caucus": 1, "note": "Z\374rich"}' >latin.json
expect_refusal 65 'line 1, column 25: .*UTF-8.*0xfc' scenario check latin.json

echo '{"max_failed_nodes": 0, /* for tonight */ "failback_mode": "Immediate", "node_order": ["CONTOSO-N2"]}' >profile.json
iconv -f UTF-8 -t UTF-16 profile.json >profile-16.json
echo '{"max_failed_nodes": "0", "node_order": "CONTOSO-N2", "stop_after": null, "failback_mode": " immediate ",}' >profile-typed.json
"$CAUCUS" simulate "$plain" --profile profile.json --engine heap --format json >with-profile
ends 0 simulate "$plain" --engine heap --format json
want "the profile must matter" [ "$(cmp out with-profile >/dev/null || echo other)" = other ]
ends 0 simulate "$plain" --profile profile-16.json --engine heap --format json
want "profile in UTF-16" cmp with-profile out
ends 0 simulate "$plain" --profile profile-typed.json --engine heap --format json
want "profile typed otherwise" cmp with-profile out
ends 0 simulate "$plain" --profile - --engine heap --format json <profile.json
want "profile on standard input" cmp with-profile out
ends 0 policy set - max_failed_nodes=2 <profile-16.json
want "policy set -: must print the profile: $(cat out)" grep -q '"max_failed_nodes": 2' out
want "policy set -: must keep what was there" grep -q 'CONTOSO-N2' out
want "policy set -: no file" [ ! -e - ]
expect_refusal 65 'line 1' simulate - <latin.json

echo '{"campaign": 1, "scenario": "'"$plain"'", "runs": 3}' >plan.json
iconv -f UTF-8 -t UTF-16 plan.json >plan-16.json
ends 0 campaign check plan-16.json
ends 0 campaign check - <plan.json
ends 0 campaign --out=table --jobs=1 - <plan.json
want "a plan on standard input: must make its runs" [ "$(wc -l <table/results.csv)" -eq 4 ]
sed 's/3}/3.000}/' plan.json >thousands.json
expect_refusal 65 'runs: .*3[.]000' campaign check thousands.json
sed 's/3}/3.0}/' plan.json >decimal.json
ends 0 campaign check decimal.json --format json
is .RunsPerCell 3

# ---- command lines

# same WORDS -- WORDS: both commands must print the same.
same() {
    first=
    while [ "$1" != -- ]; do
        first="$first '$1'"
        shift
    done
    shift
    eval "ends 0 $first"
    mv out first
    ends 0 "$@"
    want "$* must be what $first is" cmp first out
}
same simulate "$plain" --engine heap --set policy.max_failed_nodes=0 --set policy.exclude=CONTOSO-N1,CONTOSO-N2 -- \
    simulate --engine=heap --max-failed-nodes=0 "$plain" --exclude "CONTOSO-N1, CONTOSO-N2"
same simulate "$plain" --engine heap --set policy.failback_mode=NoFailback --set policy.what_if=true -- \
    simulate "$plain" --engine heap --FailbackMode nofailback --what-if
same simulate "$plain" --engine heap --set policy.max_failed_nodes=0 -- \
    simulate "$plain" --engine heap --set max_failed_nodes=0
want "exclude must have mattered" [ "$("$CAUCUS" simulate "$plain" --engine=heap --exclude "CONTOSO-N1, CONTOSO-N2" | grep -c ' Excluded$')" -eq 2 ]
same policy validate --on "$plain" --runs 20 --seed 3 --format json -- \
    policy validate --on="$plain" --runs=20 --seed=3 --format=json
ends 0 policy validate --on "$plain" --runs 20 --stop-after 1m
want "an option of the run must reach it: $(grep canceled out)" grep -q '^canceled  *20 ' out
want "and the command that shows a run" grep -q -- '--set policy.stop_after=1m ' out
same scenario test --engine heap "$plain" -- scenario test "$plain" --engine=heap
ends 0 policy set made.json --max-failed-nodes 1 --force --exclude "a, b"
want "policy set --NAME VALUE: $(cat made.json)" [ "$(tr -d ' \n' <made.json)" = '{"max_failed_nodes":1,"force":true,"exclude":["a","b"]}' ]
ends 1 tune "$plain" --out=tuned --candidates=1 --runs=64 --held-out=100 --max-parallel-nodes=2 --hold=max_failed_nodes
want "tune: an option that is given is held: $(cat tuned/profile.json)" grep -q '"max_parallel_nodes": 2' tuned/profile.json
want "tune: nothing else is tried" [ "$(grep -c 'max_parallel_nodes' tuned/candidates.csv)" -eq 0 ]
if [ -x "$(dirname "$CAUCUS")/caucus-report" ]; then
    ends 0 simulate "$plain" --engine heap --out=made
    same report made --format csv --table run -- report --format=csv --table=run made
fi

finish "$checks checks"
