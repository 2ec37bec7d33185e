# shellcheck shell=sh
# Runs the Ansible collection as a user would, but without the settings of this account or machine.

# install_collection DIRECTORY: builds and installs the collection there. The test writes DIRECTORY/inventory.
install_collection() {
    ansible_home=$1
    mkdir "$ansible_home"
    printf '%s\n' '[defaults]' "home = $ansible_home" "inventory = $ansible_home/inventory" "collections_path = $ansible_home" \
        "local_tmp = $ansible_home/tmp" 'nocolor = true' 'internal_poll_interval = 0.05' >"$ansible_home/ansible.cfg"
    export ANSIBLE_CONFIG="$ansible_home/ansible.cfg"
    {
        ansible_tool galaxy collection build --output-path "$ansible_home" real-backend/dist/ansible &&
            ansible_tool galaxy collection install --offline "$ansible_home"/caucus-fleet-*.tar.gz
    } >"$ansible_home/output" 2>&1 || { cat "$ansible_home/output" && exit 1; }
}

ansible_tool() { # NAME ARGUMENT...
    ansible_name=$1
    shift
    HOME=$ansible_home LC_ALL=C.UTF-8 "ansible-$ansible_name" "$@" </dev/null
}

# run_rings ARGUMENT...: runs the example playbook, and sets $ansible_code. DIRECTORY/output has its output, and
# DIRECTORY/results a list of the results that were not skipped, each with its `outcome`: ok, changed or fatal.
# shellcheck disable=SC2034 # the tests read ansible_code
run_rings() {
    ansible_code=0
    ansible_tool playbook -v caucus.fleet.rings "$@" >"$ansible_home/output" 2>&1 || ansible_code=$?
    sed -En 's/^(ok|changed|fatal): [^{]*=> (\{.*\})$/{"outcome": "\1", "result": \2}/p' "$ansible_home/output" |
        jq -s 'map(.result + {outcome} | select(has("rings") | not)) | sort_by(.msg)' >"$ansible_home/results"
}
