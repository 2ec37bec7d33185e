#!/bin/sh
# `caucus verify CLUSTER` captures the paper cluster with the options of the run, and changes nothing there.
. tests/cli/paper.sh
cd "$tmp"
cluster 3 "$(primitive web)"
cp "$paper/cib" cib.before

mkdir logging
printf '#!/bin/sh\necho "$*" >>%s/ssh.log\nexec %s/bin/ssh "$@"\n' "$tmp" "$paper" >logging/ssh
chmod +x logging/ssh
PATH=$tmp/logging:$PATH

search() { # CODE SUBJECT ARGUMENT...
    search_code=$1
    shift
    ends "$search_code" verify "$@" --faults 1 --fault-kinds coordinator_cut,update_fails
}

jq -n --arg command "$paper/bin/update" \
    '{credential: "operator", cau_plugin_name: ["exec"], cau_plugin_arguments: [{Id: "tonight", Command: $command}]}' >profile.json
chmod 600 profile.json
search 0 n1 --profile profile.json --exclude n3 --out found
sed '/^Page/s/found/again/' out >live.txt
expect_match err 'caucus capture: assumed: '
want "the credential is used: $(cat ssh.log)" grep -q operator ssh.log
# The scenario has the plug-in's update and the run's options, but no credential.
expect_json found/captured.json '.updates[0].id == "tonight" and .policy.exclude == ["n3"] and .policy.credential == ""'
expect_json found/captured.json '.policy | [.max_failed_nodes, .max_lost_nodes] == [1, 1]' # as in a run on three nodes
expect_json found/captured.json '(.start[:19] + "Z" | fromdate) - now | fabs < 3600'
want "the cluster is as it was" cmp cib.before "$paper/cib"
expect_json found/verify.json '.Covered.Text | test("assum.*sites")'
updated ''
search 0 found/captured.json --out again
want "the kept scenario gives the same answer" cmp live.txt out

ends 0 forecast n1 --profile profile.json --vary max_parallel_nodes=1,2 --runs 10 --format json
expect_json out '.Cluster == "paper" and (.Rows | length) == 2'

search 0 n1 --profile profile.json --set start=2031-02-03 --out found
expect_json found/captured.json '.start | startswith("2031-02-03")'

# The capture's refusals, with its exit codes.
search 69 root@n9 --out none
expect_match err 'caucus capture: '
want "nothing is made without a cluster" [ ! -e none ]
search 64 root@n1 --max-retries-per-node many
search 64 root@n1 --cluster-name other
chmod 666 profile.json
search 65 n1 --profile profile.json
expect_wording err profile.json

# These are files, and nobody is asked.
: >"$paper/logins"
search 65 n1.json
search 65 ./n1
cp found/captured.json n1
search 0 n1
search 0 - <n1
search 64 n2 --shard 1/2 --out part
expect_wording err -e --shard
want "no login for a file" [ ! -s "$paper/logins" ]

finish "verify of a live cluster: $checks checks"
