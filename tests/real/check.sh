#!/bin/bash
# check.sh - `caucus check` is silent on a healthy testbed, and finds a planted fault for each of its rules, one by one
# and nothing else. Where a remedy needs no decision it is carried out as printed; the next check shows that it has
# worked. Then a run, `status --wait`, and the history from nodes whose copies differ.
# shellcheck disable=SC2016 # the nodes' shells expand them
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

at() { on "$1" sh -ec "$2" >/dev/null; }
everywhere() { for node in "${nodes[@]}"; do at "$node" "$1"; done; }
settle() { at node1 'crm_resource --wait --timeout 300s'; }
healthy() { # OPTION...
    "$caucus" check testbed "$@" >"$work/said" 2>&1 || fail "a healthy cluster: exit code $?: $(cat "$work/said")"
    [ ! -s "$work/said" ] || fail "check is not silent: $(cat "$work/said")"
}
finds() { # RULE NODES OPTION...; its severity is the one in the manual
    local rule=$1 where=$2 code=0 want=2
    shift 2
    ! grep -q "\`$rule\` | error" "$real/../../core/manual/CHECK-RULES.md" || want=1
    ! grep -q "\`$rule\` | note" "$real/../../core/manual/CHECK-RULES.md" || want=0
    "$caucus" check testbed --format json "$@" >"$work/found" || code=$?
    jq -e --arg rule "$rule" --arg where "$where" '.Findings | all(.Rule == $rule and .Remedy != "") and
        (map(.Node // "-") | unique | join(" ")) == $where' "$work/found" >/dev/null ||
        fail "expected $rule on $where: $(cat "$work/found")"
    [ $code = $want ] || fail "$rule: exit code $code"
    ! grep secret "$work/found" || fail "$rule shows a secret"
    echo "$rule" >>"$work/rules"
    say "$rule: $(jq -r '.Findings[0] | "\(.Node // "-"): \(.Message) -> \(.Remedy)"' "$work/found")"
}
mend() { at "$(jq -r '.Findings[0].Node // "node1"' "$work/found")" "$(jq -r '.Findings[0].Remedy' "$work/found")"; }
fault() { # RULE NODE PLANT [UNDO]
    at "${2/-/node1}" "$3"
    finds "$1" "$2"
    if [ $# = 4 ]; then at "${2/-/node1}" "$4"; else mend; fi
}

bed_up "$real/three.json"
finds score-only -
for service in $(jq -r '.Findings[].Remedy | sub(".*/"; "")' "$work/found"); do
    everywhere "install -D /bin/true /etc/caucus/replica-probes/$service"
done
everywhere 'install -D /bin/true /etc/caucus/storage-probe'
healthy --profile "$work/bed/profile.json"

fault available - 'crm_attribute -n maintenance-mode -v true'
at node3 'mv /root/.ssh/authorized_keys /root/keys'
finds reachable node3 --skip score-only # its probes are unknown too
at node3 'mv /root/keys /root/.ssh/authorized_keys'
fault versions node1 'sed -i "s/^VERSION_ID=.*/VERSION_ID=9/" /etc/os-release' 'cp /usr/lib/os-release /etc'
fault packages node2 'sed -i "/^Package: plain$/,/^Status/s/ok installed/ok unpacked/" /var/lib/dpkg/status'
fault services node2 'systemctl disable corosync pacemaker'
fault auto-updates node3 'touch /usr/bin/unattended-upgrade
    echo "APT::Periodic::Unattended-Upgrade \"1\";" >/etc/apt/apt.conf.d/20auto' 'sed -i s/1/0/ /etc/apt/apt.conf.d/20auto'
fault sources node1 'echo deb http://me:secret@mirror.invalid/secret0123456789/debian stable main >/etc/apt/sources.list.d/more.list' \
    'rm /etc/apt/sources.list.d/more.list'
fault restart node2 'ln -s /dev/null /etc/systemd/system/reboot.target' 'rm /etc/systemd/system/reboot.target'
fault boot-files node2 'sed -i.sound "/^quorum/,/^}/d" /etc/corosync/corosync.conf' \
    'mv /etc/corosync/corosync.conf.sound /etc/corosync/corosync.conf'
fault proxy node3 'echo "Acquire::http::Proxy \"http://me:secret/a?b@proxy.invalid:3128/\";" >/etc/apt/apt.conf.d/proxy' \
    'rm /etc/apt/apt.conf.d/proxy'
fault undo-store node1 'mkdir -p /var/lib/caucus/undo; chmod 777 /var/lib/caucus/undo' 'chmod 700 /var/lib/caucus/undo'
fault room node2 'mount -t tmpfs -o size=10m tmpfs /boot; head -c 6000000 /dev/zero >/boot/vmlinuz-1' 'umount /boot'

finds plugins "${nodes[*]}" --cau-plugin-name card
everywhere 'install -D /bin/true /usr/local/lib/caucus/plugins/card'
fault same-plugins node2 'echo >>/usr/local/lib/caucus/plugins/card'
fault same-scripts node3 'rm /etc/caucus/storage-probe'
finds options - --node-order node1,node9
finds unused-options - --warn-after 2h --stop-after 1h
echo '#!/usr/bin/env rare' >"$work/pre"
for node in node1 node2; do at $node 'ln -s /bin/sh /usr/bin/rare'; done
finds scripts node3 --pre-update-script "$work/pre"
healthy --pre-update-script "$work/pre" --exclude node3 --cau-plugin-name card
finds gates - --gate 'command=exit 3'
finds receivers - --notify command=no-such-pager

fault duplicates node2 'for set in one two; do
        crm_attribute -N node2 -s $set -i $set-standby -n standby -v off
    done' 'cibadmin --delete-all --force --xpath "//node/instance_attributes[@id=\"one\" or @id=\"two\"]"'
stored_marks='crm_attribute --set-name caucus-lock --id caucus-lock-marks --name caucus-marks'
marked=$(echo '{"version": 1, "marks": [{"node": "node2", "reason": "KernelFailed", "unknown": true}]}' | base64 -w0)
fault marks - "$stored_marks --update $marked" "cibadmin --delete --xml-text '<cluster_property_set id=\"caucus-lock\"/>'"
# White space makes the CIB large without giving the cluster work.
everywhere 'cat >/usr/local/sbin/cibadmin <<"END"
#!/bin/sh
/usr/sbin/cibadmin "$@" || exit
[ "$*" != "--query --local" ] || head -c 49M /dev/zero | tr "\0" " "
END
    chmod 755 /usr/local/sbin/cibadmin'
finds cib-size -
everywhere 'rm /usr/local/sbin/cibadmin'

# Services. The vendors' agents are Pacemaker's Stateful under their names; it does not start where /run/no-NAME exists.
everywhere 'cd /usr/lib/ocf/resource.d; mkdir demo
    for type in app SAPHana pgsql controld; do
        sed "1a [ \$1 != start ] || [ ! -e /run/no-$type ] || exit 1" pacemaker/Stateful >demo/$type; chmod +x demo/$type
    done'
create() { on node1 cibadmin -C -o "$1" -X "$2" && settle; }
primitive() { echo "<primitive id='$1' class='ocf' provider='demo' type='$1'/>"; }
promotable() {
    everywhere "install -D /bin/true /etc/caucus/replica-probes/$1"
    create resources "<clone id='$1-all'>$(primitive "$1")<meta_attributes id='$1-m'>
        <nvpair id='$1-p' name='promotable' value='true'/></meta_attributes></clone>"
}
remove() { # ID KIND
    everywhere "rm -f /etc/caucus/replica-probes/${1%-all}"
    at node1 "crm_resource -r $1 --meta -p target-role -v Stopped; crm_resource --wait; crm_resource -r $1 -D -t $2"
    settle
}
everywhere 'touch /run/no-app'
create resources "$(primitive app)"
finds down -
everywhere 'rm /run/no-app'
mend && settle
at node1 'crm_resource -r app --meta -p is-managed -v false'
finds unmanaged "$(on node1 crm_resource -r app --locate -Q)"
mend
fault bans - 'crm_resource -Q -r app --ban -N node3; crm_resource --wait'
create constraints '<rsc_ticket id="app-ticket" rsc="app" ticket="site"/>'
finds tickets -
on node1 cibadmin -D -X '<rsc_ticket id="app-ticket"/>'
remove app primitive
at node3 'touch /run/no-app'
promotable app
finds degraded -
at node3 'rm /run/no-app'
at node3 'crm_resource -r app-all --cleanup' && settle
healthy
remove app-all clone
promotable SAPHana
at node1 'crm_resource -r SAPHana-all --meta -p target-role -v Stopped' && settle
finds hana-register -
mend && settle
healthy
remove SAPHana-all clone
promotable pgsql
finds pgsql-switchover -
replica=$(places | awk '$1 == "pgsql" && $2 !~ /^(Promoted|Master)$/ { node = $3 } END { print node }')
at "$replica" 'mkdir -p /var/lib/pgsql/tmp; touch /var/lib/pgsql/tmp/PGSQL.lock'
finds pgsql-lock "$replica" --skip pgsql-switchover
mend && settle
healthy --skip pgsql-switchover
remove pgsql-all clone
create resources "$(primitive controld)"
finds dlm - --force-pause-no-drain
remove controld primitive

fence_list() { at node1 "crm_resource -r fence -p pcmk_host_list -v '$1'" && settle; }
fault fencing - 'crm_attribute -n stonith-enabled -v false'
fence_list "node1 node3"
finds fencing node2
fence_list "${nodes[*]}"
everywhere 'sed -i "s/ask(.monitor.)/\"dead\"/" /usr/sbin/fence_testbed'
finds fencing "${nodes[*]}" --skip capabilities,fence-devices
everywhere 'sed -i "s/\"dead\"/ask(\"monitor\")/" /usr/sbin/fence_testbed'
at node1 'crm_resource -r fence --cleanup' && settle

# The nodes share this machine's clock, so it is the coordinator's that is put forward.
cc -shared -fPIC -o "$work/ahead.so" -x c - <<'END'
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t id, struct timespec *now)
{
    int result = syscall(SYS_clock_gettime, id, now);
    now->tv_sec += id == CLOCK_REALTIME ? 600 : 0;
    return result;
}
END
LD_PRELOAD=$work/ahead.so finds clocks "${nodes[*]}"

# The files of dnf and zypper. Neither a token nor a disabled repository is a difference.
for family in fedora:/etc/yum.repos.d suse:/etc/zypp/repos.d; do
    repo=${family#*:}/a.repo
    everywhere "rm /etc/os-release; echo ID=${family%:*} >/etc/os-release; mkdir -p ${family#*:}
        printf '[base]\nbaseurl=https://mirror.invalid/?me@home&secret-%s\n[%s]\nenabled = 0\nmetalink=https://more.invalid\n' \
            \$(uname -n) \$(uname -n) >$repo"
    at node2 "sed -i 's/= 0/= 1/' $repo"
    finds sources node2 --skip packages,changed-agents # these nodes have no rpm
done
everywhere 'cp /usr/lib/os-release /etc'

# For these rules the role need not update anything: its agent is Pacemaker's Dummy.
everywhere 'cd /opt/caucus/bin; cp caucus caucus-run caucus-node /usr/bin'
everywhere 'cd /usr/lib/ocf/resource.d; install -D pacemaker/Dummy caucus/update'
at node1 "cibadmin -C -o resources -X '<primitive id=\"caucus-role\" class=\"ocf\" provider=\"caucus\" type=\"update\"/>'"
settle
healthy
fault peers node2 'mv /root/.ssh/id_ed25519 /root/key' 'mv /root/key /root/.ssh/id_ed25519'
fault role-installed node3 'mv /usr/bin/caucus /root' 'mv /root/caucus /usr/bin'
fault peers node3 'echo { >/etc/caucus/cluster.json' 'rm /etc/caucus/cluster.json'
fault peers node3 'mv /root/.ssh/id_ed25519 /root/key' 'mv /root/key /root/.ssh/id_ed25519' # now by name
fault role-owners node1 'for n in 2 3; do crm_resource -Q -r caucus-role --ban -N node$n; done; crm_resource --wait'
fault role-enabled - 'crm_resource -r caucus-role --meta -p target-role -v Stopped; crm_resource --wait' \
    'crm_resource -r caucus-role -D -t primitive'
settle
healthy
# These have their faults in tests/cli/.
printf '%s\n' capabilities drains drain-waits fence-devices hana-scale-out holds managed-units qdevice sbd-disks \
    changed-agents corosync-key links fence-power fence-race guest-memory peer-discovery \
    preferences references sap-locks unmeasured unused-probes writable >>"$work/rules"
printf '%s\n' distinct-machines etcd patroni patroni-runs patroni-setup postgresql-units >>"$work/rules" # only for Patroni
{ "$caucus" check testbed --skip none 2>&1 || true; } | sed 's/.*rules are //; s/, /\n/g' | sort |
    diff - <(sort -u "$work/rules") || fail "a rule had no fault"
say "a fault of each of $(sort -u "$work/rules" | wc -l) rules was found"

# A run begins in spite of a finding. Whoever waits for it knows only a node that it restarts.
at node2 'echo >>/usr/local/lib/caucus/plugins/card'
run_start one --nodes node1,node2
until_true 120 "the run did not begin" recorded one '"Status":"Suspending"'
jq '.contacts |= .[:1]' "$work/bed/cluster.json" >"$work/bed/first.json"
"$caucus" status "$work/bed/first.json" --wait --quiet || fail "status --wait ended with $?"
recorded one '"Type":"ClusterResult"' || fail "status --wait did not wait"
run_wait "$pid"
[ "$code" = 0 ] || { show_run one; fail "the run ended with $code"; }
[ "$(grep -c 'note: node2: .*plugins/card' "$work/one/talk")" = 1 ] || fail "the run's notes: $(cat "$work/one/talk")"
at node2 'cp /bin/true /usr/local/lib/caucus/plugins/card'

at node1 'cd /var/lib/caucus/runs/*; rm report.json; sed -i 9q records-*'
at node2 'cd /var/lib/caucus/runs/*; truncate -s 99 report.json'
at node3 'rm -rf /var/lib/caucus/runs'
"$caucus" report export testbed --out "$work/audit" 2>"$work/said"
cmp "$work"/audit/*/records.ndjson "$work/one/run/records.ndjson"
# No copy of the report is whole, so it is made again from the records, which hold neither the services' downtime nor
# what only the coordinator knew (core/driver/report/findings.h).
diff <(jq 'del(.ClusterResult.Services)' "$work"/audit/*/report.json) \
    <(jq '.ClusterResult |= del(.Services, .Observed, .ExitCode, .ClusterArgument, .Command, .CommandNote, .Items)' "$work/one/run/report.json")
grep -q 'report.json.*node2' "$work/said" || fail "the damage is not named: $(cat "$work/said")"

at node3 'crm_attribute -N node3 -n standby -v on; crm_attribute -N node3 -n caucus-by -v earlier'
check_answer 0 '.ResumesOwed == ["node3"]' status testbed
at node3 'systemctl stop corosync; rm /root/.ssh/authorized_keys'
settle
finds available node3 --skip drains
check_answer 2 '[.Runs[].Status] == ["Succeeded"]' report list testbed
bed_down
say "all well"
