#!/bin/bash
# The Ansible collection on three testbeds of two nodes: alpha and beta are the ring test, and gamma is production. On
# gamma, root may not log in, and sudo needs a password that Ansible takes from a vault.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/real/shop.sh
. "$real/shop.sh"
. tests/lib/ansible.sh

command -v ansible-playbook >/dev/null || skip "Ansible is missing"
grep -qx "VERSION_CODENAME=${CAUCUS_TESTBED_SUITE:-bookworm}" /etc/os-release ||
    skip "the nodes get sudo from this machine's apt, which is for another release"
(cd "$work" && apt-get -qq download sudo 2>/dev/null) || skip "sudo cannot be downloaded"

top=$work home=$work/ansible manager=apt clusters=(alpha beta gamma)
export CAUCUS_RUNS=$top/runs PATH=${caucus%/*}:$PATH
password="pw $(od -An -N12 -tx1 /dev/urandom | tr -d ' ')"

in_cluster() { # NAME COMMAND...
    work=$top/$1 CAUCUS_TESTBED=$top/$1/bed "${@:2}"
}
in_each() { for cluster in "${clusters[@]}"; do in_cluster "$cluster" "$@"; done; }
finish_all() {
    local code=$?
    in_each "$caucus" testbed down >/dev/null 2>&1 || true
    (exit $code) || finish
    finish
}
trap finish_all EXIT

publish() { # VERSION [LINE of the service's configuration]
    build_package shop "$@"
    [ "$1" != 2 ] || { # it asks for a restart
        echo 'touch /run/reboot-required' >>"$work/tree/DEBIAN/postinst"
        dpkg-deb --root-owner-group -Znone -b "$work/tree" "$work/repo" >/dev/null
    }
    publish_packages
}

create_cluster() {
    local node
    mkdir "$work"
    jq -n --arg name "${work##*/}" '{caucus: 1, cluster: {name: $name, detection: "2.2s", quorum: {two_node: true}}, nodes: 2, updates: [],
        plugins: [{name: "apt"}], node_defaults: {shutdown: "1s", boot: "3s", startup: "1s"}}' >"$work/scenario.json"
    bed_up "$work/scenario.json"
    publish 1
    for node in "${nodes[@]}"; do prepare_node "$node"; done
    on node1 cibadmin --create --scope resources --xml-text '<clone id="shop-clone">
        <primitive id="shop" class="ocf" provider="test" type="shop"/></clone>'
    on node1 crm_resource --wait
}

require_sudo() {
    local node
    for node in "${nodes[@]}"; do
        on "$node" sh -c 'cat >/tmp/sudo.deb' <"$(echo "$top"/sudo_*.deb)"
        on "$node" sh -e >"$work/setup" 2>&1 <<'END' || fail "$node cannot be set up: $(cat "$work/setup")"
dpkg -i /tmp/sudo.deb
useradd --create-home --groups sudo admin
install -D -m 644 /root/.ssh/authorized_keys /home/admin/.ssh/authorized_keys
sed -i 's/^PermitRootLogin .*/PermitRootLogin no/' /etc/ssh/sshd_config
kill -HUP "$(cat /run/sshd.pid)"
END
        printf 'admin:%s\n' "$password" | on "$node" chpasswd
    done
}

# check_play CODE OUTCOMES ARGUMENT...: each outcome is followed by the updates of that result.
check_play() {
    local outcomes
    run_rings -e caucus_rings=test,production "${@:3}"
    cat "$home/output" >>"$top/outputs"
    outcomes=$(jq -r 'map([.outcome, .updates[]?] | join(" ")) | join(", ")' "$home/results")
    [ "$ansible_code: $outcomes" = "$1: $2" ] || fail "the play must give $1: $2, gives $ansible_code: $outcomes: $(cat "$home/output")"
}
check_versions() { # VERSIONS: of the three clusters
    local versions
    versions=$(in_each versions_of shop | paste -sd ,)
    [ "$versions" = "$1" ] || fail "the versions must be $1, are $versions"
}
packages_and_boots() {
    local node
    for node in "${nodes[@]}"; do on "$node" cat /var/log/dpkg.log /proc/sys/kernel/random/boot_id; done
}
# The configuration includes the lock, which every run writes.
whole_state() { packages_and_boots && cib configuration; }

install_collection "$home"
in_each create_cluster
in_cluster gamma require_sudo
cat >"$home/inventory" <<END
[alpha]
alpha1 ansible_host=node1
alpha2 ansible_host=node2
[beta]
beta1 ansible_host=node1
beta2 ansible_host=node2
[gamma]
gamma1 ansible_host=node1
gamma2 ansible_host=node2
[test:children]
alpha
beta
[production:children]
gamma
[all:vars]
caucus_cluster={{ inventory_hostname[:-1] }}
caucus_run_options=["--no-forecast"]
bed=$top/{{ caucus_cluster }}/bed
[test:vars]
ansible_ssh_common_args=-F {{ bed }}/ssh_config
[production:vars]
ansible_user=admin
ansible_port=22
ansible_private_key_file={{ bed }}/keys/admin
ansible_ssh_common_args=-F none -o HostKeyAlias=testbed -o UserKnownHostsFile={{ bed }}/keys/known_hosts -o ProxyUseFdpass=yes -o 'ProxyCommand=caucus testbed connect --state {{ bed }} %n'
END
mkdir "$home/group_vars"
echo vault-key >"$home/vault-key"
echo "vault_password_file = $home/vault-key" >>"$home/ansible.cfg"
ansible_tool vault encrypt_string --name ansible_become_password "$password" >"$home/group_vars/production.yml" 2>"$top/vault"

upgrade_by_hand() {
    local node
    for node in "${nodes[@]}"; do on "$node" sh -c 'apt-get -qq update && apt-get -qq -y install shop' >"$work/by-hand" 2>&1; done
}
in_each publish 1.1
in_cluster alpha upgrade_by_hand
in_cluster beta upgrade_by_hand
check_play 0 'ok, ok, changed shop=1.1'
check_versions '1.1 1.1,1.1 1.1,1.1 1.1'
say "production gets what the first ring had before Caucus came"

in_each publish 2
before=$(in_each whole_state)
check_play 0 'changed shop=2, changed shop=2, ok' --check
[ "$(in_each whole_state)" = "$before" ] || fail "check mode has changed a cluster"
say "check mode makes three plans, and changes nothing"

mark
check_play 0 'changed shop=2, changed shop=2, changed shop=2'
check_versions '2 2,2 2,2 2'
in_each check_booted 1
say "a good update reaches all clusters"

before=$(in_each packages_and_boots)
check_play 0 'ok, ok, ok'
[ "$(in_each packages_and_boots)" = "$before" ] || fail "the second play has changed a node"
say "a second play changes nothing"

in_each publish 3 'Nonsense yes'
before=$(in_cluster gamma whole_state)
check_play 2 'fatal shop=3, fatal shop=3'
check_play 2 fatal --limit production
check_versions '2 3,2 3,2 2'
[ "$(in_cluster gamma whole_state)" = "$before" ] || fail "the bad update's plays have changed production"
say "a bad update stops in the first ring, and the second is untouched"

check_answer 0 '[.Clusters[].State] == ["Behind", "Behind", "Complete"]' status "$home"/.ansible/caucus/*.json \
    --sudo-password-from fd:5 5< <(printf '%s\n' "$password")
found=$(printf '%s\n' "$password" | grep -rlsaF -D skip --exclude-dir=bed -f - "$top" || true)
[ -z "$found" ] || fail "the password is in $found"
say "status shows who is behind, and no file has the password"
