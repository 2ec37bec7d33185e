#!/bin/sh
# --fault accepts spaces, hyphens and capitals, and the run is the same as with the usual spelling.
. tests/golden/rig.sh
cd "$tmp"
"$CAUCUS" scenario new --nodes 4 --sites 2 --witness >s.json

records() { "$CAUCUS" simulate s.json --engine heap --format json "$@" || [ $? -le 3 ]; }
records >healthy

# same USUAL OTHER...
same() {
    records --fault "$1" >usual
    want "$1 must change the run" [ "$(cksum <usual)" != "$(cksum <healthy)" ]
    shift
    for fault; do
        records --fault "$fault" >other || true
        want "--fault '$fault' must give the same run" cmp -s usual other
    done
}
same crash:node=east1,at=5m 'crash: node=east1, at=5m' ' Crash : Node = EAST1 , AT = 5 min, '
same site_power:site=west,at=5m site-power:site=west,at=5m SitePower:Site=West,At=5m 'SITE POWER:site=west,at=5m'
same crash:when=east2:Restarting 'crash: when = East2 : restarting'
same crash:when=east2:Suspending crash:when=east2:Draining
for fault in crash:node=east1,at=5m isolate:node=east1,at=5m site_power:site=west,at=5m; do
    same $fault $fault,lasts=never $fault,lasts=forever "$fault, lasts = For ever"
done

expect_refusal 64 'site-powr[^_]* site_power[^_]*$' simulate s.json --fault site-powr:site=west # only the nearest kind
expect_refusal 64 crash:node=NAME simulate s.json --fault 'crash node=east1'
ends 64 simulate s.json --fault crash:node=east1,at=1m,At=2m
expect_refusal 64 ': lasts: ' simulate s.json --fault crash:node=east1,lasts=long # a file calls it repair

# A file has no shorthands, so the message gives the form that it needs.
for pair in site_power:crash site_link:partition update_kills:kills update_breaks:breaks; do
    echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "faults": [{"kind": "'"${pair%:*}"'", "at": "1m"}]}' >short.json
    ends 65 scenario check short.json
    want "the form for a file must be given: $(cat err)" grep -q "\"${pair#*:}\"" err
done
finish "$checks checks"
