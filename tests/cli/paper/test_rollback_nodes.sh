#!/bin/sh
# A rollback that has reached only some nodes is finished by the same command, or by a successor with its selection.
. tests/cli/paper.sh

# A plug-in of the user replaces the built-in zypper.
cluster 3 "$(primitive web)"
for node in n1 n2 n3; do
    echo 1 >"$paper/$node/version"
    plugin=$paper/$node/usr/local/lib/caucus/plugins/zypper
    printf '#!/bin/sh\npaper=%s here=%s\n' "$paper" "$paper/$node" | install -D /dev/stdin "$plugin"
    cat >>"$plugin" <<'END'
request=$(cat)
ask() { printf '%s\n' "$request" | jq -cr "$1"; }
have=$(cat "$here/version") want=$(ask 'if .arguments.Undo then 1 else 2 end')
case $(ask .verb) in
Capabilities) ask '{capabilities: {verbs: ["Capabilities", "Scan", "Install"], arguments: [{name: "Undo"}, {name: "Query"}]}}' ;;
Scan) [ "$have" = "$want" ] || ask "{update: {id: \"app=$want\", name: \"app\", version: \"$want\", previous: \"$have\"}}" ;;
Install)
    echo "$want" >"$here/version"
    ask .arguments.Query >"$here/query"
    "$paper/bin/update" >&2
    ask '.updates[] | {update: {id, outcome: "Succeeded"}}'
    ;;
esac
echo '{"result":"ok"}'
END
done
versions_are() { want "versions $1 are wanted: $(cat "$tmp/out" "$tmp/err")" [ "$(cat "$paper"/n?/version | xargs)" = "$1" ]; }

ends 0 run root@n1 --force --no-forecast --cau-plugin-name zypper --out "$tmp/run"
run=$(jq -r .ClusterResult.RunId "$tmp/run/report.json")
ends 0 rollback root@n1 "$run" --force --nodes n1
versions_are '1 2 2'

echo "the mark that a rollback has left does not narrow the next one"
echo "[ \$1 != n2 ] || { touch $tmp/begun; until [ -e $tmp/go ]; do sleep 0.2; done; }" >"$paper/installer"
"$CAUCUS" rollback root@n1 "$run" --force --node-order n1,n2,n3 --cau-plugin-arguments Query=app >"$tmp/log" 2>&1 &
coordinator=$!
await test -e "$tmp/begun"
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"

echo "a successor keeps the selection"
ends 64 rollback root@n1 --force --take-over --cau-plugin-arguments Query=other
ends 0 rollback root@n1 --force --take-over
versions_are '1 1 1'
want "the last node must get the selection" grep -qx app "$paper/n3/query"

finish "a rollback reaches all its nodes"
