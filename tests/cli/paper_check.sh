# shellcheck shell=sh
# A paper cluster for the tests of `caucus check`.
. tests/cli/paper.sh

# check CODE [OPTION]...: `caucus check` must exit with this code. The skipped rules would describe this machine.
check() {
    check_code=$1
    shift
    "$CAUCUS" check root@n1 --skip packages,sources,proxy,room,restart,versions "$@" >"$tmp/log" 2>&1 &
    coordinator=$!
    exits "$check_code"
}

# delayed_pair RESOURCES [CONSTRAINTS]: a new cluster of two nodes, with the fencing delay that the rule fence-race asks for.
delayed_pair() {
    cluster 2 "$@"
    crm_resource --resource power --set-parameter pcmk_delay_max --parameter-value 5 >/dev/null
    converge
}

has_not_logged() {
    want "'$1' must not be printed: $(cat "$tmp/log")" [ "$(grep -c -e "$1" "$tmp/log")" = 0 ]
}

# attribute NODE NAME VALUE
attribute() {
    crm_attribute --node "$1" --name "$2" --update="$3"
    converge
}

# property NAME VALUE
property() {
    crm_attribute --name "$1" --update="$2"
    converge
}

# break_on RESOURCE NODE: the resource is moved to the node, or restarted there, and fails to start.
break_on() {
    fails_to_start "$1" "$2"
    property stop-all-resources true
    property stop-all-resources false
}

# filter_tool NAME SED-SCRIPT: edits the output of a stand-in from now on.
filter_tool() {
    mkdir -p "$paper/unfiltered"
    [ -e "$paper/unfiltered/$1" ] || mv "$paper/bin/$1" "$paper/unfiltered/"
    printf '#!/bin/sh\n"%s" "$@" | sed '\''%s'\''\n' "$paper/unfiltered/$1" "$2" >"$paper/bin/$1"
    chmod +x "$paper/bin/$1"
}
