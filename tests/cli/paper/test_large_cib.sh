#!/bin/sh
# A CIB above 1 MiB is trimmed on the node, and a run on it decides as on a small one. The size comes from a
# description.
. tests/cli/paper.sh
padding=$(head -c 1100000 /dev/zero | tr '\0' x)
cluster 3 "<group id='größe' description='$padding'>$(primitive disk)$(primitive web)</group>$(primitive pinned)
    $(primitive off Dummy target-role=Stopped)$(clone db Stateful promotable=true)" \
    "$(location größe n1 10)$(location pinned n2 10)$(location pinned n1 -INFINITY)$(location pinned n3 -INFINITY)"
crm_attribute --name enable-startup-probes --update true
score db n1 100
score db n2 50
is_placed web@n1 'db*n1' pinned@n2

# Keeps a copy of what crm_mon is given.
rm "$paper/bin/crm_mon"
cat >"$paper/bin/crm_mon" <<END
#!/bin/sh
cat "\$CIB_file" >"$tmp/given"
exec "$paper/real/crm_mon" "\$@"
END
chmod +x "$paper/bin/crm_mon"
ends 0 status root@n1
entries() { grep -c "<lrm_resource id=\"$1\"" "$2"; }
want "the cluster has probed web everywhere" [ "$(entries web "$paper/cib")" = 3 ]
want "only its start is kept" [ "$(entries web "$tmp/given")" = 1 ]
want "a stopped resource and a clone keep all" [ "$(entries off "$tmp/given") $(entries db "$tmp/given")" = "3 3" ]
crm_simulate -x "$tmp/given" --simulate >"$tmp/plan" 2>&1
want "the scheduler must not probe again: $(cat "$tmp/plan")" [ "$(grep -c 'Resource action' "$tmp/plan")" = 0 ]

start --what-if
exits 2
mask_wording 's/^[0-9:]{8} +//'
expect_wording "$tmp/log" 'n2 .* pinned;'
start --nodes n1
exits 0
updated n1
want "n1 was drained" grep -q 'standby@n1 .* web@n[23] .*db\*n2' "$paper/history"
is_placed web@n1
cib_lacks 'caucus-trimmed\|original-\|caucus-back-\|name="caucus-away" value="[^"]'

finish "$checks checks"
