# shellcheck shell=sh
# Read first by a test: a paper cluster. Caucus and its helper are real, and so are Pacemaker's scheduler and tools,
# which work on a file; every transition takes no time. Corosync, systemd and ssh are stand-ins (paper_tool.sh).
# The test runs again in namespaces of its own, without a network, and its processes end with it.
if [ -z "${CAUCUS_PAPER:-}" ]; then
    namespaces='--uts --net --pid --fork --kill-child --mount-proc'
    [ "$(id -u)" = 0 ] || namespaces="--map-root-user $namespaces"
    export CAUCUS_PAPER=1 PATH="$PATH:/usr/sbin"
    command -v crm_simulate >/dev/null || { echo "Pacemaker's command-line tools are missing" && exit 77; }
    # shellcheck disable=SC2086 # a list of options
    unshare $namespaces true || { echo "namespaces cannot be created here" && exit 77; }
    outer=$(mktemp -d)
    trap 'rm -rf "$outer"' EXIT # only now is no helper left that writes there
    # shellcheck disable=SC2086
    TMPDIR=$outer unshare $namespaces sh "$0"
    exit
fi
. tests/golden/rig.sh
trap - EXIT
hostname desk
# As root, crm_simulate works on /var/lib/pacemaker/cib/shadow.PID. An ordinary user cannot write there, and tests that
# run side by side have the same process ids in their namespaces.
if [ -d /var/lib/pacemaker ]; then
    mount -t tmpfs tmpfs /var/lib/pacemaker
    mkdir /var/lib/pacemaker/cib
fi
paper=$tmp/paper
mkdir "$paper" "$paper/bin" "$paper/real"
for name in cibadmin crm_attribute crm_mon crm_resource crm_simulate; do
    ln -s "$(command -v "$name")" "$paper/real/"
done
ln -s "$(dirname "$CAUCUS")/caucus-node" "$paper/real/"
for name in ssh cibadmin crm_attribute crm_mon crm_resource crm_simulate converge update boot corosync-cmapctl \
    corosync-quorumtool systemctl stonith_admin attrd_updater; do
    ln -s "$PWD/tests/cli/paper_tool.sh" "$paper/bin/$name"
done
export PATH="$paper/bin:$PATH" CAUCUS_RUNS="$tmp/runs"

# Pacemaker's tools spend two thirds of their time on the schema. Only cibadmin's writes use the real one, and the other
# calls get schemas that accept anything.
mkdir "$paper/schemas"
ln -s /usr/share/pacemaker/* "$paper/schemas"
for name in "$paper"/schemas/pacemaker-[3-9].*.rng; do
    ln -sf "$PWD/tests/cli/paper_schema.rng" "$name"
done

# ---- pieces of a CIB ----

# pairs KIND ID NAME=VALUE...
pairs() {
    pairs_kind=$1 pairs_id=$2
    shift 2
    printf '<%s id="%s-%s">' "$pairs_kind" "$pairs_id" "$pairs_kind"
    for pair; do
        printf '<nvpair id="%s-%s" name="%s" value="%s"/>' "$pairs_id" "${pair%%=*}" "${pair%%=*}" "${pair#*=}"
    done
    printf '</%s>' "$pairs_kind"
}

# primitive ID [AGENT [META=VALUE]...]
primitive() {
    primitive_id=$1 primitive_type=${2:-Dummy}
    shift $(($# > 1 ? 2 : 1))
    printf '<primitive id="%s" class="ocf" provider="pacemaker" type="%s">%s</primitive>' "$primitive_id" \
        "$primitive_type" "$(pairs meta_attributes "$primitive_id" "$@")"
}

# clone ID [AGENT [META=VALUE]...]: the clone is called ID-clone.
clone() {
    clone_id=$1 clone_type=${2:-Dummy}
    shift $(($# > 1 ? 2 : 1))
    printf '<clone id="%s-clone">%s%s</clone>' "$clone_id" "$(primitive "$clone_id" "$clone_type")" \
        "$(pairs meta_attributes "$clone_id-clone" "$@")"
}

# location RESOURCE NODE SCORE
location() {
    printf '<rsc_location id="%s-on-%s" rsc="%s" node="%s" score="%s"/>' "$1" "$2" "$1" "$2" "$3"
}

# ---- the cluster ----

# cluster COUNT RESOURCES [CONSTRAINTS]: a new one, of the nodes n1, n2, ... Stickiness is 100, and one failure bans.
# Pacemaker validates each write of cibadmin against $schema.
cluster() {
    [ ! -e "$paper/n1" ] || mv "$paper"/n[0-9] "$(mktemp -d)" # a helper may still be ending
    rm -rf "$paper/installer" "$paper/agent" "$paper/qdevice" "$paper/no_quorum" "$tmp/runs"
    for name in broken history updated logins systemctl; do : >"$paper/$name"; done
    seq -f 'n%g' "$1" | tee "$paper/nodes" >"$paper/members"
    while read -r name; do
        mkdir -p "$paper/$name/usr/sbin" "$paper/$name/usr/lib/ocf/resource.d/pacemaker"
        ln -s "$PWD/tests/cli/paper_agent.sh" "$paper/$name/usr/sbin/fence_dummy"
        ln -s "$PWD/tests/cli/paper_agent.sh" "$paper/$name/usr/lib/ocf/resource.d/pacemaker/Dummy"
    done <"$paper/nodes"
    cat >"$paper/cib" <<END
<cib validate-with="${schema:-pacemaker-3.7}" crm_feature_set="3.10.0" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
<configuration><crm_config>$(pairs cluster_property_set options cluster-name=paper)</crm_config>
<nodes>$(seq "$1" | sed 's|.*|<node id="&" uname="n&"/>|')</nodes>
<resources><primitive id="power" class="stonith" type="fence_dummy"/>$2</resources><constraints>${3:-}</constraints>
<rsc_defaults>$(pairs meta_attributes defaults resource-stickiness=100 migration-threshold=1)</rsc_defaults></configuration>
<status>$(seq "$1" | sed 's|.*|<node_state id="&" uname="n&" in_ccm="true" crmd="online" join="member" expected="member"/>|')</status>
</cib>
END
    converge
}

# score RESOURCE NODE VALUE: sets a promotion score.
score() {
    crm_attribute --node "$2" --lifetime reboot --name "master-$1" --update="$3"
    converge
}

# fails_to_start RESOURCE NODE: from now on.
fails_to_start() {
    echo "--op-fail=$1_start_0@$2=1" >>"$paper/broken"
}

# dies NODE: it is gone, and gets fenced.
dies() {
    sed -i "/^$1\$/d" "$paper/members"
    xargs kill <"$paper/$1/sessions" 2>/dev/null || :
    converge --node-fail "$1"
}

# ---- runs ----

# coordinate ARGUMENT...: `caucus run` in the background, as process $coordinator, with its output in $tmp/log. The log
# is emptied first: the background shell opens it later, and until then `logged` would read the previous run's.
coordinate() {
    : >"$tmp/log"
    "$CAUCUS" run "$@" >"$tmp/log" 2>&1 &
    coordinator=$!
}

# start [OPTION]...: a run on the cluster, in the background.
start() {
    tail -n 1 "$paper/history" >"$tmp/placement"
    cp "$tmp/placement" "$paper/history"
    coordinate root@n1 --force --progress --no-forecast --cau-plugin-name exec \
        --cau-plugin-arguments "Id=update;Command=$paper/bin/update" "$@"
}

# exits CODE: that run must end so, and leave no node in standby.
exits() {
    exits_code=0
    wait "$coordinator" || exits_code=$?
    want "the exit code must be $1, is $exits_code: $(cat "$tmp/log")" [ "$exits_code" = "$1" ]
    want "no node may stay in standby: $(placement)" [ "$(placement | grep -c standby@)" = 0 ]
}

# await COMMAND...: waits until it succeeds. The run's end, or ten minutes, end the test instead.
await() {
    for _ in $(seq 3000); do
        ! "$@" || return 0
        kill -0 "$coordinator" 2>/dev/null || break
        sleep 0.2
    done
    ! "$@" || return 0
    fail "waited in vain for $*: $(cat "$tmp/log")"
    exit 1
}

# ---- what happened ----

placement() {
    tail -n 1 "$paper/history"
}

# is_placed WORD...: each is in the present placement.
is_placed() {
    for word; do
        want "'$word' is wanted in the placement $(placement)" [ "$(placement | grep -cF " $word ")" = 1 ]
    done
}

logged() {
    grep -q -e "$1" "$tmp/log"
}

has_logged() {
    want "the run must print '$1': $(cat "$tmp/log")" logged "$1"
}

# expect_log_wording FACT: a line of the log must match. The first is recorded, without its clock time and without
# the exit reasons that it quotes, which differ between versions of Pacemaker.
expect_log_wording() {
    has_logged "$1"
    grep -m 1 -e "$1" "$tmp/log" | sed -E 's/^[0-9:]{8} +//; s/ \("[^"]*"\)//g' | record_wording "log: $1"
}

# recorded NODE ID: a record of that node has this state or reason, in any run on the cluster.
recorded() {
    grep -qs "\"Node\":\"$1\".*\"$2\"" "$tmp"/runs/*/records.ndjson
}

# always PATTERN, never PATTERN: of each placement since the last run began.
always() {
    want "each placement must have '$1': $(uniq "$paper/history")" [ "$(grep -vc -e "$1" "$paper/history")" = 0 ]
}

never() {
    want "no placement may have '$1': $(uniq "$paper/history")" [ "$(grep -c -e "$1" "$paper/history")" = 0 ]
}

# updated NODES: exactly these were updated, in this order.
updated() {
    want "the updated nodes must be '$1', are '$(xargs <"$paper/updated")'" [ "$(xargs <"$paper/updated")" = "$1" ]
}

# error_of NODE ID: the reason in the report.
error_of() {
    error_id=$(cat "$tmp"/runs/*/report.json | jq -r --arg node "$1" \
        '.ClusterResult.NodeResults[] | select(.Node == $node) | .ErrorRecordData.FullyQualifiedErrorId' | tail -n 1)
    want "the error of $1 must be $2, is $error_id: $(cat "$tmp/log")" [ "$error_id" = "$2" ]
}

# cib_has PATTERN, cib_lacks PATTERN: they take the tools' lock, because each write truncates the file first.
cib_has() {
    want "the CIB must have '$1'" flock "$paper/lock" grep -q -e "$1" "$paper/cib"
}

cib_lacks() {
    want "the CIB must not keep '$1'" [ "$(flock "$paper/lock" grep -c -e "$1" "$paper/cib")" = 0 ]
}
