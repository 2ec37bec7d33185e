#!/bin/sh
# The Ansible collection on three paper clusters, one in each ring.
# shellcheck disable=SC2016 # other programs expand these
. tests/cli/paper_rings.sh
add_pair stage staging
add_pair prod production

# These record the arguments of ssh, and the password that reaches Caucus. Paper nodes do not ask for it.
mkdir "$tmp/spies"
cat >"$tmp/spies/ssh" <<END
#!/bin/sh
printf '%s\n' "\$*" | sed -n '/ -- /s/ exec .*//p' >>$tmp/ssh-calls
exec $tmp/fleet-bin/ssh "\$@"
END
cat >"$tmp/spies/caucus" <<END
#!/bin/sh
IFS= read -r line
{ echo "\$*" && env; } >>$tmp/caucus-calls
echo \$\$ >$tmp/caucus-pid
[ -z "\$line" ] || echo "\$* \$(echo "\$line" | cksum)" >>$tmp/passwords
exec $CAUCUS "\$@" <<LINE
\$line
LINE
END
chmod 755 "$tmp/spies"/*
PATH=$tmp/spies:$PATH

cat >"$home/inventory" <<'END'
[prod]
p1 ansible_host=prod.n1 caucus_node=n1 ansible_port=2201 ansible_private_key_file=keys/p1
p2 ansible_host=prod.n2 caucus_node=n2 ansible_port=2202 ansible_private_key_file=keys/p2
[prod:vars]
caucus_cluster=prod
ansible_user=admin
ansible_ssh_common_args=-J gate-{{ caucus_cluster }} -oUserKnownHostsFile=known
[stage]
n1.stage.example ansible_host=stage.n1 caucus_cluster=stage
n2.stage.example ansible_host=stage.n2 caucus_cluster=stage
[paper]
n1 caucus_cluster=paper
n2 caucus_cluster=paper
[test:children]
paper
[staging:children]
stage
[production]
no-cluster
[production:children]
prod
END
password="s3cret $$"
echo vault-key >"$home/vault-key"
echo "vault_password_file = $home/vault-key" >>"$home/ansible.cfg"
ansible_tool vault encrypt_string --name ansible_become_password "$password" >"$home/group_vars/prod.yml" 2>"$tmp/err"

# fleet_has PACKAGE VERSIONS: on the nodes of test, staging and production.
fleet_has() {
    versions=$(for root in "$paper"/n? "$tmp"/stage/n? "$tmp"/prod/n?; do
        dpkg-query --admindir="$root/apt/dpkg" -W "$1"
    done | cut -f2 | xargs)
    want "$1 must be $2, is $versions" [ "$versions" = "$2" ]
}

echo "a ring that was skipped approves nothing"
release app 2
plays 0 ok --limit production
expect_json "$home/results" '.[0].left_out | length == 2 and all(test("app=2"))'
for node in 1 2; do
    expect_match "$tmp/ssh-calls" -e "-i $PWD/keys/p$node .*-J gate-prod -o UserKnownHostsFile=$PWD/known .*admin@prod.n$node"
    expect_match "$tmp/ssh-calls" -e "220$node.*prod.n$node"
done
expect_no_match "$tmp/ssh-calls" -e ControlMaster=auto -e ControlPersist

echo "check mode makes the plan"
plays 0 'changed app=2' --check --limit test
expect_json "$files/paper.plan/plan.json" .Ready
fleet_has app '1 1 1 1 1 1'

echo "the later rings run on another day, after a further update has appeared"
ends 0 run root@n1 --force --no-forecast --nodes n1 --cau-plugin-name exec --cau-plugin-arguments 'Id=firmware;Command=/bin/true'
plays 0 'changed app=2' --limit test
release tls 2
rm -r "$files"
plays 0 'changed app=2, changed app=2' --limit '!test'
fleet_has app '2 2 2 2 2 2'
fleet_has tls '1 1 1 1 1 1'

echo "a bad update stops the later rings, also in a later play"
release app 3 broken
plays 2 'fatal app=3 tls=2'
expect_json "$home/results" '.[0] | .changed and .rc == 1 and .status == "Failed" and (.stderr | contains("caucus rollback"))'
fleet_has tls '2 1 1 1 1 1'
refuses 'paper .*ServiceFailed' --limit production

echo "a limit must not divide a cluster"
refuses p2 --limit p1

echo "a rollback stops the later rings, until a run succeeds"
roll_back paper
refuses 'paper ' --limit staging
release app 4
release tls 3
plays 0 'changed app=4 tls=3' --limit test

echo "a version that has left the archive is not replaced by a newer one"
release app 5
plays 0 'changed tls=3' --limit staging
expect_json "$home/results" '.[0].left_out | any(contains("app=4"))'
plays 0 'changed app=5, changed app=5' --limit '!production'

echo "a service that fails later stops the rings, and what is rolled back then stays unapproved"
cp "$paper/cib" "$tmp/cib"
sed -i 's/\(name="migration-threshold" value=\)"1"/\1"99"/' "$paper/cib"
sleep 1 # Pacemaker records whole seconds
for _ in 1 2; do converge --op-inject web_monitor_10000@n1=7; done
refuses 'paper .*web' --limit production
cp "$tmp/cib" "$paper/cib"
roll_back paper --nodes n1,n2
release app 6
plays 0 'changed app=6, changed tls=3' --limit '!staging'
fleet_has app '6 6 5 5 2 2'

echo "what a failed run has installed beside an incident is approved once the ring is in order"
release app 6.1 broken
plays 2 'fatal app=6.1' --limit test
roll_back paper
release tls 4
plays 2 'fatal tls=4' --limit test
release app 6.2
plays 0 'changed app=6.2, changed app=6.2 tls=4' --limit '!production'

echo "the other node answers for one that is down, and a ring whose clusters are ignored approves nothing"
cp "$paper/cib" "$paper/members" "$tmp/"
dies n1
refuses 'paper .*n1' --limit staging
refuses 'ring test' --limit staging -e '{"caucus_ignore": ["paper"]}'
: >"$paper/members"
refuses 'paper .*n2' --limit staging
cp "$tmp/cib" "$tmp/members" "$paper/"

echo "after a failed update, no further cluster of the same ring begins"
release app 7 broken
printf '%s\n' '[both:children]' paper stage >>"$home/inventory"
plays 2 'fatal app=7, fatal' -e caucus_rings=both --forks 1

echo "mistakes in the inventory"
refuses 'ssh arguments' --limit prod -e caucus_rings=production -e 'ansible_ssh_extra_args=-J{{inventory_hostname}}'
refuses 'password' --limit prod -e caucus_rings=production -e 'ansible_become_password={{inventory_hostname}}'
refuses ' su$' --limit prod -e caucus_rings=production -e ansible_become_method=su
refuses 'prod.json' --limit prod -e caucus_rings=production -e 'ansible_host=elsewhere.{{inventory_hostname}}'
plays 2 fatal --limit prod -e caucus_rings=tset,production
expect_no_match "$tmp/ssh-calls" .

expect_no_match "$tmp/passwords" paper.json # the next play has a password for all clusters

echo "Ctrl-C stops the run, and the node returns to service"
cat >"$tmp/installer" <<END
#!/bin/sh
touch $tmp/installing
until [ -e $tmp/go ]; do sleep 0.1; done
END
chmod 755 "$tmp/installer"
# The shell would make a background process ignore SIGINT.
HOME=$home LC_ALL=C.UTF-8 ANSIBLE_BECOME_PASS=$password setsid env --default-signal=INT ansible-playbook caucus.fleet.rings \
    -e caucus_rings=staging -e "{caucus_options: [--cau-plugin-name=exec, --cau-plugin-arguments=Command=$tmp/installer]}" \
    >"$tmp/log" 2>&1 </dev/null &
coordinator=$!
await [ -e "$tmp/installing" ]
kill -INT -$coordinator
wait $coordinator || :
coordinator=$(cat "$tmp/caucus-pid")
stage_is() { "$CAUCUS" status "$files/stage.json" --format json | jq -e "$1" >/dev/null; }
await stage_is .Stopping
touch "$tmp/go"
await stage_is '.RunState == "RunNotInProgress"'
ends 0 status "$files/stage.json" --format json
is '[.Nodes[].Standby]' '["No","No"]'
ends 0 report show "$files/stage.json" --format json
is .ClusterResult.Status '"Canceled"'

echo "the password reaches only the standard input of Caucus, and only for its cluster"
expect_match "$tmp/passwords" "^run .*prod.json .* $(echo "$password" | cksum)\$"
found=$(grep -rlaF -D skip -e "$password" "$tmp" || :)
want "the password is in $found" [ -z "$found" ]

finish "ansible: $checks checks"
