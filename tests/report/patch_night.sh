#!/bin/sh
# A first patch night of clinic.json takes four commands, whose answers agree. About a minute of CPU time.
. tests/golden/rig.sh
clinic=tests/report/clinic.json in_time='P(longer:4h)<5%'
export COLUMNS=2000

prints() {
    want "it must print '$1': $(cat "$tmp/out")" grep -q -e "$1" "$tmp/out"
}

echo "how many nodes may fail?"
ends 0 forecast $clinic --assume typical --vary max_failed_nodes=0..3
prints '^Flags  *--max-failed-nodes 1$' # as many runs finish as with 2, and a bad update harms fewer nodes

echo "which site first?"
ends 0 forecast $clinic --vary site_aware_updating_order=all
head -n 1 "$tmp/out"
prints '^\* '

echo "does it fit into four hours, and with how many nodes at once?"
ends 0 forecast $clinic --vary max_parallel_nodes=1..3 --require "$in_time"
prints '^Choose max_parallel_nodes=2'
prints '^  1 .*FAIL'
slow=$(awk '$1 == "*" { print $3; exit }' "$tmp/out")

echo "what is the worst case, and what goes into the ticket?"
COLUMNS=80
ends 0 plan $clinic --max-failed-nodes 2 --max-lost-nodes 1 --max-parallel-nodes 2 --require "$in_time" \
    --window 'Sat 22:00-02:00' --set start=2027-01-04 --runs 200 --out "$tmp/plan" # the comparison's sample
prints '^Ready: .* 2h'
prints "^$in_time: PASS"
expect_match "$tmp/plan/index.html" "90th percentile $slow"
prints 'site fra'
expect_no_match "$tmp/out" Redundancy # only one of the three copies of pg is out at a time
want "it must fit a screen: $(cat "$tmp/out")" awk 'length > 80 || NR > 24 { exit 1 }' "$tmp/out"
for text in firmware 'Sat 2027-01-09 22:00' 'vm-licence.\{1,10\}5m30s' 'site fra.\{1,10\}power' 'caucus rollback' max_parallel_nodes=2; do
    want "the page must have '$text'" grep -q "$text" "$tmp/plan/index.html"
done
finish "$checks checks"
