#!/bin/sh
# What a user of Invoke-CauRun types works: the manual's three examples, -ClusterName, and Microsoft's plug-in names.
. tests/cli/paper_packages.sh
. tests/cli/cau_examples.sh

cluster_with_repo 2
echo 'app 2' >"$paper/repo"
plugins=usr/local/lib/caucus/plugins
for node in n1 n2; do # `repo` stands in for the package manager
    mkdir -p "$paper/$node/etc"
    echo ID=fedora >"$paper/$node/etc/os-release"
    cp "$paper/$node/$plugins/repo" "$paper/$node/$plugins/dnf"
done
cau_hotfixes "$tmp/hotfixes" "uname -n >>$tmp/fixed" | sh

example() {
    eval "ends 0 $(cau_example core/manual/FROM-WINDOWS.md "$1" root@n1 "$tmp/hotfixes")"
}
noted() {
    want "'$1' is wanted once in: $(cat "$tmp/err")" [ "$(grep -c -e "$1" "$tmp/err")" = 1 ]
    expect_wording "$tmp/err" -e "$1"
}
installed() {
    want "both nodes must have $1" [ "$(cat "$paper"/n[12]/installed | grep -cx "$1")" = 2 ]
}

echo "the three examples"
example 1
noted 'note: Microsoft.WindowsUpdatePlugin: .* dnf$'
installed app=2
echo 'app 3' >"$paper/repo"
example 2
noted 'note: Microsoft.HotfixPlugin: .* hotfix$'
installed app=3
want "both nodes must have the hotfix" [ "$(sort "$tmp/fixed" | xargs)" = 'n1 n2' ]
ends 0 lock take -ClusterName root@n1 --reason test
example 3
ends 0 lock show root@n1
want "the lock must be free: $(cat "$tmp/out")" grep -q '^Lock  *free$' "$tmp/out"

echo "what has no effect gets a note"
echo 'app 3.1' >"$paper/repo"
ends 0 run -ClusterName root@n1 -CauPluginArguments @\{ IncludeRecommendedUpdates = True \} -NodeOrder "@('n2', 'n1')" \
    -ErrorAction Stop -Force -verbose
noted 'note: -ErrorAction: '
noted 'note: -verbose: '
noted 'note: IncludeRecommendedUpdates: '
installed app=3.1
want "n2 must be updated first: $(cat "$paper/updated")" [ "$(tail -n 2 "$paper/updated" | xargs)" = 'n2 n1' ]
ends 0 scan -Verbose:false -ClusterName root@n1 -CauPluginName Microsoft.WindowsUpdatePlugin \
    -CauPluginArguments '@(@{IncludeRecommendedUpdates=False})'
noted 'note: IncludeRecommendedUpdates: '

echo "-ClusterName selects the cluster, or checks its name"
echo 'app 4' >"$paper/repo"
for command in status 'report list' 'plugin list'; do
    # shellcheck disable=SC2086 # a command and its subcommand
    {
        ends 0 $command -ClusterName:root@n1
        ends 0 $command -ClusterName paper root@n1
        ends 64 $command --cluster-name other root@n1
    }
    noted '"paper".*"other"'
done
ends 69 status -ClusterName paper
ends 64 status -ClusterName
ends 0 scan -ClusterName root@n1 -CauPluginName microsoft.windowsupdateplugin
want "the scan must find the update: $(cat "$tmp/out")" grep -q 'app=4' "$tmp/out"
"$CAUCUS" plan -ClusterName root@n1 -CauPluginName Microsoft.WindowsUpdatePlugin --runs 10 --format json \
    >"$tmp/out" 2>"$tmp/err" || : # whether it is ready depends on this machine
noted 'note: Microsoft.*Plugin: '
is '[.Updates[].Plugin]' '["dnf"]'

echo "what cannot work is refused before the run"
rm -rf "$tmp/runs"
for flag in -WhatIf -Force; do
    ends 4 run root@n1 -CauPluginName dnf,Microsoft.OtherPlugin "$flag"
    noted 'refused: n1, n2: .*Microsoft.OtherPlugin: '
done
ends 64 run root@n1 -Force -CauPluginName Microsoft.HotfixPlugin -CauPluginArguments 'HotfixRootFolderPath=\\srv\share'
noted 'UNC'
ends 64 run root@n1 -Force -CauPluginName Microsoft.WindowsUpdatePlugin -CauPluginArguments 'QueryString=IsInstalled=0'
noted 'QueryString: '
ends 64 run root@n1 -Force -CauPluginArguments '@{Select=security' # the shell has ended the command at a semicolon
noted 'cau_plugin_arguments: '
want "no run may have begun" [ ! -e "$tmp/runs" ]

echo "a plug-in that only one node lacks fails that node"
rm "$paper/n2/$plugins/repo"
ends 2 run root@n1 -Force -CauPluginName repo -MaxFailedNodes 1 -MaxRetriesPerNode 0
want "n1 must be updated" grep -qx app=4 "$paper/n1/installed"
ends 4 run root@n1 -Force -CauPluginName repo --nodes n2

finish "from Windows: $checks checks"
