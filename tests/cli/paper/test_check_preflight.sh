#!/bin/sh
# Remedies that depend on the cluster's state, the rules that refuse a run, and the risks that a run states.
. tests/cli/paper_check.sh
mask_wording '/score-only]$/s/ \(.*\)//' # why a service is not measured depends on which nodes have answered

echo "a managed unit that is enabled, and a misnamed probe"
cluster 2 "<primitive id='web' class='systemd' type='nginx'/>"
install -D /bin/true "$paper/n1/etc/caucus/replica-probes/bd"
check 2
expect_log_wording '^warning: n1: /etc/caucus/replica-probes/bd '
has_logged 'n1, n2: systemctl disable nginx$'

echo "an agent that cannot be probed"
delayed_pair "$(primitive web Missing)" "$(location web n1 10)"
check 0
expect_log_wording '^note: n2: .*web'
start --nodes n2
exits 0
has_logged '^At risk   n2: .*web'
want "it must be stated once, before the run begins: $(cat "$tmp/log")" \
    [ "$(sed -n 's/.*warning: n2.*/warning/p; s/^[0-9:]\{8\} .* [0-9a-f-]\{36\}\b.*/lock/p' "$tmp/log" | xargs)" = 'warning lock' ]

echo "fencing is off"
property stonith-enabled false
check 1
has_logged 'stonith-enabled --update true'
cibadmin --delete --xpath '//primitive[@id="power"]' 2>/dev/null
check 1
expect_log_wording 'stonith-enabled'
has_not_logged 'update true'

echo "all fence devices have failed"
cluster 2 "$(primitive web)" "$(location power n1 10)"
break_on power n1
start --what-if
exits 0
break_on power n2
start
exits 4
expect_log_wording 'refused: .*(power .* n1 n2)'
never standby@
start --what-if --skip fence-devices
exits 0
"$CAUCUS" capture root@n1 >"$tmp/unfenced.json" 2>/dev/null
ends 1 verify "$tmp/unfenced.json" --faults 1 --fault-kinds stop --require 'out<=1' --format json
is '.Requirements[0] | [.Verdict, (.Missing | test("fence-devices"))]' '["INCONCLUSIVE",true]'

echo "a lost SBD disk, on an excluded node"
cluster 2 "$(primitive web)"
mkdir -p "$paper/n2/etc/default"
echo 'SBD_DEVICE=/dev/gone' >"$paper/n2/etc/default/sbd"
start --exclude n2
exits 4
has_logged 'refused: n2: .*/dev/gone'

echo "SAP HANA"
cluster 3 "$(clone hana SAPHanaController promotable=true)"
crm_resource --resource hana --set-parameter SID --parameter-value PRD >/dev/null
score hana n1 150
score hana n3 100
attribute n1 hana_prd_site A
attribute n3 hana_prd_site B
check 0
attribute n2 hana_prd_site A
start
exits 4
has_logged 'refused: n1, n2: hana .*SAP HANA scale-out'
start --skip hana-scale-out
exits 64
updated ''

echo "replicas that are not measured"
cluster 3 "$(clone db ledger promotable=true)$(clone cache Stateful promotable=true)" \
    "$(location db-clone n3 -INFINITY)$(location cache-clone n3 -INFINITY)"
for service in db cache; do
    score $service n1 10
    score $service n2 5
done
install -D /bin/true "$paper/n2/etc/caucus/replica-probes/cache"
check 2 --may-lose-writes db
has_logged '^warning: n1: .*/etc/caucus/replica-probes/cache'
install -D /bin/true "$paper/n1/etc/caucus/replica-probes/cache"
risk='[^:]* db\b[^(]*('
check 1
has_logged "^error: db: .*--may-lose-writes db"
check 0 --may-lose-writes db
expect_log_wording "$risk.*\[score-only\]"
has_not_logged cache
start --nodes n3
exits 0
has_logged "warning: $risk"
has_logged "^At risk   $risk"
want "report.json must have the risk" jq -e '[.ClusterResult.Risks[].Service | values] == ["db"]' "$tmp"/runs/*/report.json
want "the page must have the risk" grep -q "$risk" "$tmp"/runs/*/report.html
want "a command of several lines must not move its bullet" grep -q 'li code{[^}]*vertical-align:top' "$tmp"/runs/*/report.html

echo "a former primary that does not start"
break_on db n1
sed -i '/id="db_last_failure_0"/{s/ exit-reason="[^"]*"//; s/ id=/ exit-reason="error 1236" id=/}' "$paper/cib"
check 1
expect_log_wording ' n1 ("error 1236").*\[degraded\]'
has_not_logged '--cleanup\|--may-stop'

echo "scripts that cannot start"
delayed_pair "$(primitive web)"
# refuses_script NAME TEXT FACT
refuses_script() {
    printf '%b' "$2" >"$tmp/$1"
    start --post-update-script "$tmp/$1"
    exits 4
    expect_log_wording "refused: .*$3"
}
refuses_script After.PS1 'Write-Host done\n' After.PS1
check 1 --post-update-script "$tmp/After.PS1"
has_logged '^error: .*After.PS1.*\[scripts]'
refuses_script marked '\0357\0273\0277#!/bin/sh\n' marked
refuses_script empty '#!\ntrue\n' empty
refuses_script rare '#!/usr/bin/env -S no-such-shell -e\r\n' 'n1, n2: .*no-such-shell'
updated ''
echo true >"$tmp/plain"
start --what-if --post-update-script "$tmp/plain"
exits 0

echo "a directory that cannot be written"
mkdir -p "$paper/n2/var/lib/caucus"
mount -t tmpfs -o ro tmpfs "$paper/n2/var/lib/caucus"
check 1
expect_log_wording '^error: n2: /var/lib/caucus .*\[writable]'
start --what-if
exits 0
has_logged 'note: n2: /var/lib/caucus '
umount "$paper/n2/var/lib/caucus"
mount -t tmpfs tmpfs /var/lib
mkdir -p /var/lib/caucus /var/lib/pacemaker/cib
mount -t tmpfs -o ro tmpfs /var/lib/caucus
CAUCUS_RUNS='' check 1
expect_log_wording '^error: /var/lib/caucus/runs .*\[writable]'
umount /var/lib/caucus /var/lib

echo "a name that does not resolve"
cluster 2 "$(primitive web)"
filter_tool ssh ''
cat >"$paper/bin/ssh" <<END
#!/bin/sh
case "\$*" in *[@\ ]n2\ *) echo 'ssh: Could not resolve hostname n2: Name or service not known' >&2 && exit 255 ;; esac
exec "$paper/unfiltered/ssh" "\$@"
END
check 1
has_logged 'here: getent hosts n2$'

finish "remedies, refusals and risks fit the cluster"
