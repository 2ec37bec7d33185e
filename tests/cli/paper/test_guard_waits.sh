#!/bin/sh
# The service guard's waits and the default failback, with Pacemaker's scheduler [SPEC 9.2, 9.6, 9.7].
. tests/cli/paper.sh

database="$(clone db Stateful promotable=true)$(primitive address)"
follows="<rsc_colocation id='follows' rsc='address' with-rsc='db-clone' with-rsc-role='Promoted' score='INFINITY'/>"

echo "the primary waits until its replica can be promoted"
cluster 2 "$database" "$follows"
score db n1 100
start --nodes n1
await logged 'n1: .* db '
expect_log_wording 'n1: .* db '
never standby@n1
score db n2 100
exits 0
updated n1
always ' db\*'
is_placed 'db*n2' address@n2 # they stay where they went

echo "a late election"
cluster 2 "$database" "$follows"
score db n1 100
start --nodes n1 --elects-late db-clone
await grep -q standby@n1 "$paper/history"
await recorded n1 ServiceElecting
await logged ' db .*--drain-limit'
updated ''
score db n2 200
exits 0
updated n1

echo "the failback cancels stickiness, and overrides no preference"
cluster 2 "<group id='shop'>$(primitive disk)$(primitive web)</group>$(primitive cache)$(primitive queue Dummy resource-stickiness=INFINITY)" \
    "$(location shop n1 1)$(location cache n1 1)$(location queue n1 1)"
cat >"$paper/installer" <<END
cibadmin --modify --xml-text '$(location cache n1 -50)'
cibadmin --modify --xml-text '$(location shop n1 0)'
END
start --nodes n1
exits 0
is_placed disk@n1 web@n1 cache@n2 queue@n2
want "the cache must move only once" [ "$(grep -o ' cache@n.' "$paper/history" | uniq | wc -l)" = 2 ]
want "the roles that stay are not away" [ "$(crm_attribute --node n1 --name caucus-away --quiet)" = '' ]
cib_lacks caucus-back-
cib_lacks caucus-services

finish "the guard waits while that helps"
