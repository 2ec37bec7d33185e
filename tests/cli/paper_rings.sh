# shellcheck shell=sh
# Read instead of paper.sh: pairs on paper with real apt and a shared archive, and the Ansible collection.
command -v ansible-playbook >/dev/null || { echo "Ansible is missing" && exit 77; }
. tests/cli/paper_apt.sh
. tests/cli/paper_fleet.sh
. tests/lib/ansible.sh
home=$tmp/ansible
files=$home/.ansible/caucus
PATH=$tmp/bin:$PATH
install_collection "$home"
mask_wording 's/run [0-9a-f]{8}/run ID/g; s/ \("[^"]*"\)//g'
cluster_with_apt 2
mkdir "$home/group_vars"
cat >"$home/group_vars/all.yml" <<'END'
caucus_options: [--cau-plugin-arguments, NeedRestart=false, "--skip=packages,sources,proxy,room,restart,versions"]
caucus_run_options: [--no-forecast]
caucus_plan_options: [--runs=10]
END

# add_pair NAME RING: a copy of the first cluster, and its lines in the inventory.
add_pair() {
    copy_cluster "$1"
    sed -i "s|$paper/|$tmp/$1/|g" "$tmp/$1"/n?/enter
    echo "$tmp/$1" | tee "$tmp/$1/n1/apt/etc/paper" >"$tmp/$1/n2/apt/etc/paper"
    printf '%s\n' "[$1]" "${1}1 ansible_host=$1.n1 caucus_node=n1" "${1}2 ansible_host=$1.n2 caucus_node=n2" \
        "[$1:vars]" "caucus_cluster=$1" "[$2:children]" "$1" >>"$home/inventory"
}

# by_hand CLUSTER[/NODE] COMMAND...
by_hand() {
    case $1 in */*) by_hand_nodes=$1 ;; *) by_hand_nodes="$1/n1 $1/n2" ;; esac
    shift
    for by_hand_node in $by_hand_nodes; do
        "$tmp/$by_hand_node/enter" "$@" >"$tmp/by-hand" 2>&1 </dev/null || { cat "$tmp/by-hand" && exit 1; }
    done
}

# plays CODE OUTCOMES ARGUMENT...: each outcome is followed by the updates of that result.
plays() {
    plays_code=$1 plays_outcomes=$2
    shift 2
    : >"$tmp/ssh-calls"
    run_rings "$@"
    cat "$home/output" >>"$tmp/outputs"
    outcomes=$(jq -r 'map([.outcome, .updates[]?] | join(" ")) | join(", ")' "$home/results")
    want "$* must give $plays_code: $plays_outcomes, gives $ansible_code: $outcomes: $(grep -v ^skipping "$home/output")" \
        [ "$ansible_code: $outcomes" = "$plays_code: $plays_outcomes" ]
}

# expect_message FACT: of the last play's results.
expect_message() {
    jq -r '.[].msg' "$home/results" | uniq >"$tmp/message"
    expect_wording "$tmp/message" -e "$1"
}

# refuses FACT ARGUMENT...: the play fails with that message, and starts no run.
refuses() {
    refuses_fact=$1
    shift
    run_rings "$@"
    want "$* must fail: $(cat "$home/output")" [ "$ansible_code" = 2 ]
    expect_json "$home/results" 'all(.outcome == "fatal" and .rc == null)'
    expect_message "$refuses_fact"
}

# roll_back CLUSTER [OPTION]...
roll_back() {
    roll_back_file=$files/$1.json
    shift
    ends 0 rollback "$roll_back_file" --force --no-forecast "$@"
}
