#!/bin/sh
# test_once.sh - the plug-ins exec and hotfix never run a command again that has succeeded, whatever happens to the
# disk that records it.
# shellcheck disable=SC2016 # for jq
if [ -z "${CAUCUS_INSIDE:-}" ]; then
    unshare --map-root-user --mount true || { echo "namespaces cannot be created here" && exit 77; }
    CAUCUS_INSIDE=1 exec unshare --map-root-user --mount "$0"
fi
. tests/golden/rig.sh
helper=$(dirname "$CAUCUS")/caucus-node
umask 022
export CAUCUS_NODE_ROOT="$tmp"
cd "$tmp"
state=$tmp/var/lib/caucus
mkdir -p "$state" fixes/CAUHotfix_All
mount -t tmpfs -o size=64k tmpfs "$state"
trap 'umount "$state"; rm -rf "$tmp"' EXIT
printf '#!/bin/sh\necho >>"%s/ran"\n. "%s/effect"\n' "$tmp" "$tmp" >fixes/CAUHotfix_All/flash.sh
chmod 755 fixes/CAUHotfix_All/flash.sh
echo '{"rules": [{"extension": "sh", "command": ["$update$"]}]}' >fixes/DefaultHotfixConfig.json
fill="cat /dev/zero >'$state/filler' 2>/dev/null || :"

try() { # VERB [WORD]...
    case $plugin in
    exec) set -- "$@" Id=u "Command=$tmp/fixes/CAUHotfix_All/flash.sh" ;;
    hotfix) set -- "$@" "HotfixRootFolderPath=$tmp/fixes" DisableAclChecks=true ;;
    esac
    verb=$1
    shift
    "$helper" plugin "$plugin" --try "$verb" --run r1 "$@" >reply 2>&1 || :
}
begin() { # WHAT EFFECT-OF-THE-COMMAND
    what="$plugin, $1"
    echo "$2" >effect
    : >ran
    rm -rf "${state:?}"/* run
    try Scan
    id=$(jq -r '.update.id // empty' reply)
}
install() { try Install --update "$id" "$@"; }
replied() { want "$what: $1: $(cat reply)" [ "$(jq -s "$1" reply)" = true ]; }
ran() { want "$what: the command must have run $1 times, not $(wc -l <ran)" [ "$(wc -l <ran)" = "$1" ]; }
nothing_due='. == [{"result": "ok"}]'
succeeded='any(.[].update; .outcome == "Succeeded")'

for plugin in exec hotfix; do
    begin "a disk that is full before" :
    eval "$fill"
    install
    replied 'any(.[].update; .outcome == "Failed" and (.description | test("-done: No space")))'
    ran 0
    rm "$state/filler"
    install
    ran 1

    begin "a disk that the command fills" "$fill"
    install
    replied "$succeeded and .[-1].result == \"ok\""
    try Scan
    replied "$nothing_due"

    begin "a disk that becomes read-only" "mount -o remount,bind,ro '$state'"
    install
    replied "$succeeded and (.[-1].text | test(\"-done.*Read-only\"))"
    try Scan
    replied '.[-1].result == "failed"'
    mount -o remount,bind,rw "$state"
    try Scan
    replied "$nothing_due"
    rm -rf run # a restart
    install
    replied "$succeeded"
    ran 1

    begin "a record that cannot be read" :
    mkdir "$state/$plugin-done"
    install
    replied '.[-1].result == "failed"'
    ran 0

    begin "a command that fails" "exit 1"
    install
    install
    ran 2
done

plugin='exec'
begin "a Check that is never satisfied" :
install Check=/bin/false
install Check=/bin/false
ran 1
install Input=other # another command with the same id
ran 2

finish "$checks checks"
