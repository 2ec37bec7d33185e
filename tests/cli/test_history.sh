#!/bin/sh
# The history, `status --wait` and `check` on one machine without Pacemaker, with the real helper. Several nodes are
# in tests/real/check.sh.
. tests/lib/checks.sh
for program in caucus-run caucus-report; do
    [ -x "$(dirname "$CAUCUS")/$program" ] || { echo "$program is not built here" && exit 77; }
done
old=$PWD/tests/released/d4bfd33/run-taken-over
cd "$tmp"
mkdir -p bin node/run scratch
printf '#!/bin/sh\necho running\n' >bin/systemctl
printf '#!/bin/sh\ncat "%s/inhibitors"\n' "$tmp" >bin/systemd-inhibit
chmod +x bin/*
export PATH="$tmp/bin:$PATH" CAUCUS_NODE_ROOT="$tmp/node" CAUCUS_RUNS="$tmp/runs" TMPDIR="$tmp/scratch"
kept=node/var/lib/caucus/runs
host=$(uname -n)
mask_wording "s/: $host: /: HOST: /; s/ $host\$/ HOST/; s/^$host (.* 50)/HOST \1/"

here() { ends "$@" --backend local; }
listed() { # STATUSES FLAG...
    statuses=$1
    shift
    here 0 report list local --format json "$@"
    is '[.Runs[].Status] | join(" ")' "\"$statuses\""
}
update() { # CODE DIR PROGRAM [REASON]
    here "$1" run local --force --out "$2" --max-retries-per-node 0 --cau-plugin-name exec \
        --cau-plugin-arguments "Id=$2;Title='=1+1<b>';Command=$3" ${4:+--reason "$4"}
}

listed ""
here 65 report show local
update 0 first /bin/true
reason='=CHG-4711, <i>"now"'
update 0 second /bin/true "$reason"
first=$(jq -r .ClusterResult.RunId first/report.json)
listed "Succeeded Succeeded" --since 1d
is '.Runs[0] | [.RunId, .SucceededNodes, .InstalledUpdates, .DamagedFiles]' "[\"$first\",1,1,null]"
COLUMNS=80 SHELL=/bin/sh script -qec "'$CAUCUS' report list local --backend local" /dev/null </dev/null >out
expect_wording out -o '[a-z][a-z ]* 1, .* 0; .* 1;' # the table is too wide
listed "" --until 1d
listed Succeeded --last 1
here 0 report show local --format json
want "show must print the latest report" cmp out second/report.json
here 0 report show local "${first%%-*}" --format csv --table updates
expect_match out "first,'=1+1<b>"
here 0 report show local --format html
expect_match out '=1+1&lt;b&gt;'
for command in 'show local' 'list local'; do
    # shellcheck disable=SC2086 # two words
    here 0 report $command
    expect_match out "Reason:\? *$reason\$"
done
listed "Succeeded Succeeded"
is '[.Runs[].Reason]' '[null,"=CHG-4711, <i>\"now\""]'
here 0 report list local --format csv
expect_match out ",\"'=CHG-4711, <i>\"\"now\"\"\"\$"
ends 0 report second --format text
expect_match out "^Reason  *$reason\$"
here 65 report show local xyz
here 65 report show ./first
expect_wording err first
here 65 status ./first
expect_wording err first
want "in one message" [ "$(wc -l <err)" -eq 1 ]

# Damage: the report comes from the records, or stands in for them.
echo '{"Cluster' >"$kept/$first/report.json"
here 0 report show local "$first" --format json
want "the report must be rebuilt, without what only the coordinator knew" [ "$(jq 'del(.ClusterResult.Items)' out)" = \
    "$(jq '.ClusterResult |= del(.Observed, .ExitCode, .ClusterArgument, .Command, .CommandNote, .Items)' first/report.json)" ]
mask_wording "s/$first/RUN/; s/${first%%-*}/RUN/"
expect_wording err report.json
cp first/report.json "$kept/$first/"
truncate -s 10 "$kept/$first"/records-*
here 0 report show local "$first"
expect_match out Succeeded
echo '{"ClusterResult": 1}' >"$kept/$first/report.json"
listed "Damaged Succeeded"
here 65 report show local "$first"
here 2 report export local --out audit
for file in report.html report.json junit.xml nodes.csv updates.csv; do
    want "one $file must be exported" [ "$(find audit -name $file -size +0 | wc -l)" -eq 1 ]
done
expect_match audit/index.html '<td>=CHG-4711, &lt;i&gt;'
expect_match audit/runs.csv "^$first,,,Damaged,"
want "the index must link to the page" [ -s "audit/$(sed -n 's/.*href="\([^"]*\)".*/\1/p' audit/index.html)" ]
here 65 report export local --out audit
want "no temporary files may stay" [ -z "$(ls scratch)" ]

# Two coordinators; the first has ended with a report of its own.
id=$(jq -r .ClusterResult.RunId "$old/report.json")
result=$(jq -r .ClusterResult.Status "$old/report.json")
early='.Status = "Canceled" | .RunDuration = "00:00:01.000"'
set -- --since 2030-01-01 --until 2030-01-01
mkdir "$kept/$id"
cp "$old/coordinators/0/records.ndjson" "$kept/$id/records-9.ndjson"
cp "$old/records.ndjson" later
listed Unfinished "$@"
tail -n 1 later | jq -c "$early" >>"$kept/$id/records-9.ndjson"
jq ".ClusterResult |= ($early)" "$old/report.json" >"$kept/$id/report.json"
listed Canceled "$@"
head -n 2 later >"$kept/$id/records-10.ndjson"
listed Unfinished "$@"
cp later "$kept/$id/records-10.ndjson"
listed "$result" "$@"

# A directory may be called like a subcommand.
cp -r second list
ends 0 report list --format text
expect_match out Succeeded
listed "$result" "$@"

here 0 report keep local
expect_wording out -w 50
here 0 report keep local 2 --format json
want "the number as JSON" [ "$(jq '.[0].Keeps' out)" = 2 ]
update 0 third /bin/true
want "two runs must be kept" [ "$(find $kept -name report.json | wc -l)" -eq 2 ]

# Runs that install nothing are counted separately. The run with two coordinators installed only on other nodes, and
# is made an unfinished one. The role's directories follow the same rule.
rm "$kept/$id/report.json"
cp -r third $kept/third.role
for night in 1 2 3; do
    update 0 quiet$night '/bin/true;Check=/bin/true'
    cp -r quiet$night $kept/quiet$night.role
done
update 0 quiet4 '/bin/true;Check=/bin/true'
here 0 report list local --format json
is '[.Runs[].InstalledUpdates > 0]' '[true,false,false,true]'
want "the role's update must be kept" [ "$(cd $kept && echo ./*.role)" = './quiet2.role ./quiet3.role ./third.role' ]
rm -r $kept/*.role
echo none >$kept/../keep-runs
update 0 fourth /bin/true
want "a damaged number must cost no run" [ "$(find $kept -name report.json | wc -l)" -eq 4 ]

# status
: >node/run/reboot-required
here 0 status --wait local
expect_wording out "^Pending .* $host"
rm node/run/reboot-required
here 0 lock take local --reason "new disks"
here 75 status local --wait 0s --format json
is '[.Why, .RestartsOwed, .ResumesOwed]' '["new disks",[],[]]'
mkfifo waiting
"$CAUCUS" status local --backend local --wait >waited 2>waiting &
read -r _ <waiting
here 0 lock release local
want "status --wait must succeed" wait $!
expect_wording waited '^Run '

# check, without the rules that are about the machine on which this test runs
set -- check local --skip reachable,packages,room
echo 'NetworkManager 0 root 7 NetworkManager shutdown:sleep must block the radio delay' >inhibitors
mkdir -p node/etc/systemd/system/timers.target.wants node/etc/dnf
: >node/etc/systemd/system/timers.target.wants/dnf-automatic.timer
printf '[commands]\n# apply_updates = yes\napply_updates = False\n' >node/etc/dnf/automatic.conf
here 0 "$@"
want "check must be silent" [ ! -s out ]
echo 'backup 0 root 9 systemd-inhibit shutdown a backup block' >>inhibitors
here 2 "$@"
expect_wording out '^warning: .*backup.*\[restart\]$'
echo 'apply_updates=yes' >>node/etc/dnf/automatic.conf
here 1 "$@" --pre-update-script missing --configuration-name "a b"
expect_match out 'systemctl disable --now dnf-automatic.timer$'
expect_match out '^error: missing: .*\[scripts\]$'
expect_match out "configurations/'a b'$"
: >inhibitors # a run would wait for the backup
update 0 fifth /bin/true
expect_wording err 'note: .*dnf-automatic'
here 64 check local --skip rooms
expect_wording err '"rooms"'

finish "$checks checks"
