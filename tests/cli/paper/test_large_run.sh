#!/bin/sh
# A run with records of many megabytes is taken over, stored, listed, shown and exported, and nothing travels twice.
# Few nodes and long descriptions make those records cheaply.
. tests/cli/paper_packages.sh
command -v perl >/dev/null || { echo "perl is missing" && exit 77; }
nodes=3 updates=600

# An ssh that counts the bytes of files, and that breaks off at lines with the pattern in $tmp/break.
mkdir "$tmp/bin"
cat >"$tmp/bin/ssh" <<END
#!/bin/bash
count() { exec perl -ne 'BEGIN { \$| = 1; (\$to, \$stop) = splice @ARGV; open \$log, ">>", \$to }
    exit if \$stop ne "" && /\$stop/; syswrite \$log, length() . "\n" if /"verb":"Save"|"kind":"Note"/; print' "\$@"; }
exec $paper/bin/ssh "\$@" < <(count $tmp/sent "\$(cat $tmp/break)") > >(count $tmp/received "")
END
chmod +x "$tmp/bin/ssh"
: >"$tmp/break"
PATH=$tmp/bin:$PATH

# moved FILE LIMIT WHAT: at most so many bytes since the last call, in lines of one piece and its JSON escapes.
moved() {
    moved_bytes=$(awk '{ sum += $1 } END { printf "%d", sum }' "$tmp/$1")
    echo "$3: $moved_bytes bytes $1"
    want "$3: $moved_bytes bytes were $1, more than $2" [ "$moved_bytes" -le "$2" ]
    want "$3: a line is too long" [ "$(sort -n "$tmp/$1" | tail -n 1)" -le 4194304 ]
    : >"$tmp/$1"
}

stored() { # NODE
    cat "$paper/$1"/var/lib/caucus/runs/*/* | wc -c
}

cluster_with_repo "$nodes"
yes 'größer ' | tr -d '\n' | head -c $((4000 / 9 * 9)) >"$paper/description"
seq -f 'python3-package-number%g 3.9.21-2.el9_6.x86_64' "$updates" >"$paper/repo"
dies_at "n$nodes" --out "$tmp/first"
moved sent $(($(wc -c <"$tmp/first/records.ndjson") * nodes * 3 / 2)) "first coordinator"
earlier=$(stored n1)
start_repo --take-over --out "$tmp/second"
exits 0
moved received $((earlier * 2)) "take-over"
for node in n1 "n$nodes"; do
    kept=$(echo "$paper/$node"/var/lib/caucus/runs/*)
    want "$node must have the report" cmp "$kept/report.json" "$tmp/second/report.json"
    want "$node must have the journal" grep -q ClusterResult "$kept"/journal-*
done
installed() { jq '[.ClusterResult.NodeResults[].InstallResults | length] | add' "$1"; }
want "the report must have every update" [ "$(installed "$tmp/second/report.json")" = $((nodes * updates)) ]

cd "$tmp" || exit
ends 0 report list root@n1 --format json
want "the run must be listed: $(cat out)" \
    [ "$(jq -c '.Runs[] | [.Status, .InstalledUpdates, .Copies]' out)" = "[\"Succeeded\",$((nodes * updates)),$nodes]" ]
: >received
ends 0 report show root@n1 --format json
want "show must print the report" cmp out second/report.json
moved received $(($(stored n1) * 3 / 2)) "show"
ends 0 report export root@n1 --out audit
want "the export must have every update" [ "$(cat audit/*/updates.csv | grep -c Succeeded)" -ge $((nodes * updates)) ]

echo "a copy that is cut short, or differs, costs nothing"
truncate -s 100000 "$paper"/n1/var/lib/caucus/runs/*/records-*
ends 0 report export root@n1 --format json --out repaired
want "the records must be whole" cmp repaired/*/records.ndjson audit/*/records.ndjson

if [ $((nodes * updates)) -ge 16000 ]; then
    echo "an uninterrupted run of this size has a journal above 8 MiB"
    sed -i 's/el9_6/el9_7/' "$paper/repo"
    start_repo --out whole
    exits 0
    journal=$(echo "$paper/n1/var/lib/caucus/runs/$(jq -r .ClusterResult.RunId whole/report.json)"/journal-*)
    wc -c "$journal"
    want "the journal must be long" [ "$(wc -c <"$journal")" -gt 8388608 ]
    want "the node must have the journal" cmp -n "$(wc -c <"$journal")" "$journal" whole/journal.ndjson
fi

echo "a report that reaches no node in full does not count as stored"
echo 'app 2' >"$paper/repo"
echo '"name":"journal-' >"$tmp/break"
start_repo --out third
exits 0
has_logged 'no node has stored the complete report'
want "the trace must show the failure" grep -Eq 'SaveReport.*(Unknown|Failed)' third/trace.txt

echo "a run that no node can send does not stop the export of the others"
jq -r .ClusterResult.RunId second/report.json >"$tmp/break"
ends 2 report export root@n1 --format junit --out rest
want "the failed run must be named: $(cat err)" grep -q "^caucus report: .*$(cut -c1-8 break)" err
want "the other run must be exported" [ -s "rest/$(jq -r .ClusterResult.RunId third/report.json)/junit.xml" ]

finish "$checks checks"
