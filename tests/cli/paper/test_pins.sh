#!/bin/sh
# One run installs one version of each package, whoever coordinates it.
. tests/cli/paper_packages.sh
mask_wording 's/line [0-9]+/line N/'

# have NODE VERSIONS
have() {
    want "$1 must have $2, has $(xargs <"$paper/$1/installed")" [ "$(sort -u "$paper/$1/installed" | xargs)" = "$2" ]
}

echo "a take-over, after the first coordinator died in its first installation"
cluster_with_repo 2
echo 1.1 >"$paper/n1/old"
echo 1.2 >"$paper/n2/old"
echo 'app 2' >"$paper/repo"
dies_at n1
echo 'app 3' >"$paper/repo"
start_repo --take-over
exits 0
have n1 app=2
have n2 app=2
ends 0 report show root@n2
want "each node must have its own old version: $(cat "$tmp/out")" \
    [ "$(grep -o '1[.]. -> 2' "$tmp/out" | xargs)" = '1.1 -> 2 1.2 -> 2' ]

echo "a new run takes the new version; its next window has another coordinator"
rm "$tmp/go"
: >"$paper/updated"
dies_at n1
start_repo --take-over --no-wait --turn-time 3h --window "$(hours -1 1)" --window "$(hours 3 9)"
exits 5
echo 'app 4' >"$paper/repo"
rm "$paper"/n1/var/lib/caucus/runs/*/pins-* # one copy is enough
start_repo
exits 0
have n1 "app=2 app=3"
have n2 "app=2 app=3"

echo "the role moves twice, and its second coordinator finds another package"
cluster_with_repo 3
echo 'app 2' >"$paper/repo"
start_repo --as-role n2
exits 5
printf 'app 3\nlib 5\n' >"$paper/repo"
start_repo --as-role n3
exits 5
printf 'app 4\nlib 6\n' >"$paper/repo"
start_repo --as-role n1
exits 0
have n1 app=2
have n2 "app=2 lib=5"
have n3 "app=2 lib=5"

echo "the successor of a version that stored no pins warns"
cluster_with_repo 2
start_repo --as-role n2
exits 5
rm "$paper"/n?/var/lib/caucus/runs/*/pins-*
start_repo --as-role n1
exits 0
expect_log_wording 'note: [^:]*versions'

echo "approved versions bind a successor that is not given them"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
ends 0 scan root@n1 --cau-plugin-name repo --format json
jq . "$tmp/out" | sed 's/$/\r/' | iconv -t UTF-16 >"$tmp/ticket"
echo 'lib 5' >>"$paper/repo"
dies_at n1 --approved "$tmp/ticket"
start_repo --take-over --out "$tmp/staged"
exits 0
have n2 app=2
has_logged 'not approved: lib=5'

echo "records approve only what a successful run has installed"
cp "$tmp/staged/records.ndjson" "$tmp/records"
: >"$paper/n2/installed"
# approves CODE PATTERN JQ-FILTER
approves() {
    jq -c "$3" "$tmp/records" >"$tmp/edited"
    ends "$1" scan root@n1 --cau-plugin-name repo --approved "$tmp/edited"
    want "'$2' is expected: $(cat "$tmp/out" "$tmp/err")" grep -q "$2" "$tmp/out" "$tmp/err"
    [ "$1" = 0 ] || expect_wording "$tmp/err" -e "$2"
}
approves 0 '^  .*  app=2$' .
approves 0 'not approved: .*app=2' '.UpdateResultCode = "Failed"'
approves 65 'edited: ' 'select(.Type != "ClusterResult")'
approves 65 'edited: ' empty
approves 65 'edited: ' '.Notes = [{Id: "WhatIf"}]'
approves 65 'edited: ' '.Notes = [{Id: "Rollback"}]'
approves 0 '^  .*  app=2$' '{caucus_approved: 1, updates: [{Plugin: ("dnf", "repo"), UpdateId: "app=2"}]}'
approves 0 'not approved: .*app=2' '{caucus_approved: 1, updates: [{Plugin: "dnf", UpdateId: "app=2"}]}'
approves 65 'edited: ' '{caucus_approved: 2, updates: []} | select(input_line_number == 1)'
approves 65 'edited: ' '{caucus_approved: 1, updates: [{UpdateId: "app=2"}]}'
approves 0 'not approved: app=2' '{caucus_approved: 2, versions: [], packages: ["*"], except: ["app=2"]} | select(input_line_number == 1)'
expect_match "$tmp/out" lib=5
echo '{"caucus_approved": 1, /* ticket 7 */ "updates": [{"Plugin": "repo", "UpdateId": "app=2"},],}' >"$tmp/edited"
ends 0 scan root@n1 --cau-plugin-name repo --approved "$tmp/edited"
expect_match "$tmp/out" app=2

echo "a successor that cannot get the approved versions installs nothing"
cluster_with_repo 2
start_repo --as-role n2 --approved "$tmp/ticket"
exits 5
rm "$paper"/n?/var/lib/caucus/runs/*/pins-*
start_repo --as-role n1 --approved "$tmp/records"
exits 4
has_logged '^caucus run: .*(SHA-256 [0-9a-f]\{12\})'
start_repo --as-role n1
exits 0
have n2 ""

echo "a node that installs another version is an omission"
cluster_with_repo 2
echo 'app 2' >"$paper/n1/repo" # both ignore the pin, since either may be scanned first
echo 'app 3' >"$paper/n2/repo"
start_repo --notify "command=cat >$tmp/notice" --notify "metrics=$tmp"
exits 0
ends 0 report show root@n1
mv "$tmp/out" "$tmp/report"
ends 0 status root@n1
for file in report notice out; do
    want "$file must name it: $(cat "$tmp/$file")" grep -q ' app [23] ([^)]* [23])' "$tmp/$file"
done
want "the metrics must count it" grep -q 'left_out{cluster="paper",kind="drift"} 1$' "$tmp/caucus-paper.prom"

finish "$checks checks"
