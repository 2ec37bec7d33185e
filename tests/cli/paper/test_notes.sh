#!/bin/sh
# Notes about what would otherwise be simplified or dropped in silence.
. tests/cli/paper_packages.sh
. tests/cli/paper_role.sh

noted() { expect_wording "$tmp/err" -e "$1"; }
not_noted() { want "no note may have '$1': $(cat "$tmp/err")" [ "$(grep -c -e "$1" "$tmp/err")" = 0 ]; }

echo "nodes of different distributions"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
mkdir -p "$paper/n1/etc" "$paper/n2/etc"
echo ID=debian | tee "$paper/n1/etc/os-release" >"$paper/n2/etc/os-release"
ends 0 capture root@n1 --plugin repo
not_noted '\bapt\b'
echo ID=fedora >"$paper/n2/etc/os-release"
ends 0 capture root@n1 --plugin repo
noted 'n1 .*apt.* n2 .*dnf'

echo "what role set drops"
role add --schedule 'Sat 22:00 UTC' --exclude n1 --cau-plugin-name repo
role set --max-retries-per-node 1
not_noted 'note: '
role set --exclude n2 --schedule 'Sun 22:00 UTC' --window 'Sun 22:00-22:00 UTC'
noted 'note: exclude: "n1" .*role'
noted 'note: schedule: "Sat 22:00 UTC" .*role'
noted 'window: .* 24 '

echo "more conflict groups than the limit"
# Each of n1 to n6 shares a resource with each of n7 to n12. No three nodes conflict, so each pair needs a group.
{
    echo "<cib><configuration><crm_config>$(pairs cluster_property_set o symmetric-cluster=false stonith-enabled=false)</crm_config>"
    echo "<nodes>$(seq 12 | sed 's|.*|<node id="&" uname="n&"/>|')</nodes><resources>"
    for i in $(seq 0 35); do primitive "r$i"; done
    echo '</resources><constraints>'
    for i in $(seq 0 35); do location "r$i" n$((1 + i / 6)) 20 && location "r$i" n$((7 + i % 6)) 10; done
    echo '</constraints></configuration></cib>'
} >"$tmp/pairs.xml"
PATH=$paper/real:$PATH ends 0 capture --cib "$tmp/pairs.xml" --questions 0
noted '\b32\b'
# shellcheck disable=SC2016 # for jq
want "each pair must still share a group" jq -e '(.nodes | INDEX(.name) | map_values(.conflict_groups)) as $groups |
    all($groups["n\(range(1; 7))"] as $a | $groups["n\(range(7; 13))"] | $a - . != $a; .)' "$tmp/out"

finish "$checks checks"
