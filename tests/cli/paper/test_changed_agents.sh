#!/bin/sh
# `check` and the plan name a packaged agent that was changed, the run saves it, and a rollback restores it.
. tests/cli/paper_apt.sh
skipped=packages,sources,proxy,room,restart,versions # these rules would describe this machine
keeps_old=1
agent=/usr/lib/ocf/resource.d/site/db library=/usr/lib/ocf/lib/site/common unused=/usr/lib/ocf/resource.d/site/unused

release_site() { # VERSION
    mkdir -p "$tmp/deb/DEBIAN"
    chmod 755 "$tmp/deb/DEBIAN"
    for file in $agent $library $unused; do
        printf '#!/bin/sh\nexit 7 # version %s\n' "$1" | install -D /dev/stdin "$tmp/deb$file"
    done
    printf '%s\n' 'Package: site' "Version: $1" 'Architecture: all' 'Maintainer: Test <test@example.invalid>' \
        'Description: a test' >"$tmp/deb/DEBIAN/control"
    dpkg-deb --root-owner-group -Znone -b "$tmp/deb" "$paper/archive" >/dev/null
    release tls 1 # writes the index
}

on_n1() {
    "$paper/n1/enter" sh -c "$*" </dev/null >"$tmp/apt" 2>&1 || fail "$*: $(cat "$tmp/apt")"
}

named_are() { # PATH...
    "$CAUCUS" check root@n1 --skip "$skipped" --format json >"$tmp/out" 2>"$tmp/err" || :
    expect_json "$tmp/out" "[.Findings[] | select(.Rule == \"changed-agents\").Message | split(\" \")[0]] | sort | join(\" \") == \"$*\""
}

cluster_with_apt 1 '<primitive id="db" class="ocf" provider="site" type="db"/>'
mount --bind "$paper/n1/usr/lib/ocf" /usr/lib/ocf
release_site 1
on_n1 'apt-get -qq update && apt-get -qq -y install site'

echo "only the content of files in use counts"
touch $agent
echo '# mine' >>$unused
named_are
echo '# mine' >>$library
named_are $library
on_n1 dpkg-divert --local --no-rename --add $library
sed '$d' $library >$library.distrib
named_are
echo '# mine' >>$agent
cp $agent "$tmp/mine"
named_are $agent

echo "the plan and the run name it, and the run saves it"
release_site 2
ends 0 plan root@n1 --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false --skip "$skipped" --out "$tmp/plan"
expect_match "$tmp/out" '^Checks .*changed-agents'
expect_match "$tmp/plan/index.html" "$agent was changed"
night 0 --out "$tmp/run"
run=$(jq -r .ClusterResult.RunId "$tmp/run/report.json")
sibling=$agent.caucus-${run%%-*}
expect_json "$tmp/run/report.json" ".ClusterResult.NodeResults[0].EditedFiles | map(.Path) == [\"$agent\", \"$unused\"] and
    .[0] == {Path: \"$agent\", Sibling: \"$sibling\", Replaced: true}"
expect_match "$tmp/out" "$sibling"
want "the sibling must have the edit" cmp "$tmp/mine" "$sibling"
named_are

echo "a rollback restores it"
ends 0 rollback root@n1 "$run" --force
versions_are site 1
want "the edit must be back" cmp "$tmp/mine" $agent
named_are $agent

finish "a changed agent is not lost"
