# shellcheck shell=sh
# Read instead of paper.sh: a paper cluster whose plug-in, in place of the built-in zypper, knows Undo, Query and Exclude.
# Each node starts with version 1 of app and tls. $tmp/profile.json has a gate that fails on the nodes given to `breaks`.
. tests/cli/paper.sh
. tests/cli/advice.sh
mkdir "$tmp/bin" # without pictures, which only take time
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$CAUCUS-sim" "$tmp/bin/"
CAUCUS=$tmp/bin/caucus

cat >"$tmp/gate" <<END
#!/bin/sh
! grep -qx "\$CAUCUS_NODE \$(jq -r .app "$paper/\$CAUCUS_NODE/have")" "$tmp/bad"
END
chmod 755 "$tmp/gate"
(umask 077 && echo "{\"gate\": [\"command=$tmp/gate\"]}" >"$tmp/profile.json")

# cluster_with_undo COUNT
cluster_with_undo() {
    cluster "$1" "$(primitive web)"
    : >"$tmp/bad"
    while read -r node; do
        echo '{"app": "1", "tls": "1"}' | tee "$paper/offers" >"$paper/$node/have"
        plugin=$paper/$node/usr/local/lib/caucus/plugins/zypper
        printf '#!/bin/sh\npaper=%s here=%s\n' "$paper" "$paper/$node" | install -D /dev/stdin "$plugin"
        cat >>"$plugin" <<'END'
request=$(cat)
ask() { printf '%s\n' "$request" | jq -cr --slurpfile have "$here/have" "$@"; }
case $(ask .verb) in
Capabilities) ask '{capabilities: {verbs: ["Capabilities", "Scan", "Install"],
    arguments: ["Undo", "UndoPartly", "UndoRuns", "Query", "Exclude", "LockWait", "Token" | {name: .}]}}' ;;
Scan)
    [ ! -e "$here/offline" ] || { echo "the archive is away" >&2 && exit 1; }
    ask --slurpfile want "$(ask "if .arguments.Undo then \"$here/before-\(.arguments.Undo)\" else \"$paper/offers\" end")" '
        .arguments as $given | $want[0] | to_entries[]
        | select(.value != $have[0][.key] and .key != $given.Exclude and .key == ($given.Query // .key))
        | {update: {id: "\(.key)=\(.value)", name: .key, version: .value, previous: $have[0][.key]}}'
    ask --slurpfile offers "$paper/offers" 'select(.arguments.Undo | not)
        | [$offers[0] | to_entries[] | . as $offer | range(1; 10) | tostring | select(. != $offer.value) | "\($offer.key)=\(.)"]
        | {note: "withdrawn", text: "withdrawn: \(join(", "))"}'
    ;;
Install)
    [ ! -e "$here/full" ] || { ask '(.updates[] | {update: {id, outcome: "Failed"}}), {result: "ok"}' && exit; }
    cp -n "$here/have" "$here/before-$(ask .run)"
    ask '$have[0] + ([.updates[].id | split("=") | {(.[0]): .[1]}] | add)' >"$here/new" && mv "$here/new" "$here/have"
    "$paper/bin/update" >&2
    ask '.updates[] | {update: {id, outcome: "Succeeded"}}'
    ;;
esac
echo '{"result":"ok"}'
END
    done <"$paper/nodes"
}

# offer APP TLS: the versions in the archive.
offer() {
    echo "{\"app\": \"$1\", \"tls\": \"$2\"}" >"$paper/offers"
}

# breaks VERSION NODE: that version of app fails the gate there.
breaks() {
    echo "$2 $1" >>"$tmp/bad"
}

# night CODE [OPTION]...: a run, whose output is in $tmp/out.
night() {
    night_code=$1
    shift
    ends "$night_code" run root@n1 --force --no-forecast --cau-plugin-name zypper --max-retries-per-node 0 "$@"
}

# versions_are NAME VERSIONS: of that package, node by node.
versions_are() {
    versions=$(jq -r ".$1" "$paper"/n?/have | xargs)
    want "$1 must be $2, is $versions: $(cat "$tmp/out")" [ "$versions" = "$2" ]
}

# For `follow`: it answers the question, and adds no option of the update.
caucus() {
    "$CAUCUS" "$@" --force
}

followed() {
    want "the advice $1 must work" follow "$@"
}

# printed PATTERN, not_printed PATTERN: in $tmp/out.
printed() {
    want "'$1' is wanted in: $(cat "$tmp/out")" grep -q -e "$1" "$tmp/out"
}
not_printed() {
    want "'$1' is not wanted in: $(cat "$tmp/out")" [ "$(grep -c -e "$1" "$tmp/out")" = 0 ]
}
