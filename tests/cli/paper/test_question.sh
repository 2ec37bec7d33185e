#!/bin/sh
# The question before a run begins with what will change, and the headline after it counts the installations.
. tests/cli/paper_packages.sh
. tests/cli/terminal.sh
run='run root@n1 --cau-plugin-name repo'

cluster_with_repo 2
printf '%s 2\n' app libpq5 postgresql-15 >"$paper/repo"

echo "the packages come first, and the statistics not at all"
converse 4 decline "$run"
grep '^[A-Z]' "$seen" | cut -c 1-11 | head -n 2 | xargs >"$tmp/labels"
expect_match "$tmp/labels" '^Changes Downtime$'
expect_match "$seen" '^Changes  *3 .* 2 of 2 .*(postgresql-15, app, libpq5)'
expect_no_match "$seen" -E '^(Forecast|Risk|Ignored|Searched) |faults of nodes'
converse 4 decline "$run --no-forecast --exclude n2"
expect_match "$seen" '^Changes  *3 .* 1 of 2 '
updated ''

echo "one node has them already"
sed 's/ /=/' "$paper/repo" >"$paper/n1/installed"
converse 0 agree "$run --no-forecast"
expect_match "$seen" ', 1 of 2 nodes updated, 1 had nothing'

echo "with nothing to install there is no question, unless the run waits for a window"
converse 0 decline "$run --no-forecast"
expect_no_match "$seen" 'y/N'
expect_match "$seen" '^paper: Succeeded after [^,]*, nothing to install$'
converse 4 decline "$run --no-forecast --turn-time 1m --window '$(hours 3 5)'"

echo "an update that appears after that first scan is not installed without consent"
: >"$paper/repo"
plugin=$paper/n2/usr/local/lib/caucus/plugins/repo
echo "[ \"\$(ask .verb)\" != Scan ] || echo 'late 2' >$paper/n2/repo" >>"$plugin"
converse 0 decline "$run --no-forecast"
expect_no_match "$seen" 'y/N'
expect_match "$seen" 'late=2'
expect_no_match "$paper/n2/installed" late

echo "the question does not repeat a warning"
cluster_with_repo 2 "$(clone store unknown)"
echo 'app 2' >"$paper/repo"
converse 4 decline "$run"
expect_match "$seen" '^Duration '
want "one warning: $(cat "$seen")" [ "$(xargs -d '\n' <"$seen" | tr -s ' ' | grep -o 'last good copy' | wc -l)" = 1 ]

finish "$checks checks"
