#!/bin/sh
# The page and the chart of `caucus verify --out`, and `caucus verify report`.
. tests/lib/checks.sh
command -v gnuplot >/dev/null || { echo "skipped: gnuplot is missing"; exit 77; }
scenario=$PWD/scenarios/testbed/real-01-clean.json
cd "$tmp"

search() { # CODE ARGUMENT...
    search_code=$1
    shift
    ends "$search_code" verify "$scenario" --fault-kinds crash,update_kills --budget 32 "$@"
}
# variant NAME FILTER: the page of a changed answer
variant() {
    mkdir "$1"
    jq "$2" found/verify.json >"$1/verify.json"
    ends "${3:-0}" verify report "$1"
}
# bars FILE COLOUR: left end and width in pixels of the bars of that colour; the legend's sample is drawn otherwise
bars() {
    sed -n '/faults_plot_1/,/faults_plot_2/p' "$1" | grep -F "fill = '$2'" |
        sed "s/.*points = '\([0-9.]*\),[0-9.]* \([0-9.]*\),.*/\1 \2/" | awk '{ printf "%.0f+%.0f\n", $1, $2 - $1 }' | xargs
}
quorum='rgb(154,  91, 181)'
outage='rgb(238, 154,  77)'

search 1 --out found --require quorum --require 'out<=3'
expect_match found/index.html -F "<dt>Worst case</dt><dd>$(jq -r .WorstCase found/verify.json)<"
need 3 "case files" "$(find found -name 'case-*.json' | wc -l)"
for file in $(jq -r '.Cases[].File' found/verify.json); do
    expect_match found/index.html -F "<a href=\"$file\">"
done
expect_wording found/index.html -o '>quorum: FAIL:<.*case-05.json'
want "another holds" grep -q '>out&lt;=3: PASS:<' found/index.html
mask_wording '/<dt>Covered/s/[0-9][0-9,]+ /N /g' # these counts change with the core
expect_wording found/index.html -o '<dt>Covered.*'
expect_match found/index.html -F '<svg role="img"'
for label in node1 node2 node3; do
    expect_match found/faults.svg -F ">$label<"
done
chart_labels found/faults.svg | grep '^[a-z]' | record_wording 'the labels of faults.svg'
expect_no_match found/index.html -i '\<safe'
need 2 "bars of lost quorum" "$(bars found/faults.svg "$quorum" | wc -w)"

variant alone .
want "the page is made of verify.json alone" cmp found/index.html alone/index.html

# Moments of 50 s, 1 ms and 50 s, with a day's wait before the last. The plot is 935 pixels wide and begins at 235.
variant short '.Cases = [] | .Timeline.States = [] |
    .Timeline.Moments = [{AtSeconds: 0, Seconds: 50}, {AtSeconds: 50, Seconds: 0.001}, {AtSeconds: 51, Seconds: 0},
                         {AtSeconds: 86400, Seconds: 50}] |
    (.Timeline.Harms | [index("QuorumLost"), index("Outage")]) as [$q, $o] |
    .Timeline.Faults = [{Label: "timed", Worst: [$q, $o, $q, $q]}, {Label: "always", Timeless: true, Worst: [$o]}]'
want "a wait takes no room: $(bars short/faults.svg "$quorum")" [ "$(bars short/faults.svg "$quorum")" = '235+463 698+463' ]
want "a millisecond is visible, and a timeless fault spans the run: $(bars short/faults.svg "$outage")" \
    [ "$(bars short/faults.svg "$outage")" = '696+3 235+926' ]

variant waiting '.Timeline.Moments = [{AtSeconds: 0, Seconds: 50}, {AtSeconds: 50, Seconds: 50}] | .Timeline.Faults = [] |
    .Timeline.States = [{Node: "a", State: "Suspending"} | . + {Moment: 0, Waits: true}, . + {Moment: 1}]'
chart_labels waiting/faults.svg | grep '^[a-z]' | record_wording 'the labels of a chart with a wait'

variant permanent '.Cases = [] | .Timeline.States = [] |
    .Timeline.Moments = [{AtSeconds: 0, Seconds: 50}, {AtSeconds: 50, Seconds: 50}] |
    (.Timeline.Harms | index("Outage")) as $o | .Timeline.Faults = [{Label: "x", Worst: [$o, $o], Permanent: [0, $o]}]'
want "a permanent outage has its own color" [ "$(bars permanent/faults.svg 'rgb(139,   0,   0)')" = 698+463 ]

# shellcheck disable=SC2016 # backquotes are commands to gnuplot
variant text '"<b>`touch x`\"\u001b" as $text | .Cluster = $text | .WorstCase = $text | .Timeline.States[].Node = $text |
    .Timeline.Faults[].Label = $text | .Cases[0] += {Row: {Fault: $text, Effect: $text}, Remedy: $text, File: "https://elsewhere/x.json"}'
expect_no_match text/index.html -i '<b>\|https://elsewhere'
# shellcheck disable=SC2016
expect_match text/faults.svg -F '&lt;b>`touch x`'

variant defect '.Defects = [.Cases[0] | .Harm = "Defect" | .Violation = "S2: two at once"]'
expect_match defect/index.html -F 'S2: two at once'
variant empty '.Timeline = {Moments: [], Faults: []} | .Cases = []'
expect_match empty/index.html -F '<svg'

variant foreign '{}' 65
expect_wording err 'foreign/verify.json: '
variant gap '.Timeline.Faults[0].Worst |= .[1:]' 65
variant newer '.Timeline.Harms[1] = "Fire"' 65
want "no page of a bad answer" [ ! -e newer/index.html ]
ends 65 verify report nowhere
ends 64 verify report
ends 64 verify report found alone

# What is missing costs a note, and nothing of the earlier answer stays.
path=$PATH
mkdir tools
ln -s "$(command -v cat)" tools/
PATH=$PWD/tools search 0 --out found
PATH=$path
expect_wording err 'note: .*gnuplot'
expect_no_match found/index.html '<svg'
expect_wording found/index.html -i chart
want "the earlier chart is gone" [ ! -e found/faults.svg ]

finish "the page of verify: $checks checks"
