#!/bin/sh
# test_command.sh - `caucus plugin`, on one machine whose files lie in a folder of this test.
set -eu
. "$(dirname "$0")/apt_box.sh" # for its checks only
[ -x "$CAUCUS_BUILD/bin/caucus-run" ] || cannot "there is no caucus-run"
umask 022
CAUCUS_NODE_ROOT=$(mktemp -d)
export CAUCUS_NODE_ROOT CAUCUS_RUNS="$CAUCUS_NODE_ROOT/runs"
trap 'rm -rf "$CAUCUS_NODE_ROOT"' EXIT
said=$CAUCUS_NODE_ROOT/said
. "$(dirname "$0")/said.sh"
mask_wording 's/new-[0-9]+/new-PID/'
cd "$CAUCUS_NODE_ROOT"
folder=usr/local/lib/caucus/plugins

expect() { # CODE FACT ACTION [WORD]...
    wanted=$1 pattern=$2 action=$3 code=0
    shift 3
    "$CAUCUS" plugin "$action" local --backend local "$@" >said 2>&1 || code=$?
    holds "$action $*: exit code" test $code = "$wanted"
    holds "$(tail -n 1 said)" grep -q -e "$pattern" said
    grep -e '^ ' -e '^caucus ' said | grep -e "$pattern" | record_wording "$action $*" # without the host's name
}
write() { # FILE VERB ID
    cat >"$1" <<END
#!/bin/sh
if grep -q Capabilities; then echo '{"capabilities":{"verbs":["Capabilities","Scan","$2"]}}'
else echo '{"update":{"id":"'$3'"}}'; fi
echo '{"result":"ok"}'
END
}

expect 64 'list, show' remove
expect 64 '^caucus.*CLUSTER.*NAME' show
expect 64 card list card
expect 64 '^caucus' unregister ../card
expect 64 '^caucus.* test' list --cau-plugin-arguments A=b
expect 65 'No such file' register card
truncate -s 33M large
expect 65 ' 32 MiB' register large

expect 0 'zypper ' list
expect 0 'Command \[required\]' show exec
expect 1 'card: ' show card
expect 1 'Command: ' test exec
expect 0 ' 1 ' test exec --cau-plugin-arguments Command=/bin/false

write card Install card-2
expect 0 card register ./card
expect 0 "$folder/card$" list
write card Probe card-2
expect 1 'Scan.*Install' register card
expect 0 card test card
write card Install '$$'
expect 0 card register card
expect 1 card test card
chmod o+w $folder/card
expect 0 card list

cp card apt
cp card hotfix
expect 1 apt register apt
expect 0 hotfix register hotfix
expect 0 'hotfix ' list
expect 0 hotfix unregister hotfix
expect 1 hotfix unregister hotfix
expect 0 card unregister card
expect 0 card unregister card

"$CAUCUS" lock take local --backend local >/dev/null
expect 75 '`caucus lock release ' register card
holds "nothing is left behind" rmdir $folder
finish_said
