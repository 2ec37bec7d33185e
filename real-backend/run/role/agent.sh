#!/bin/sh
# ocf:caucus:update - keeps `caucus role watch` running on one node of the cluster. `caucus role add` puts this file
# on the nodes. Only `start` needs Caucus, which may be missing for a moment while it is updated itself.
PATH=$PATH:/usr/local/bin:/usr/bin:/bin
pid_file=/run/caucus-role.pid
log=/var/lib/caucus/role.log
failed=1 unimplemented=3 not_installed=5 not_running=7

is_running() {
    pid=$(cat "$pid_file" 2>/dev/null) && grep -qsaF -e --as-role "/proc/$pid/cmdline"
}

case ${1-} in
start)
    is_running && exit
    command -v caucus >/dev/null || exit $not_installed
    umask 077
    mkdir -p "${log%/*}"
    [ -z "$(find "$log" -size +2048 2>/dev/null)" ] || mv "$log" "$log.old"
    cd / || exit $failed
    setsid caucus role watch local --as-role "${OCF_RESKEY_CRM_meta_on_node:-$(crm_node --name)}" </dev/null >>"$log" 2>&1 &
    echo $! >"$pid_file"
    sleep 1
    is_running || exit $failed
    ;;
stop) # at once, and its coordinator with it: the next one takes the run over
    while is_running; do
        kill -KILL "$pid"
        sleep 0.1
    done
    rm -f "$pid_file"
    ;;
monitor)
    is_running || exit $not_running
    ;;
validate-all)
    command -v caucus >/dev/null || exit $not_installed
    ;;
meta-data)
    cat <<'END'
<?xml version="1.0"?>
<resource-agent name="update" version="1.0">
  <version>1.0</version>
  <longdesc lang="en">Updates this cluster on a schedule. Manage it with `caucus role`.</longdesc>
  <shortdesc lang="en">Cluster-Aware Updating</shortdesc>
  <parameters/>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="stop" timeout="60s"/>
    <action name="monitor" timeout="60s" interval="30s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
END
    ;;
*)
    exit $unimplemented
    ;;
esac
