#!/bin/sh
# `caucus rollback` and marks on a single machine, with real apt and dpkg.
set -eu
# shellcheck source=tests/plugin/apt_box.sh
. "$(dirname "$0")/apt_box.sh"
[ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$0"
make_root
prepare_runs
rm -f "$root/srv/bin/caucus-report"
# shellcheck source=tests/cli/advice.sh
. "$(dirname "$0")/../cli/advice.sh"
. "$(dirname "$0")/said.sh"
mask_wording 's/\b[0-9a-f]{8}\b/RUN/g'

in_box() {
    inside CAUCUS_RUNS=/srv/runs CAUCUS_NODE_ROOT=/srv/node HOME=/tmp \
        setpriv --bounding-set -sys_boot --inh-caps -sys_boot /srv/bin/caucus "$@" --force
}

# shellcheck disable=SC2317 # called by the advice that is followed below
caucus() {
    in_box "$@" --gate "$gate" # a command with arguments is not stored
}

# expect CODE PATTERN COMMAND [ARGUMENT]...
expect() {
    wanted=$1 pattern=$2 command=$3 code=0
    shift 3
    in_box "$command" local --backend local "$@" >"$said" 2>&1 || code=$?
    if [ "$code" != "$wanted" ] || ! grep -q -e "$pattern" "$said"; then
        echo "FAILED  $command $*: expected exit code $wanted and '$pattern', got $code"
        cat "$said"
        exit 1
    fi
}

# The same, and records the first line that matches.
expect_worded() {
    expect "$@"
    grep -m 1 -e "$2" "$said" | record_wording "$*"
}

publish() { # VERSION: the only one in the repository
    rm -rf "$root/srv/main" "$root"/var/lib/apt/lists/_*
    package main app "$1"
    index main Test stable
}

gate='command=grep -qvx 2 /usr/share/app/version'
source_add main
package old app 1
inside dpkg -i /srv/old/app_1_all.deb >/dev/null
publish 2

expect_worded 4 --nodes rollback
expect_worded 65 1234 rollback 1234
expect_worded 64 nowhere rollback --nodes nowhere
expect_worded 64 'retry.suspects' rollback --retry-suspects
expect 64 force_recovery rollback --force-recovery
expect_worded 64 Undo run --cau-plugin-arguments Undo=1234

expect 1 'Next  *.caucus rollback local --backend local' run --gate "$gate"
record=$(echo "$root"/srv/node/var/lib/caucus/undo/*/record.json)
chmod o+w "$record"
expect 2 'record.json.*\[undo-store\]' check --skip reachable,auto-updates,restart,room
chmod o-w "$record"
expect 0 'app=1' rollback --what-if
holds "a dry run changes nothing" has app 2 installed
expect 0 'rolled back and left out: app=2' rollback
expect 1 SuspectUpdate run --gate "$gate"
holds "the update is undone, and does not return" has app 1 installed

expect 1 '; left out: app=2' run --gate "$gate" --retry-suspects
inside dpkg -i /srv/old/app_1_all.deb >/dev/null 2>&1
expect 0 'rolled back and left out: app=2' run --gate "$gate" --cau-plugin-arguments Exclude=app
expect 1 SuspectUpdate run --gate "$gate" # its advice has no Exclude

publish 3
follow AFTER_ROLLBACK "$said" 0
holds "a fixed version clears the mark" has_no_mark
expect 0 'RolledBack.*rolled back and left out: app=3' rollback "$(sed -n 's/^Run  *\(........\).*/\1/p' "$said.followed")"
holds "a run that succeeded is undone by its RunId" has app 1 installed

gate='command=grep -qvx [456] /usr/share/app/version'
for bad in 4 5; do
    publish $bad
    expect 1 GateStopped run --gate "$gate"
done
expect 0 'rolled back and left out: .*app=4, app=5' rollback
holds "one rollback undoes two bad runs" has app 1 installed

package old lib 1
inside dpkg -i /srv/old/lib_1_all.deb >/dev/null
publish 6
package main lib 2
index main Test stable
expect 1 GateStopped run --gate "$gate"
expect 0 "$(advice_pattern AFTER_ROLLBACK_OF_SEVERAL)" rollback
package main app 7
index main Test stable
follow AFTER_ROLLBACK_OF_SEVERAL "$said" 1
follow TRY_AGAIN "$said.followed" 0
holds "the innocent suspect is tried after the fix" has lib 2 installed

publish 8
gate='command=grep -qvx 8 /usr/share/app/version'
expect 1 GateStopped run --gate "$gate" --keep-old-packages=false
expect 1 'Failed  *[01]  .*RollbackRefused' rollback
cp "$said" "$said.refused"

package old app 9
inside dpkg -i /srv/old/app_9_all.deb >/dev/null
printf '#!/bin/sh\n[ "$1" != --compare-versions ] && exec /usr/bin/dpkg "$@"\n' | install /dev/stdin "$root/usr/sbin/dpkg"
expect 1 'dpkg .* app=8' run --max-retries-per-node 0
rm "$root/usr/sbin/dpkg"
follow ROLLBACK_FAILED "$said.refused" 0

publish 10
package main lib 3
index main Test stable
gate='command=grep -qvx 10 /usr/share/app/version'
expect 1 'left out: app=10, lib=3' run --gate "$gate"
while read -r code option value fact; do
    expect_worded "$code" "$fact" rollback --what-if "--$option=$value"
done <<'END'
64 cau-plugin-arguments Select=security Query.*Exclude
64 cau-plugin-arguments Advisory=A-1 Query.*Exclude
64 cau-plugin-arguments Severity=low Query.*Exclude
64 cau-plugin-name exec --cau-plugin-name: .* apt
0 cau-plugin-arguments Select=all Select
0 cau-plugin-arguments Repositories=a Repositories
0 cau-plugin-arguments AllowRemove=false AllowRemove
0 cau-plugin-arguments Conffiles=new Conffiles
0 cau-plugin-arguments DeadSource=skip DeadSource
0 cau-plugin-arguments AgreeToLicenses=true AgreeToLicenses
0 keep-old-packages false keep_old_packages:
END
echo '{"cau_plugin_arguments": [{"Select": "security"}]}' >"$root/srv/profile"
expect_worded 0 Select rollback --what-if --profile /srv/profile
for selection in '"Exclude": "app"' '"Query": "lib"'; do
    echo "{\"cau_plugin_arguments\": [{$selection}]}" >"$root/srv/profile"
    expect_worded 0 'Exclude\|Query' rollback --what-if --profile /srv/profile
    holds "a profile with $selection does not narrow a rollback" grep 'app=9' "$said"
done
echo n | inside CAUCUS_RUNS=/srv/runs CAUCUS_NODE_ROOT=/srv/node \
    script -qec '/srv/bin/caucus rollback local --backend local --cau-plugin-arguments Query=app' /dev/null >"$said" 2>&1 || true
holds "a selection is shown before the question" sh -c "sed '/Roll back 1 node/q' '$said' | grep 'restore app 9'"
expect 1 'left out: app=10, lib=3' rollback --cau-plugin-arguments Query=lib --gate "$gate"
holds "the wrong package is undone, and both stay suspect" has lib 2 installed
inside dpkg -i /srv/main/lib_3_all.deb >/dev/null
expect 0 'rolled back and left out: app=10$' rollback --cau-plugin-arguments Query=app --gate "$gate"
holds "the right one is undone, and is the only suspect" has lib 3 installed
finish_said
