#!/bin/sh
# After a bad update, the advice reaches every node that has it, and does not repeat what has failed.
. tests/cli/paper_undo.sh

echo "n2 got the update a night before it broke n1, and n3 in the same night"
cluster_with_undo 3
offer 2 2
breaks 2 n1
night 0 --nodes n2
night 1 --profile "$tmp/profile.json" --node-order n3,n1,n2
versions_are app '2 2 2'
printed '^Next .* n3\b.* app=2, tls=2[^,]*`caucus rollback root@n1 ........ --nodes n3 '
ends 0 rollback root@n1 --force --profile "$tmp/profile.json" --cau-plugin-arguments Query=app
printed '^Next .* n2\b.* app=2[^,]*`caucus rollback .* --nodes n2 '
for remaining in '[["n2"],["n3"]]' '[["n3"]]'; do
    ends 0 status root@n1 --format json
    is '.SuspectsElsewhere | map(.Nodes)' "$remaining"
    ends 0 status root@n1
    followed ROLL_BACK_COPIES "$tmp/out" 0
done
versions_are app '1 1 1'
versions_are tls '2 2 2'
ends 0 status root@n1 --format json
is .SuspectsElsewhere '[]'

echo "after a retry has failed, the run and status advise the rollback"
cluster_with_undo 2
offer 2 2
breaks 2 n1
night 1 --profile "$tmp/profile.json" --node-order n1,n2
followed ROLL_BACK "$tmp/out" 0
offer 2 3
night 1 --profile "$tmp/profile.json" --node-order n1,n2 --retry-suspects
versions_are app '2 1'
for _ in run status; do
    printed '^Next  *.caucus rollback .*Query=NAME'
    not_printed '^Next .*-suspects'
    ends 0 status root@n1
done

echo "nor is a rollback advised that has just failed"
cp "$tmp/out" "$tmp/status"
touch "$paper/n1/full"
followed ROLL_BACK "$tmp/status" 1
ends 0 status root@n1
printed "^Next  *$(advice_pattern ROLLBACK_FAILED)\$"
not_printed '^Next .*caucus rollback'
rm "$paper/n1/full"
followed ROLL_BACK "$tmp/status" 0

echo "after the second failed try, a person decides"
night 1 --profile "$tmp/profile.json" --node-order n1,n2 --retry-suspects --auto-rollback
versions_are app '1 1'
printed "^Next  *$(advice_pattern AFTER_ROLLBACK_OF_SEVERAL)\$"
ends 0 status root@n1
: >"$tmp/bad"
followed RETRY_SUSPECTS "$tmp/out" 0
versions_are app '2 2'

finish "$checks checks"
