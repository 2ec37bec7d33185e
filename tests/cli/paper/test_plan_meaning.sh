#!/bin/sh
# A plan is refused only for a difference that matters, also if an earlier release has saved it.
. tests/cli/paper_plan.sh

# accepted_after SED-SCRIPT: the edit stays.
accepted_after() {
    cp "$paper/cib" "$tmp/cib"
    sed -i "$1" "$paper/cib"
    want "the edit must change the CIB: $1" [ "$(cat "$paper/cib")" != "$(cat "$tmp/cib")" ]
    ends 0 run --plan "$plan" --what-if
}

set_meta() {
    crm_resource --resource "$1" --meta --set-parameter "$2" --parameter-value "$3" >/dev/null 2>&1
}

# toggles RESOURCE: it is stopped and put into maintenance, which matters, and then both are undone.
toggles() {
    set_meta "$1" target-role Stopped
    set_meta "$1" maintenance true
    refused 4 '+ .*target-role.*Stopped'
    set_meta "$1" target-role Started
    set_meta "$1" maintenance false
}

cluster_with_repo 2
echo 'app 2' >"$paper/repo"
cibadmin --create --scope constraints --xml-text "$(location web n2 INFINITY)"
converge
make_plan 0 --runs 10
toggles web
accepted_after 's|<rsc_location id="web-on-n2" rsc="web"\(.*\)"INFINITY"|<rsc_location id="other" rsc="front"\1"1000000"|
    s|</constraints>|&<tags><tag id="front"><obj_ref id="web"/></tag></tags>|'
accepted_after 's|<primitive id="web" \(class=[^>]*\)>|<template id="usual" \1/><primitive id="web" template="usual">|'
refused_after 's/"1000000"/"5"/' '+ location web on n2: score 5'

echo "where an attribute stands, and which set wins"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
cibadmin --create --scope resources --xml-text \
    "<clone id=\"c-clone\">$(primitive c Dummy)$(pairs meta_attributes c-clone clone-max=1)</clone>"
cibadmin --create --scope resources --xml-text '<primitive id="r" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="timed" score="5">
        <rule id="since" score="0"><date_expression id="date" operation="gt" start="2001-01-01"/></rule>
        <nvpair id="timed-limit" name="migration-threshold" value="7"/></meta_attributes>
    <meta_attributes id="plain" score="10">
        <nvpair id="plain-limit" name="migration-threshold" value="3"/></meta_attributes></primitive>'
converge
make_plan 0 --runs 10
refused_after 's/id="plain" score="10"/id="plain" score="1"/' '+ .*migration-threshold.*7'
accepted_after 's/id="plain" score="10"/id="plain" score="20"/'
refused_after 's|<nvpair id="c-clone-clone-max"[^>]*/>||
    s|<meta_attributes id="c-meta_attributes"/>|<meta_attributes id="m"><nvpair id="max" name="clone-max" value="1"/></meta_attributes>|' \
    '- resource c-clone .*clone-max'

echo "format 1"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
sed -i 's/value="paper"/value="Shop Prod"/' "$paper/cib"
crm_resource --resource web --set-parameter passwd --parameter-value Winter2026 >/dev/null 2>&1
rm -r "$plan"
cp -r tests/released/01855ae4/plan-renamed "$plan"
chmod -R go-w "$plan"
toggles web
accepted_after s/Winter2026/Spring2027/
refused_after 's/name="migration-threshold" value="1"/name="target-role" value="Stopped"/' '+ .*primitive web.*Started'
ends 0 run --plan "$plan" --force
all_have app=2
finish "$checks checks"
