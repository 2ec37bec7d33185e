#!/bin/sh
# The self-updating role starts a run by its schedule, once, and skips one for which it is too late.
. tests/cli/paper.sh
. tests/cli/paper_role.sh

# was_due MINUTES: the role's only scheduled moment was so long ago, and it has not seen it yet.
was_due() {
    role_attribute schedule "$(date -u -d "$1 minutes ago" '+%F %H:%M') UTC"
    role_attribute since "$(date -d '1 day ago' +%s)"
    role_attribute due none
    : >"$tmp/log"
}

cluster 2 "$(primitive web)"
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --cau-plugin-name exec \
    --cau-plugin-arguments "Id=update;Command=$paper/bin/update"

echo "the role starts a run at its scheduled moment"
first=$(grep -vx "$(role_placed)" "$paper/nodes") last=$(role_placed)
was_due 1
role_exits 0
has_logged "moving to $first"
updated "$first $last"
cib_lacks caucus-role-move
role show
want "show must print the result: $(cat "$tmp/out")" grep -q '^Last run  .*: .*[Ss]ucce' "$tmp/out"
want "the moment must be over: $(cat "$tmp/out")" grep -q '^Next run  none' "$tmp/out"

echo "the role is more than an hour late"
was_due 61
role_exits 4
has_logged '^caucus role: .* hour'
updated "$first $last"

finish "the role keeps its schedule"
