#!/bin/sh
# One rollback undoes the runs that have left a suspect installed, and no other. Uses real apt.
. tests/cli/paper_apt.sh

app_status() { dpkg-query --admindir="$paper/n1/apt/dpkg" -Wf '${db:Status-Status}' app; }

echo "a suspect that was undone and released does not bring its run back"
cluster_with_apt 2
release app 2 broken
release tls 2
night 1
ends 0 rollback root@n1 --force
night 1 --keep-suspects app
versions_are tls '2 2'

echo "a bad update and its bad fix are undone together"
release app 3 broken
night 1
release app 4 broken
night 1
versions_are app '4 1'
: >"$paper/updated"
ends 0 rollback root@n1 --force
want "one transaction is wanted: $(cat "$paper/updated" "$tmp/err")" [ "$(xargs <"$paper/updated")" = n1:app=1 ]
want "two runs are wanted: $(cat "$tmp/err")" [ "$(grep -c 'selected run' "$tmp/err")" = 2 ]
versions_are tls '2 2'

echo "a half-configured package is not undone"
cluster_with_apt 2
echo "[ ! -e $tmp/obstacle ]" >>"$paper/n1/apt/dpkg/info/app.postinst"
"$paper/n1/enter" apt-get clean # so that the kept package is rebuilt with that script
release app 2 broken
night 1
touch "$tmp/obstacle"
ends 1 rollback root@n1 --force --max-retries-per-node 1
ends 0 status root@n1 --format json
is '.Marks[0].Undone' false
rm "$tmp/obstacle"
ends 0 rollback root@n1 --force
want "app must be configured" [ "$(app_status)" = installed ]
versions_are app '1 1'

echo "the next run does not install the suspect again, and its rollback completes the downgrade"
cluster_with_apt 2
echo "[ ! -e $tmp/obstacle ]" >>"$paper/n1/apt/dpkg/info/app.postinst"
"$paper/n1/enter" apt-get clean
release app 2 broken
touch "$tmp/obstacle"
night 1 --auto-rollback --max-retries-per-node 0
want "app must be half-configured" [ "$(app_status)" = half-configured ]
rm "$tmp/obstacle"
release tls 2
night 1 --auto-rollback
want "only the downgrade is wanted: $(cat "$paper/updated" "$tmp/err")" [ "$(xargs <"$paper/updated")" = n1:app=1 ]
want "app must be configured" [ "$(app_status)" = installed ]
night 1 --auto-rollback
versions_are app '1 1'
versions_are tls '2 2'

echo "on a node that has not failed, the next run completes the downgrade, and the suspect stays out"
cluster_with_apt 2
echo "[ ! -e $tmp/obstacle ]" >>"$paper/n1/apt/dpkg/info/app.postinst"
"$paper/n1/enter" apt-get clean
release app 2
night 0 --exclude n2
touch "$tmp/obstacle"
ends 1 rollback root@n1 --force --nodes n1 --max-retries-per-node 0
rm "$tmp/obstacle"
release tls 2
night 1
want "app must be configured" [ "$(app_status)" = installed ]
want "the suspect must be named: $(cat "$tmp/err")" grep -q 'n2.*suspect.*app=2' "$tmp/err"
ends 0 status root@n1 --format json
is '.Marks[0].Undone' true
night 1
versions_are app '1 1'

echo "the same if no other node is offered the suspect"
cluster_with_apt 2
echo "[ ! -e $tmp/obstacle ]" >>"$paper/n1/apt/dpkg/info/app.postinst"
"$paper/n1/enter" apt-get clean
release app 2
night 0
touch "$tmp/obstacle"
ends 1 rollback root@n1 --force --nodes n1 --max-retries-per-node 0
rm "$tmp/obstacle"
release tls 2
night 1
want "app must be configured" [ "$(app_status)" = installed ]
want "the suspect must be named: $(cat "$tmp/err")" grep -q 'n1.*suspect.*app=2' "$tmp/err"
versions_are app '1 2'

finish "$checks checks"
