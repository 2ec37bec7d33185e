#!/bin/sh
# What plug-ins leave out reaches the report, the last notice, the metrics, the history and `status`, whoever ends the run.
# shellcheck disable=SC2016 # for jq, and for other shells
. tests/cli/paper.sh

# A plug-in with one update, unless PAPER/NODE/done exists. Each scan also prints the lines of PAPER/NODE/notes.
cluster 2 "$(clone web)"
for node in n1 n2; do
    mkdir -p "$paper/$node/usr/local/lib/caucus/plugins"
    cat >"$paper/$node/usr/local/lib/caucus/plugins/card" <<END
#!/bin/sh
cd "$paper/$node"
case \$(cat) in
*'"verb":"Capabilities"'*) echo '{"capabilities":{"verbs":["Capabilities","Scan","Install"]}}' ;;
*'"verb":"Scan"'*)
    cat notes
    [ -e done ] || echo '{"note":"source","text":"down until the rescan"}
{"update":{"id":"card-2"}}' ;;
*) "$paper/bin/update" >&2; touch done; echo '{"update":{"id":"card-2","outcome":"Succeeded"}}' ;;
esac
echo '{"result":"ok"}'
END
    chmod 755 "$paper/$node/usr/local/lib/caucus/plugins/card"
done
note() { printf '{"note":"%s","text":"%s"}\n' "$2" "$3" >>"$paper/$1/notes"; }
mask_wording 's/\b[0-9][0-9.hm]*[ms]\b/DURATION/g'
start() {
    coordinate root@n1 --force --no-forecast --node-order n1,n2 --cau-plugin-name card "$@"
}
# left_out JSON: the kinds on each node, in the report that the nodes keep of the latest run.
left_out() {
    ends 0 report show root@n1 --format json
    found=$(jq -c '.ClusterResult.NodeResults | sort_by(.Node) | map(.LeftOut | map(.Kind))' "$tmp/out")
    want "left out must be $1, is $found" [ "$found" = "$1" ]
}
kill_at() {
    rm -f "$tmp/go" "$paper/$1/done"
    : >"$paper/updated"
    echo "[ \$1 != $1 ] || until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
    start
    await grep -q "$1" "$paper/updated"
    await grep -qrs '"LeftOut":\[{' "$paper/n2/var/lib/caucus/runs/$(jq -r .run "$(newest)/manifest.json")"
    kill -KILL "$coordinator"
    wait "$coordinator" || :
    touch "$tmp/go"
}
newest() { printf '%s\n' "$tmp"/runs/* | xargs ls -dt | head -n 1; }

echo "every output names it, and the exit code stays"
touch "$paper/n1/done"
note n1 held 'on hold: <db>'
note n1 kept 'cannot be installed: ssl'
note n1 restart 'an ordinary note'
note n2 held 'on hold: <db>'
note n2 source 'cannot read https://user:pw1234@mirror/x?sig=pw1234'
start --notify "command=cat >$tmp/notice" --notify "metrics=$tmp" --out "$tmp/first"
exits 0
expect_wording "$tmp/log" '^Status    Succeeded.'
has_logged '^Left out  n1, n2: on hold: <db>'
want "a rescan must not repeat a note" [ "$(grep -c 'note: n2: on hold' "$tmp/log")" = 1 ]
left_out '[["held","blocked"],["held","source"]]'
expect_match "$tmp/notice" '"Reason":"LeftOut","Status":"Succeeded"'
expect_wording "$tmp/notice" -o '[A-Z ]*(held, blocked, source.*2.*: on hold'
expect_match "$tmp/caucus-paper.prom" '^caucus_run_nodes_left_out{cluster="paper",kind="held"} 2$'
expect_match "$tmp/caucus-paper.prom" '^caucus_run_nodes_left_out{cluster="paper",kind="module"} 0$'
expect_wording "$tmp/first/report.html" -o 'class="outcome Canceled">[^<]*'
expect_match "$tmp/first/report.html" '<td>on hold: &lt;db&gt;</td><td>n1, n2</td>'
want "a token must be hidden" [ -z "$(grep -rl pw1234 "$tmp/first" "$paper"/n?/var "$tmp/notice")" ]
ends 0 report show root@n1
expect_match "$tmp/out" '^blocked  *cannot be installed: ssl'
ends 0 report show root@n1 --format junit
expect_match "$tmp/out" 'failures="0" errors="0" skipped="4"'
ends 0 report list root@n1
expect_match "$tmp/out" 'Succeeded .*LEFT OUT: held, blocked, source.* 2 '
ends 0 status root@n2
expect_match "$tmp/out" '^ *n1: cannot be installed: ssl'
ends 0 status root@n2 --format json
want "status must list four" jq -e '.LeftOut | map(.Node) == ["n1", "n1", "n2", "n2"]' "$tmp/out"

echo "a run with another plug-in does not clear it"
ends 0 run root@n1 --force --no-forecast --nodes n2 --cau-plugin-name exec --cau-plugin-arguments 'Id=other;Command=/bin/true'
ends 0 status root@n2 --format json
want "status must still list four" jq -e '.LeftOut | map(.Node) == ["n1", "n1", "n2", "n2"]' "$tmp/out"

echo "it survives a resume"
: >"$paper/n2/notes"
kill_at n2
ends 0 run --resume
left_out '[["held","blocked"],[]]'

echo "and a take-over, and a window's end"
rm "$paper/n2/done"
kill_at n1
start --take-over --no-wait --turn-time 3h --window "$(hours -1 1)" --window "$(hours 3 9)"
exits 5
: >"$paper/n1/notes" # the last coordinator must not need to ask again
start
exits 0
left_out '[["held","blocked"],[]]'

echo "a new kernel lacks a DKMS module"
printf '#!/bin/sh\necho "drbd/9.2.0, 1.0, x86_64: installed"\n' >"$paper/bin/dkms"
chmod +x "$paper/bin/dkms"
start --nodes n1
exits 0
mask_wording "s/$(uname -r | sed 's/[^[:alnum:]]/./g')/RELEASE/g"
expect_wording "$tmp/log" "^Left out  n1: .*$(uname -r).*drbd"

echo "a complete run clears it"
rm "$paper/bin/dkms"
start
exits 0
has_logged '^Status    Succeeded$'
ends 0 status root@n2
want "status must be clean: $(cat "$tmp/out")" [ "$(grep -c 'Left out' "$tmp/out")" = 0 ]

finish "what is left out is reported"
