#!/bin/bash
# layouts.sh [FLAG]... - six installations of Patroni are each found and updated, and their files are as before. Each node has
# another one, in two runs. They have the paths, units and owners of the public ones, but all run Debian's Patroni.
# shellcheck disable=SC2016 # the nodes' shells expand these
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"
. "$(dirname "$0")/install.sh"

# The package's unit, with a file that belongs to root.
debian() { unit=patroni config=/etc/patroni/config.yml; }

# The RPM's unit. Its Python has the version in its name.
pgdg() {
    unit=patroni config=/etc/patroni/patroni.yml
    put_config "$1" $config 644 root
    on "$1" sh -ec 'sed -i "1s|.*|#!$(realpath /usr/bin/python3) -s|" /usr/bin/patroni'
    put_unit "$1" /lib "/usr/bin/patroni $config" Restart=no 'Environment=MALLOC_ARENA_MAX=1' 'Environment=PG_MALLOC_ARENA_MAX='
}

# Installed with pip. A file of variables has a password.
autobase() {
    unit=patroni config=/etc/patroni/patroni.yml
    put_config "$1" $config 640 postgres
    on "$1" sh -ec 'chown postgres /etc/patroni && sed -i /testbed-superuser/d $0
        echo PATRONI_SUPERUSER_PASSWORD=testbed-superuser >/etc/patroni_env.conf' $config
    put_program "$1" /usr/local/bin/patroni /usr/bin/python3
    put_unit "$1" /etc "/usr/local/bin/patroni $config" Restart=on-failure EnvironmentFile=-/etc/patroni_env.conf
}

# The configuration is a link to a file of postgres, which has tags and marks the end of its YAML document.
pigsty() {
    unit=patroni config=/etc/patroni/patroni.yml
    put_config "$1" /pg/conf/testbed.yml 640 postgres
    on "$1" sh -ec 'chown -R postgres /pg && ln -s /pg/conf/testbed.yml $0
        sed -i "1i ---" /pg/conf/testbed.yml && printf "tags:\n  nofailover: false\n  clonefrom: true\n" >>$0' $config
    on "$1" sh -c 'echo ... >>$0' $config
    put_unit "$1" /lib "/usr/bin/patroni $config" Restart=no WorkingDirectory=/var/lib/postgresql
}

# The guide's unit. The package's own is left beside it, disabled.
percona() {
    unit=percona-patroni config=/etc/patroni/patroni.yml
    put_config "$1" $config 644 root
    put_unit "$1" /etc "/bin/patroni $config" Restart=no
}

# A virtual environment below `share`, and a link to its program. A variable names the file.
pipx() {
    local venv=/var/lib/postgresql/.local/share/pipx/venvs/patroni bin=/var/lib/postgresql/.local/bin
    unit=patroni config=/var/lib/postgresql/patroni.yml
    put_config "$1" $config 600 postgres
    on "$1" python3 -m venv --without-pip --system-site-packages $venv
    put_program "$1" $venv/bin/patroni $venv/bin/python
    on "$1" sh -ec 'mkdir -p $1 && ln -s $0/bin/patroni $1' $venv $bin
    put_unit "$1" /etc "$bin/patroni \${PATRONI_CONFIG_LOCATION}" Environment=PATRONI_CONFIG_LOCATION=$config
}

update() { # LAYOUT...: one for each node
    local node
    say "$*"
    install_layouts "$@"
    before=$(fingerprint)
    check_answer 0 '.Findings == []' check testbed --skip auto-updates
    start_client
    run_start "$1"
    check_exit "$1" 0
    expect_no_loss
    expect_versions 2.0 2.0 2.0
    for node in "${copies[@]}"; do [ "$(boot_of "$node")" != "${boot[$node]}" ] || fail "$node has not restarted"; done
    expect_as_before
}

patroni_up --nodes 3 "$@"
declare -A boot
remember_packages
for layouts in 'debian pgdg autobase' 'pigsty percona pipx'; do
    for node in "${copies[@]}"; do
        boot[$node]=$(boot_of "$node")
        on "$node" sh -c 'rm -r /var/lib/dpkg && cp -a /var/lib/dpkg.first /var/lib/dpkg'
    done
    # shellcheck disable=SC2086 # a list
    update $layouts
done
say passed
