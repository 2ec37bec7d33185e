#!/bin/sh
# show.sh OPTION    simulates the case of that option in cases.json twice, without the option and with it: what the
#                   case says must hold with it and must not without. So the test fails when the option is ignored.
# show.sh --every   each option has a case, or names the test that shows it and why that is elsewhere
: "${CAUCUS=build/bin/caucus}"
. tests/golden/rig.sh
cases=tests/options/cases.json
option=${1:?usage: show.sh OPTION | --every}

if [ "$option" = --every ]; then
    "$CAUCUS" policy explain >"$tmp/explained"
    awk '/^[a-z]/ { print $1 }' "$tmp/explained" | sort >"$tmp/options"
    jq -r '.cases + .elsewhere | keys[]' "$cases" | sort >"$tmp/shown"
    for name in $(comm -23 "$tmp/options" "$tmp/shown"); do
        fail "$name: nothing in $cases shows it"
    done
    for name in $(comm -13 "$tmp/options" "$tmp/shown"); do
        fail "$name: is in $cases, and no option"
    done
    for name in $(jq -r '.elsewhere[].test' "$cases" | sort -u); do
        case " $(find tests/unit tests/golden tests/cli tests/plugin tests/real -name "test_${name#*.}.*") " in
        *"/${name%%.*}/"*) ;;
        *) fail "$name: there is no such test" ;;
        esac
    done
    need 50 options "$(wc -l <"$tmp/options")"
    finish "$(wc -l <"$tmp/shown") options"
    exit 0
fi

without_pictures

# simulate NAME [SETTING...]: the outcome is in $tmp/NAME.
simulate() {
    name=$1
    shift
    code=0
    "$plain" simulate "$tmp/scenario.json" --engine heap --out "$tmp/$name" "$@" >"$tmp/out" 2>"$tmp/err" || code=$?
    mkdir -p "$tmp/$name"
    for file in report.json journal.ndjson trace.txt; do
        [ -e "$tmp/$name/$file" ] || : >"$tmp/$name/$file"
    done
    echo "$code" >"$tmp/$name/exit"
    cp "$tmp/err" "$tmp/$name/stderr"
}

# holds NAME EXPRESSION: of that outcome, as one object.
holds() {
    jq -en --slurpfile exit "$tmp/$1/exit" --rawfile stderr "$tmp/$1/stderr" --rawfile trace "$tmp/$1/trace.txt" \
        --slurpfile report "$tmp/$1/report.json" --slurpfile journal "$tmp/$1/journal.ndjson" '
        def run: .report.ClusterResult;
        def node($name): run.NodeResults[] | select(.Node == $name);
        def failed($name): node($name).ErrorRecordData.FullyQualifiedErrorId;
        def said($what): any(.trace[]; test($what));
        def count($what): [.trace[] | select(test($what))] | length;
        def place($what): first(.trace | to_entries[] | select(.value | test($what)) | .key) // infinite;
        def when_first($what): first(.trace[] | select(test($what))) // "never";
        def order: [.trace[] | capture(" (?<node>[^ ]+) -> Suspend") | .node] | reduce .[] as $n ([];
            if index($n) then . else . + [$n] end);
        def facts($name): (.journal[0].names.nodes | index($name)) as $i |
            [.journal[].event.view.nodes // [] | .[] | select(.node == $i)][];
        def last_of($name): [facts($name)] | last;
        {exit: $exit[0], $stderr, trace: ($trace / "\n"), report: $report[0], $journal} | '"$2" >/dev/null
}

# One call for all fields, because jq is slow to start.
fields=$(jq -r --arg option "$option" '.base as $base | .cases[$option] |
    [$base + .scenario + {name: $option}, .set, .with, .without, .shows, .earlier | . // "" | tostring] | @sh' "$cases")
eval "set -- $fields"
printf '%s\n' "$1" >"$tmp/scenario.json"
setting=$2 with=$3 without=$4 shows=$5 earlier=$6
[ -n "$setting" ] && [ -n "$with" ] || fail "$option: has no case in $cases"
if [ "$setting" = EARLIER ]; then # the directory of an earlier run
    setting=$tmp/earlier
    mkdir "$setting"
    printf '%s\n' "$earlier" >"$setting/report.json"
fi
simulate without
simulate with --set "policy.$option=$setting"
want "with $option=$setting: $shows" holds with "$with"
want "without $option, this must be false: $with${without:+; and this true: $without}" \
    holds without "last(${without:-true}) and ((try last($with) catch false) | not)"
[ "$failures" = 0 ] || { cat "$tmp/err" "$tmp/out"; tail -n 40 "$tmp/with/trace.txt"; }
finish "$option: $shows"
