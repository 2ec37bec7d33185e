#!/bin/sh
# caucus serve, as a client without a browser sees it: what the page says, and what is refused.
# tests/report/serve.sh looks at it in a browser.
. tests/lib/checks.sh
if "$CAUCUS" serve /dev/null 2>&1 | grep 'built without\|is missing'; then
    exit 77
fi
export TZ=UTC CAUCUS_RUNS="$tmp/runs"
server='' simulation=''
trap '[ -z "$server" ] || kill "$server"; [ -z "$simulation" ] || kill "$simulation"; rm -rf "$tmp"' EXIT
mkfifo "$tmp/address"

start() {
    "$CAUCUS" serve --port 0 "$@" >"$tmp/address" &
    server=$!
    read -r url <"$tmp/address"
}
stop() {
    kill "$server"
    want "a signal ends it with 0" wait "$server"
    server=
}
# get STATUS PATH [ARGUMENT OF CURL]...
get() {
    get_want=$1 get_path=$2
    shift 2
    got=$(curl -sg --noproxy '*' --path-as-is -o "$tmp/page" -w '%{http_code}' "$@" "$url$get_path")
    want "/$get_path $*: status must be $get_want, is $got" [ "$got" = "$get_want" ]
}
# page_has TEXT...: fetches the page, which must contain each text.
page_has() {
    get 200 ""
    for text; do expect_match "$tmp/page" -F -e "$text"; done
}

start tests/data/run-sample --host updates.example
port=${url#http://127.0.0.1:}
port=${port%%/*}
page_has '<main data-final>' '<bdi>node2</bdi>' '&lt;b onclick=&quot;x()&quot;&gt;n5' 'attempt 2' 'present</b>'
expect_no_match "$tmp/page" -F '<b onclick'
get 200 page.js
get 200 "" --head
want "the page may load nothing from elsewhere" grep -q "^Content-Security-Policy: default-src 'none'" "$tmp/page"
for host in localhost:9000 '[::1]:9000' Updates.example; do
    get 200 "" -H "Host: $host"
done
for host in other.example localhost.example 127.0.0.1.example:80 ''; do
    get 403 "" -H "Host: $host"
done
for path in scenario.json records.ndjson report.html ../run-sample/scenario.json; do
    get 404 $path
done
get 405 "" -d stop
printed=$url token=$(basename "$url") url=http://127.0.0.1:$port/
for path in "" page.js "${token%?}" "${token%?}x/" "x${token#?}/page.js"; do
    get 403 "$path"
done
ends 69 serve --port "$port"
want "a port in use" grep -q ' --port' "$tmp/err"
stop
start tests/data/run-sample --port "$port"
want "each start must have a new token" [ "$url" != "$printed" ]
stop
ends 65 serve "$tmp/nowhere"
ends 64 serve a b
ends 64 serve --port 65536
ends 64 serve --listen everywhere

# until_shown TEXT: gives a simulation a minute to get there.
until_shown() {
    for _ in $(seq 600); do
        curl -s --noproxy '*' "$url" | grep -qF -e "$1" && break
        sleep 0.1
    done
    page_has "$@"
}
# A simulated run that is under way, served before it begins: node1 installs for a day.
cat >"$tmp/slow.json" <<'END'
{"caucus": 1, "cluster": {"name": "slow"}, "nodes": 3, "updates": [{"id": "k", "install": "1d"}],
 "roles": [{"name": "db", "node": "node1"}], "policy": {"install_limit": "2d"}}
END
"$CAUCUS" serve --port 0 "$tmp/live/" >"$tmp/address" &
server=$!
"$CAUCUS" simulate "$tmp/slow.json" --engine heap --speed 60 --out "$tmp/live" >/dev/null 2>&1 &
simulation=$!
read -r url <"$tmp/address"
until_shown 'Installing' 'slow: Updating' 'Simulated run of Tue 01 Jan 2030' '0 of 3 nodes done' '<main>'
want "the directory appears only when it is complete" [ ! -e "$tmp/live" ]
kill -KILL "$simulation"
wait "$simulation" 2>/dev/null || simulation=''
get 200 "" # what a killed simulation left is not under way
expect_no_match "$tmp/page" -F 'slow: '
expect_wording "$tmp/page" -o '<h1>[^<]*'
ends 0 simulate "$tmp/slow.json" --engine heap --speed 1000000 --out "$tmp/live"
page_has 'slow: Succeeded' '<main data-final>'
want "no snapshot is left" [ -z "$(find "$tmp" -name '.snapshot*' -o -name 'live.*')" ]
ends 0 simulate "$tmp/slow.json" --engine heap --out "$tmp/unwatched"
want "snapshots do not change the run" diff -r "$tmp/live" "$tmp/unwatched"
"$CAUCUS" simulate "$tmp/slow.json" --engine heap --speed 60 --fault crash:node=node3,at=20s --out "$tmp/live" --force \
    >/dev/null 2>&1 &
simulation=$!
until_shown 'node3</bdi> <span class="state Failed">Down<' 'slow: Updating' # and not the run that it will replace
kill "$simulation"
wait "$simulation" 2>/dev/null || simulation=''
page_has 'slow: Succeeded'
stop

# Without a directory: a run whose first node was done a week ago, record by record.
start --listen 127.0.0.2
page_has "$tmp/runs"
expect_wording "$tmp/page" -o "[^<>]*$tmp/runs[^<>]*"
want "nothing is written" [ ! -e "$tmp/runs" ]
dir=$tmp/runs/a
now=$(date +%s)
mkdir -p "$dir"
printf '{"cluster": "shop", "start": "%s", "policy": {"cau_plugin_arguments": ["Token=sesame"]}}' \
    "$(date -d "@$((now - 10200 * 60))" +%FT%TZ)" >"$dir/scenario.json"
# record MINUTES-AGO TYPE NODE STATUS [MORE]
record() {
    printf '{"Type":"Node%s","Timestamp":"%s","Node":"%s","Status":"%s"%s}\n' \
        "$2" "$(date -d "@$((now - $1 * 60))" +%FT%TZ)" "$3" "$4" "${5-}" >>"$dir/records.ndjson"
}
record 10100 StatusNotification n1 Installing
record 10100 Result n4 Canceled ',"ErrorRecordData":{"FullyQualifiedErrorId":"Excluded"}'
record 10080 Result n1 Failed ',"ErrorRecordData":{"FullyQualifiedErrorId":"InstallFailed","Detail":"bad token sesame"}'
for node in n2 n3; do
    record 10080 StatusNotification $node Waiting ',"Reason":"QuorumWouldBeLost"'
done
page_has 'shop: Unfinished' '1 of 3 nodes done, 1 failed'
expect_wording "$tmp/page" -o '<p>[^<]*<code>caucus status.*'
expect_wording "$tmp/page" -o 'Failed</span> <span class="note sentence">[^<]*'
expect_wording "$tmp/page" -o '<bdi>n2</bdi>, <bdi>n3</bdi></b>: [^<]*'
expect_no_match "$tmp/page" -F sesame
exec 9>"$dir/journal.ndjson"
flock 9 # as its coordinator does
echo '2030-01-01T00:00:00.000Z cluster run Paused' >"$dir/trace.txt"
page_has 'shop: Paused' '7d cut out'
expect_wording "$tmp/page" -o '[^<>]*\(<code>\)\?caucus continue'
expect_wording "$tmp/page" -o '<strong>Unknown.*<br>[^0-9]*7d'
echo '{"Courses": [[1200, 613200, 616800, 616800]]}' >"$dir/expected.json"
get 200 ""
expect_wording "$tmp/page" -o '<strong>Unknown.*<br>'
echo '2030-01-01T00:00:00.000Z cluster run Updating' >>"$dir/trace.txt"
record 5 StatusNotification n2 Installing
page_has 'shop: Updating' "<strong>$(date -d "@$((now + 3 * 3600 + 30))" +%R)</strong>"
cp -r tests/data/run-sample "$tmp/runs/b"
touch -d '1 hour ago' "$dir/records.ndjson"
page_has 'shop: Updating'
exec 9>&-
page_has '<bdi>node2</bdi>' '<main>'
echo damaged >>"$tmp/runs/b/records.ndjson"
get 200 ""
expect_wording "$tmp/page" -o '<h1>[^<]*'
expect_wording "$tmp/page" -o '[^<>]*JSON[^<>]*'
stop

if command -v gnuplot >/dev/null; then
    ends 0 report "$dir"
    for picture in timeline quorum; do
        want "$picture.svg marks the same rest" grep -q '7d cut out' "$dir/$picture.svg"
    done
fi
finish "serve: $checks checks"
