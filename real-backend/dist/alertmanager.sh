#!/bin/sh
# Mutes a node in Alertmanager while Caucus updates it, and keeps Caucus waiting while other alerts fire. It runs on the
# coordinator, and needs amtool and jq. The manual's page "Patching without paging" explains it.
#
#     caucus run CLUSTER --notify 'turn=alertmanager.sh mute' --gate 'command=alertmanager.sh gate'
set -eu

usage() {
    echo "usage: ${0##*/} mute|gate [-u URL] [-l LABEL] [-s SECONDS] [NAME=VALUE]..." >&2
    exit 64
}

fail() { # CODE MESSAGE
    echo "$2" >&2
    exit "$1"
}

# Monitoring that does not answer closes the gate, and is an error for `caucus check`. amtool has printed the cause.
unanswered() {
    [ "$verb" != gate ] || [ "${CAUCUS_GATE:-}" = check ] || exit 75
    exit 69
}

am() {
    amtool ${url:+"--alertmanager.url=$url"} --timeout=10s --output=json "$@" || unanswered
}

# Extends the node's silence, or adds one. It matches NODE, NODE:PORT and NODE.DOMAIN.
mute() {
    end=$(date -u -d "$seconds seconds" +%Y-%m-%dT%H:%M:%SZ)
    if [ -n "$own" ]; then
        # shellcheck disable=SC2086 # a list of ids
        am silence update --end="$end" $own >/dev/null
    else
        pattern=$(printf '%s\n' "$CAUCUS_NODE" | sed 's/[.+]/[&]/g')
        am silence add --author=caucus --comment="$comment" --end="$end" "$label=~\"$pattern([.:].*)?\"" "$@" >/dev/null
    fi
}

# The node's own silence hides nothing from its gate, or a node that came back broken would pass. The alerts that are left
# out fire in a healthy system, or because Caucus waits.
gate() {
    alerts=$(am alert query --active --unprocessed --silenced "$@")
    firing=$(printf '%s\n' "$alerts" | jq -r --arg own "$own" --arg name "$label" '
        map(select((.status.silencedBy // []) - ($own | split("\n")) == []) | .labels
            | select(.severity != "none" and (.alertname // "" | test("^(Watchdog$|Caucus)") | not))
            | .alertname + if .[$name] then " on " + .[$name] else "" end) | unique | join(", ")')
    [ -z "$own" ] || unmute
    [ -z "$firing" ] || fail 75 "firing: $firing"
}

# Ends the node's silence, unless that would send a notification. It then lapses by itself.
unmute() {
    muted=$(am alert query --silenced)
    count=$(printf '%s\n' "$muted" | jq --arg own "$own" 'map(select(.status.silencedBy - ($own | split("\n")) == [])) | length')
    # shellcheck disable=SC2086 # a list of ids
    [ "$count" != 0 ] || am silence expire $own
}

verb=${1:-} url='' label=instance seconds=300
case $verb in mute | gate) shift ;; *) usage ;; esac
while getopts :u:l:s: option; do
    case $option in
    u) url=$OPTARG ;;
    l) label=$OPTARG ;;
    s) seconds=$OPTARG ;;
    *) usage ;;
    esac
done
shift $((OPTIND - 1))
case $seconds in '' | 0* | *[!0-9]*) usage ;; esac
case $label in '' | *[!A-Za-z0-9_]*) usage ;; esac
for matcher; do
    case $matcher in [A-Za-z_]*=* | [A-Za-z_]*'!~'*) ;; *) usage ;; esac
done
[ -n "${CAUCUS_NODE:-}" ] || fail 64 "CAUCUS_NODE is not set; give this command to --gate or to --notify turn"
[ "$verb" = gate ] || [ "${CAUCUS_EVENT:-}" = turn ] || fail 64 "mute works only with --notify turn=COMMAND"
for program in amtool jq; do
    command -v "$program" >/dev/null || fail 69 "$program is not installed"
done

# The comment identifies the silence, so that another coordinator of the run finds it too.
comment="$CAUCUS_NODE of ${CAUCUS_CLUSTER:-} is being updated by run ${CAUCUS_RUN:-}"
silences=$(am silence query)
own=$(printf '%s\n' "$silences" | jq -r --arg comment "$comment" '
    .[] | select(.createdBy == "caucus" and .comment == $comment and .status.state != "expired").id')
"$verb" "$@"
