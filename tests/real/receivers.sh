#!/bin/sh
# receivers.sh - notices and gates against the real programs: Exim, journald, the node exporter and Prometheus. They
# are installed into a layer over this machine that nobody else sees, and have a network of their own. Needs root.
set -eu
cd "$(dirname "$0")/../.."
export CAUCUS="${CAUCUS:-${CAUCUS_BUILD:-$PWD/build}/bin/caucus}"
case ${1-} in
'')
    unshare --mount --net true 2>/dev/null || { echo "skipped: needs root and namespaces" && exit 77; }
    exec unshare --mount --pid --fork --mount-proc tests/real/receivers.sh install
    ;;
install)
    mount -t tmpfs layers /mnt
    for folder in etc usr var; do
        mkdir /mnt/$folder /mnt/$folder.work
        mount -t overlay -o "lowerdir=/$folder,upperdir=/mnt/$folder,workdir=/mnt/$folder.work" layer /$folder
    done
    resolver=$(cat /etc/resolv.conf)
    mount -t tmpfs run /run
    rm -f /etc/resolv.conf
    echo "$resolver" >/etc/resolv.conf
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
    chmod +x /usr/sbin/policy-rc.d
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends exim4-daemon-light prometheus \
        prometheus-node-exporter systemd >/mnt/apt 2>&1 || { tail /mnt/apt && exit 1; }
    exec unshare --net tests/real/receivers.sh test
    ;;
esac

. tests/golden/rig.sh
. tests/cli/alone.sh
soon() { # WHAT COMMAND...
    soon_what=$1
    shift
    for _ in $(seq 120); do "$@" && return; sleep 1; done
    fail "$soon_what"
}
finds() { curl -sfG 127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" | grep -q '"metric"'; }
has_mails() { [ "$(grep -s '^Subject: .caucus. ' /var/mail/reader | sort -u | wc -l)" -ge "$1" ]; }
in_journal() { journalctl -q -o cat "$@" | grep .; }

ip link set lo up
useradd --home-dir /var/mail reader
mkdir "$tmp/metrics"
echo 'groups: [{name: disk, rules: [{alert: DiskFull, expr: vector(1), labels: {severity: page}}]}]' >"$tmp/disk.yml"
cat >"$tmp/prometheus.yml" <<END
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: ["$PWD/real-backend/dist/alerts.yml", "$tmp/disk.yml"]
scrape_configs: [{job_name: node, static_configs: [{targets: ["127.0.0.1:9100"]}]}]
END
[ -s /etc/machine-id ] || systemd-machine-id-setup
printf '[Journal]\nReadKMsg=no\nAudit=no\n' >/etc/systemd/journald.conf
/lib/systemd/systemd-journald &
prometheus-node-exporter --collector.disable-defaults --collector.textfile --collector.textfile.directory="$tmp/metrics" 2>/dev/null &
prometheus --config.file="$tmp/prometheus.yml" --storage.tsdb.path=/mnt/data 2>/dev/null &
soon "Prometheus runs" finds up

update 1 /bin/false --max-retries-per-node 0 --notify mail=reader --notify journal --notify "metrics=$tmp/metrics"
soon "the beginning, the failure and the end are mailed" has_mails 3
soon "a subject has the result" grep '^Subject: .caucus. .*Failed' /var/mail/reader
soon "the journal has the failure" in_journal CAUCUS_EVENT=failure "CAUCUS_NODE=$(uname -n)" PRIORITY=3
soon "and the end" in_journal CAUCUS_STATUS=Failed
cat "$tmp"/metrics/*.prom >"$tmp/all"
want "the metrics are well-formed" promtool check metrics <"$tmp/all"
soon "the example alert fires" finds 'ALERTS{alertname="CaucusRunUnsuccessful",alertstate="firing"}'
jq -r '.panels[].targets[].expr' real-backend/dist/dashboard.json >"$tmp/queries"
# A single machine has no services, so the panels about them get samples as a cluster's run writes them.
sed -n 's/^caucus_run_nodes{\(cluster="[^"]*"\)} .*/\1/p' "$tmp/all" | while read -r cluster; do
    printf 'caucus_service_%s{%s,service="db"} 3\n' down_seconds "$cluster" no_spare_seconds "$cluster"
done >"$tmp/metrics/services.prom"
soon "the samples about services are scraped" finds caucus_service_no_spare_seconds
while read -r query; do want "the dashboard finds $query" finds "$query"; done <"$tmp/queries"

update 1 /bin/true --gate prometheus=http://127.0.0.1:9090/ --not-now-limit 1s
has "$tmp/out" DiskFull
update 1 /bin/true --gate prometheus=http://127.0.0.1:9100 --not-now-limit 1s
update 0 /bin/true --gate 'prometheus=http://127.0.0.1:9090{severity="warning"}' # our own alerts do not keep the next run away
finish "mail, journal, metrics and the gate of Prometheus work"
