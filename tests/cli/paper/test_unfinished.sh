#!/bin/sh
# An installation that leaves a package unfinished opens an incident [SPEC 10.1, 10.3, 10.4]. Uses real apt.
. tests/cli/paper_apt.sh
. tests/cli/advice.sh
caucus() { "$CAUCUS" "$@" --force --no-forecast; }

unfinished_on() { # NODES
    found=$(grep -l '^Status: .*half-' "$paper"/n?/apt/dpkg/status | sed 's,.*/\(n.\)/apt/.*,\1,' | xargs)
    want "a package must be unfinished on '$1', not '$found': $(cat "$tmp/out" "$tmp/err")" [ "$found" = "$1" ]
}
marks_are() { # JSON: the node, the reason and the likely culprits of each
    ends 0 status root@n1 --format json
    is '[.Marks[] | [.Node, .Reason, .Suspects[:.LikelyCount]]]' "$1"
}
bad_month() { # COUNT
    rm -f "$paper/fails"
    cluster_with_apt "$1" "$(primitive web)" "$(location web n1 100)"
    echo app=2 >"$paper/fails"
    release app 2
    release tls 2
}

echo "the run stops at the first node, although max_failed_nodes allows one failure"
bad_month 3
night 1 --max-retries-per-node 1
expect_match "$tmp/out" InstallUnfinished
unfinished_on n1
versions_are tls '2 1 1'
marks_are '[["n1","InstallUnfinished",["app=2"]]]'

echo "the next run gets no further while the cause lasts, and the printed rollback undoes it"
night 1 --max-retries-per-node 0
unfinished_on n1
versions_are tls '2 1 1'
cp "$tmp/out" "$tmp/summary"
want "the advice must work" follow ROLL_BACK "$tmp/summary" 0
unfinished_on ''
versions_are app '1 1 1'

echo "with --auto-rollback, the next run brings the other update to all nodes"
bad_month 2
night 1 --max-retries-per-node 0 --auto-rollback
unfinished_on ''
night 1 --auto-rollback
versions_are tls '2 2'
versions_are app '1 1'
marks_are '[["n1","InstallUnfinished",["app=2"]]]'

echo "a person may exclude the package, which stays suspect"
bad_month 2
night 1 --max-retries-per-node 0
apt_arguments=Exclude=app night 0
versions_are tls '2 2'
unfinished_on n1
marks_are '[["n1","InstallUnfinished",["app=2"]]]'

echo "once the cause is removed, a run finishes the package and ends the incident"
rm "$paper/fails"
apt_arguments='' night 0
versions_are app '2 2'
unfinished_on ''
marks_are '[]'

finish "$checks checks"
