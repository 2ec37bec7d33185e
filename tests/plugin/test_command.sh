#!/bin/sh
# test_command.sh - `caucus plugin`, on one machine whose files lie in a folder of this test.
set -eu
. "$(dirname "$0")/apt_box.sh" # for its checks only
[ -x "$CAUCUS_BUILD/bin/caucus-run" ] || cannot "there is no caucus-run"
umask 022
CAUCUS_NODE_ROOT=$(mktemp -d)
export CAUCUS_NODE_ROOT CAUCUS_RUNS="$CAUCUS_NODE_ROOT/runs"
trap 'rm -rf "$CAUCUS_NODE_ROOT"' EXIT
cd "$CAUCUS_NODE_ROOT"
folder=usr/local/lib/caucus/plugins

expect() { # CODE PATTERN ACTION [WORD]...
    wanted=$1 pattern=$2 action=$3 code=0
    shift 3
    "$CAUCUS" plugin "$action" local --backend local "$@" >said 2>&1 || code=$?
    holds "$action $*: exit code" test $code = "$wanted"
    holds "$(tail -n 1 said)" grep -q -e "$pattern" said
}
write() { # FILE VERB ID
    cat >"$1" <<END
#!/bin/sh
if grep -q Capabilities; then echo '{"capabilities":{"verbs":["Capabilities","Scan","$2"]}}'
else echo '{"update":{"id":"'$3'"}}'; fi
echo '{"result":"ok"}'
END
}

expect 64 'must be list, show' remove
expect 64 'expected CLUSTER and NAME' show
expect 64 'unexpected argument' list card
expect 64 'name has letters' unregister ../card
expect 64 'only with test' list --cau-plugin-arguments A=b
expect 65 'No such file' register card
truncate -s 33M large
expect 65 'larger than 32 MiB' register large

expect 0 'zypper  *built in$' list
expect 0 'Command \[required\]' show exec
expect 1 'no such program' show card
expect 1 'Command: must be given' test exec
expect 0 'offers 1 update$' test exec --cau-plugin-arguments Command=/bin/false

write card Install card-2
expect 0 'card is registered' register ./card
expect 0 "$folder/card$" list
write card Probe card-2
expect 1 'verbs Scan and Install' register card
expect 0 'card passes' test card
write card Install '$$'
expect 0 'card is registered' register card
expect 1 'different updates' test card
chmod o+w $folder/card
expect 0 'not used: .*writable' list

cp card apt
cp card hotfix
expect 1 'is taken' register apt
expect 0 'is registered' register hotfix
expect 0 'hotfix  *built in, not used' list
expect 0 'is unregistered' unregister hotfix
expect 1 'cannot be unregistered' unregister hotfix
expect 0 'is unregistered' unregister card
expect 0 'was not registered' unregister card

"$CAUCUS" lock take local --backend local >/dev/null
expect 75 lock register card
holds "nothing is left behind" rmdir $folder
exit "$failed"
