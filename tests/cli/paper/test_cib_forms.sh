#!/bin/sh
# A constraint counts however it names its resource: through a tag or a template as well as directly.
. tests/cli/paper.sh

# rewrite FORM: the cluster's configuration is written in that way.
rewrite() {
    tests/cli/rewrite_cib.py "$1" <"$paper/cib" >"$tmp/rewritten"
    cp "$tmp/rewritten" "$paper/cib"
    converge
}

echo "an address that follows the primary does not draw it back"
cluster 2 "$(clone db Stateful promotable=true)$(primitive address)" \
    '<rsc_colocation id="c" rsc="address" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>'
score db n1 100
score db n2 100
is_placed 'db*n1' address@n1
cp "$paper/cib" "$tmp/direct"
for form in template tag; do
    cp "$tmp/direct" "$paper/cib"
    rewrite $form
    ends 0 capture --cib "$paper/cib" --questions 0
    is '.roles[] | select(.name == "address") | .with_promoted' true
done
start --nodes n1
exits 0
is_placed 'db*n2' address@n2

echo "a service without its ticket is stopped on purpose"
cluster 2 "$(primitive web)" '<rsc_ticket id="t" rsc="web" ticket="site"/>'
rewrite tag
"$CAUCUS" check root@n1 --skip packages,sources,proxy,room,restart,versions >"$tmp/out" 2>&1 || :
expect_match "$tmp/out" '\bweb .* site\b'
expect_wording "$tmp/out" -w web # and no other line calls it down
finish "$checks checks"
