#!/bin/sh
# A person's rollback stands, and a scan that does not offer a suspect proves nothing [SPEC 10.4, 10.5]. Uses real apt.
. tests/cli/paper_apt.sh
. tests/cli/advice.sh
caucus() { converge && "$CAUCUS" "$@" --force --no-forecast; }

suspects_are() { # JSON: the suspect versions of app
    ends 0 status root@n1 --format json
    is '[.Marks[].Suspects[] | select(startswith("app"))] | unique' "$1"
}

echo "no schedule installs what a person has rolled back"
cluster_with_apt 2
release app 2
release tls 2
night 0 --auto-rollback --out "$tmp/first"
release tls 3
night 0 --auto-rollback
ends 0 rollback root@n1 "$(jq -r .ClusterResult.RunId "$tmp/first/report.json")" --force --cau-plugin-name apt \
    --cau-plugin-arguments 'NeedRestart=false;Query=app'
night 1 --auto-rollback
versions_are app '1 1'

echo "neither a narrower scan nor a hold ends the mark"
apt_arguments=Select=security night 0
suspects_are '["app=2"]'
for node in n1 n2; do "$paper/$node/enter" apt-mark hold app; done
apt_arguments='' night 0
suspects_are '["app=2"]'

echo "its withdrawal from the archive does"
rm "$paper"/archive/app_2*
release tls 3
night 0
suspects_are '[]'

echo "after a downgrade by hand, the advice leads to an updated cluster"
cluster_with_apt 2 "$(primitive web)" "$(location web n1 100)"
cp "$paper"/archive/app_1* /srv/app.deb
release app 2 broken
release tls 2
night 1
"$paper/n1/enter" dpkg -i /srv/app.deb >"$tmp/apt"
: >"$paper/broken"
cibadmin --delete --xml-text '<rsc_location rsc="web"/>'
crm_resource --cleanup --node n1
night 1
versions_are tls '2 1'
cp "$tmp/out" "$tmp/summary"
want "the advice must work" follow PROVE_REPAIR "$tmp/summary" 0 1 0
versions_are tls '2 2'
versions_are app '1 1'

finish "$checks checks"
