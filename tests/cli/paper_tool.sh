#!/bin/sh
# The programs of a paper cluster (see paper.sh), chosen by the name of the link to this file. The links are in
# PAPER/bin. Pacemaker's own programs, in PAPER/real, do the work on the file PAPER/cib.
set -eu
paper=${0%/*/*} tool=${0##*/}
export PCMK_schema_directory="$paper/schemas" # the helper passes on no such variable

real() {
    real_name=$1
    shift
    CIB_file=${CIB_file:-$paper/cib} "$paper/real/$real_name" "$@"
}

locked() {
    exec 9>"$paper/lock"
    flock 9
}

# Carries out what the scheduler wants until it rests, and appends each placement to PAPER/history as one line of
# words RESOURCE@NODE, RESOURCE*NODE (promoted) and standby@NODE. Its arguments go to the first transition.
# A test's PAPER/agent gets each placement, and may set node attributes as a resource agent would.
converge() {
    for _ in 1 2 3 4 5 6; do
        # shellcheck disable=SC2046 # one word for each start that fails
        real crm_simulate -x "$paper/cib" -S -O "$paper/next" --output-as=xml $(cat "$paper/broken") "$@" \
            >"$paper/answer" 2>"$paper/warnings"
        set --
        sed '/<cib /s/ execution-date="[0-9]*"//' "$paper/next" >"$paper/cib"
        sed -n '/<revised_cluster_status/,$p' "$paper/answer" | awk -F'"' '
            /<node .* standby="true"/ { printf " standby@%s", $2 }
            /<resource / { id = / failed="true"/ ? "" : $2; sign = / role="(Promoted|Master)"/ ? "*" : "@" }
            /<node .* cached=/ && id != "" { printf " %s%s%s", id, sign, $2 }
            END { print " " }' >>"$paper/history"
        [ ! -e "$paper/agent" ] || CIB_file=$paper/cib PATH=$paper/real:$PATH sh "$paper/agent" "$(tail -n 1 "$paper/history")"
        ! grep -q '<actions/>' "$paper/answer" || break
    done
}

# cached_query CACHE ARGUMENT...: helpers poll, and cibadmin is slow to start. It runs again when the CIB has changed.
cached_query() {
    cache=$1 cib=${CIB_file:-$paper/cib}
    shift
    if ! cmp -s "$cib" "$cache.cib"; then
        rm -f "$cache.cib"
        cp "$cib" "$cache.new"
        CIB_file=$cache.new real cibadmin "$@" >"$cache"
        mv "$cache.new" "$cache.cib"
    fi
    exec cat "$cache"
}

# Sets $host and $node_id without starting a process, since helpers poll.
identify() {
    read -r host </proc/sys/kernel/hostname
    node_id=1
    while read -r name && [ "$name" != "$host" ]; do node_id=$((node_id + 1)); done <"$paper/nodes"
}

# A node with the file PAPER/NODE/outside is up, but runs no cluster software.
case $tool in
crm_simulate) ;;
cibadmin | crm_* | corosync-*) [ ! -e "${CAUCUS_NODE_ROOT:-$paper}/outside" ] || exit 102 ;;
esac

case $tool in
ssh)
    kind=
    case " $* " in
    *' -G '*) exit ;;
    *'session --patroni'*) kind=--patroni ;;
    esac
    while [ "$1" != -- ]; do shift; done
    node=${2#*@}
    echo "$node" >>"$paper/logins"
    [ -e "$paper/$node/outside" ] || grep -qx "$node" "$paper/members" ||
        { echo "ssh: $node: No route to host" >&2 && exit 255; }
    [ ! -e "$paper/$node/refuses" ] || { cat "$paper/$node/refuses" >&2 && exit 255; }
    echo $$ >>"$paper/$node/sessions"
    set --
    [ ! -e "$paper/$node/enter" ] || set -- "$paper/$node/enter" # see paper_apt.sh
    # shellcheck disable=SC2016 # for the inner shell
    CAUCUS_NODE_ROOT=$paper/$node exec "$@" unshare --uts sh -c 'hostname "$1" && exec "$2" session $3' - "$node" \
        "$paper/real/caucus-node" "$kind"
    ;;
cibadmin)
    locked
    case $* in
    '--query --local' | '--query --local --no-children') cached_query "$paper/query$#" "$@" ;;
    "--query --xpath /cib[@have-quorum='1']/configuration/crm_config") cached_query "$paper/query-config" "$@" ;;
    "--query --local --xpath //lrm_rsc_op[@interval='0'] | //nvpair[@name='standby']") cached_query "$paper/query-ops" "$@" ;;
    *--query*) real cibadmin "$@" ;;
    */configuration/crm_config*) PCMK_schema_directory=/usr/share/pacemaker real cibadmin "$@" ;;
    *)
        PCMK_schema_directory=/usr/share/pacemaker real cibadmin "$@"
        converge
        ;;
    esac
    ;;
crm_mon | crm_resource | crm_attribute)
    [ -n "${CIB_file:-}" ] || locked
    if [ "${1:-} ${2:-}" = '--cleanup --node' ]; then # the real one needs a controller
        state="//node_state[@uname='$3']"
        real cibadmin --delete-all --force --xpath "$state//lrm_resource[*/@rc-code='1'] | $state//nvpair[contains(@name,'fail')]"
        converge
        exit
    fi
    [ "$*" != --wait ] || converge
    real "$tool" "$@"
    ;;
crm_simulate) exec "$paper/real/$tool" "$@" ;;
converge) # for tests: the cluster reacts to what they changed
    locked
    converge "$@"
    real cibadmin --bump 2>"$paper/warnings"
    ;;
update) # the one update; a test's PAPER/installer runs meanwhile
    uname -n >>"$paper/updated"
    [ ! -e "$paper/installer" ] || sh "$paper/installer" "$(uname -n)"
    ;;
boot) # NODE JOB: the node goes down with its processes, and joins again; needs the boot_id of paper_apt.sh
    sleep 0.5
    [ ! -e "$paper/$1/refuses-at-boot" ] || mv "$paper/$1/refuses-at-boot" "$paper/$1/refuses" # ssh's message
    sed -i "/^$1\$/d" "$paper/members"
    xargs kill -KILL "$2" <"$paper/$1/sessions" 2>/dev/null || :
    : >"$paper/$1/sessions"
    "$paper/bin/converge" --node-down "$1"
    find "$paper/$1/run" -mindepth 1 -delete
    cat /proc/sys/kernel/random/uuid >"$paper/$1/boot_id"
    if [ -e "$paper/$1/fails-at-boot" ]; then # it has the name of a unit
        echo "$(cat "$paper/$1/fails-at-boot") failed" >>"$paper/$1/units"
        exec touch "$paper/$1/outside"
    fi
    "$paper/bin/converge" --node-up "$1"
    echo "$1" >>"$paper/members"
    ;;
corosync-cmapctl)
    identify
    case $1 in
    nodelist.)
        [ ! -e "$paper/qdevice" ] || echo 'quorum.device.model (str) = net'
        echo "nodelist.local_node_pos (u32) = $((node_id - 1))"
        awk '{ key = "nodelist.node." NR - 1; print key ".name (str) = " $1; print key ".nodeid (u32) = " NR }' "$paper/nodes"
        ;;
    quorum.) [ "$(wc -l <"$paper/nodes")" != 2 ] || [ -e "$paper/no_two_node" ] || echo 'quorum.two_node (u8) = 1' ;;
    esac
    ;;
corosync-quorumtool)
    # A test's PAPER/qdevice has one line with the nodes whose QDevice votes. PAPER/no_quorum ends the quorum.
    voters='' quorate=Yes
    [ ! -e "$paper/no_quorum" ] || quorate=No
    [ ! -e "$paper/qdevice" ] || read -r voters <"$paper/qdevice"
    identify
    exec awk -v self="$node_id" -v voters="$voters" -v quorate=$quorate -v pair="$([ -e "$paper/no_two_node" ] || echo 2)" '
        NR == FNR { id[$1] = NR; all = NR; next }
        { table = table id[$1] " 1 " (voters == "" ? "" : index(voters, $1) ? "A,V,NMW " : "NR ") $1 "\n"; present++ }
        END { printf "Nodes: %d\nNode ID: %d\nRing ID: 1.%d\nQuorate: %s\n", present, self, 1 + all - present, quorate
              printf "Expected votes: %d\nHighest expected: %d\nTotal votes: %d\n", all, all, present
              printf "Quorum: %d\nFlags: %s%s\n\n%s", all == pair ? 1 : all / 2 + 1, all == pair ? "2Node " : "",
                  quorate == "Yes" ? "Quorate" : "", table }
    ' "$paper/nodes" "$paper/members"
    ;;
systemctl)
    identify
    echo "$host $*" >>"$paper/systemctl"
    if [ "$1" = is-active ] && [ -e "${CAUCUS_NODE_ROOT:-}/inactive-${3:-$2}" ]; then
        echo inactive
        exit 3
    fi
    # A test's PAPER/NODE/units has lines "UNIT STATE", and PAPER/NODE/timer-jobs the units that timers start.
    # PAPER/NODE/restarts is the answer about restarts.
    units=${CAUCUS_NODE_ROOT:-}/units
    case $* in
    is-system-running*) if [ -e "$units" ] && grep -q ' failed$' "$units"; then echo degraded; else echo running; fi ;;
    'list-units --failed'*) [ ! -e "$units" ] || sed -n 's/ failed$/ loaded failed failed/p' "$units" ;;
    list-units*) [ ! -e "$units" ] || sed 's/ / loaded /' "$units" ;;
    *Triggers*) sed 's/^/Triggers=/' "${units%/*}/timer-jobs" ;;
    *NRestarts*) [ ! -e "${units%/*}/restarts" ] || cat "${units%/*}/restarts" ;;
    reboot) [ ! -e "$paper/$host/boot_id" ] || setsid -f "$paper/bin/boot" "$host" $PPID >/dev/null 2>&1 ;;
    is-enabled*) echo enabled ;;
    is-active*) echo active ;;
    esac
    ;;
stonith_admin) echo '<pacemaker-result><item name="device">power</item></pacemaker-result>' ;;
attrd_updater) ;;
esac
