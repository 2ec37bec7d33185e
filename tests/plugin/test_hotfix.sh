#!/bin/sh
# test_hotfix.sh - the plug-in hotfix, through the program caucus-node.
set -eu
. "$(dirname "$0")/apt_box.sh" # for its checks only
helper=$CAUCUS_BUILD/bin/caucus-node
[ -x "$helper" ] || cannot "there is no caucus-node"
umask 022
CAUCUS_NODE_ROOT=$(mktemp -d)
export CAUCUS_NODE_ROOT
trap 'rm -rf "$CAUCUS_NODE_ROOT"' EXIT
said=$CAUCUS_NODE_ROOT/said
. "$(dirname "$0")/said.sh"
cd "$CAUCUS_NODE_ROOT"
all=CAUHotfix_All rules=DefaultHotfixConfig.json

try() { # VERB WORDS...
    verb=$1
    shift
    "$helper" plugin hotfix --try "$verb" "HotfixRootFolderPath=$PWD" "$@" >"$said" 2>&1 || true
}
install_said() { # ARGUMENT...: the updates that were named last, asked for in reverse order
    jq -r '.update.id // empty' "$said" >ids
    while read -r id; do set -- --update "$id" "$@"; done <ids
    try Install "$@"
}
fails() { check "$1" "$result == \"failed\" and (.[-1].text | contains(\"$2\"))"; }
fix() { printf '#!/bin/sh\nprintf %s >>"%s/ran"; echo last words; exit %s\n' "$2" "$PWD" "$3" >"$1"; } # FILE MARK CODE
names="($ids | map(sub(\".*/\"; \"\") | sub(\"@.*\"; \"\")))"

try Scan
fails "no rules" $rules
while IFS='|' read -r rule fact; do
    echo "{\"rules\": [$rule]}" >$rules
    try Scan
    fails "a wrong rule: $rule" "$fact"
    record_said
done <<'END'
{"command": ["/bin/sh"]}|rules[0]
{"folder": "a"}|rules[0].command
{"folder": "a", "command": ["sh"]}|rules[0].command
{"folder": "a", "comand": []}|comand
{"exit_codes": {"Fine": [0]}}|Fine
{"exit_codes": {"Success": [0], "Success": [1]}}|Success
{"exit_codes": {"Success": [-1]}}|exit_codes
{"exit_codes": {"Success": [0 1]}}|exit_codes
END
for wrong in HotfixRootFolderPath=here HotfixInstallerTimeoutMinutes=0 DisableAclChecks=maybe; do
    try Scan $wrong
    fails "a wrong argument" "${wrong%=*}: "
    record_said
done

echo '{"rules": [{"extension": "sh", "command": ["/bin/sh", "$update$"], "exit_codes": {"Success_RebootRequired": [0]}}]}' >$rules
mkdir -p $all
echo 'exit 0' >$all/zero.sh
try Scan
install_said
check "exit code 0 may ask for a restart" 'any(.[].update; .outcome == "Succeeded" and .restart)'
rm $all/zero.sh

cat >$rules <<'END'
{"rules": [
  {"extension": "sh", "command": ["/bin/sh", "$update$"],
   "exit_codes": {"Success_RebootRequired": [2, 3010], "Fail_RebootRequired": [4]}},
  {"folder": "bios", "command": ["$update$"], "always_reboot": true, "exit_codes": {"AlreadyInstalled": [3]}}]}
END
mkdir -p $all/bios/deeper "$(uname -n)" another-node
fix "$all/1 plain.SH" a 0
fix $all/2.sh b 194
fix $all/3.sh c 4
fix $all/4.sh d 195
fix $all/bios/new e 0
fix $all/bios/old f 3
fix "$(uname -n)/0.sh" g 0
for file in another-node/0.sh $all/README $all/.hidden.sh; do fix "$file" x 0; done
try Scan
fails "an installer that cannot be started is found by the scan" "bios/new"
record_said
chmod +x $all/bios/*

for path in . $rules $all $all/bios $all/2.sh; do
    chmod o+w "$path"
    try Scan
    fails "others can change $path" "chmod "
    try Scan DisableAclChecks=True
    check "which can be allowed" "$result == \"ok\""
    chmod o-w "$path"
done

ln -s ../another-node/0.sh $all/link.sh
chmod g+w another-node
try Scan
fails "a link into a folder that others can change" "another-node "
rm $all/link.sh

try Scan
check "for all nodes, then for this one" "$names == [\"1 plain.SH\",\"2.sh\",\"3.sh\",\"4.sh\",\"new\",\"old\",\"0.sh\"]"
check "what no rule fits is named" '.[0] | .note == "ignored" and (.text | test("README, .*deeper$"))'
install_said
holds "installed in that order" grep -qx abcdefg ran
check "exit codes" '[.[].update | select(.) | .outcome[:1] + if .restart then "r" else "" end] ==
    ["S", "Sr", "Fr", "F", "Sr", "S", "S"]'
try Probe --update "$(head -n 1 ids)" --update other
check "probing" '[.[].update.outcome // empty] == ["Succeeded", "Failed"]'
try Install --update "$(head -n 1 ids)"
holds "nothing is installed twice" grep -qx abcdefg ran

fix $all/2.sh h 0
try Scan
check "what has failed or changed is offered again" "$names == [\"2.sh\",\"3.sh\",\"4.sh\"]"
rm $all/3.sh $all/4.sh
echo 'exec sleep 1000' >$all/2.sh
install_said
check "a file that changes after the scan is not run" '[.[].update.description // empty | test("changed")] == [true, true, true]'
try Scan
install_said HotfixInstallerTimeoutMinutes=50ms
check "an installer that takes too long" '.[0].update.outcome == "Failed"'
record_said '.[0].update.description | split(":")[0]' # without its output
finish_said
