#!/bin/sh
# After a person's rollback and the vendor's fix, a run without options tries the other suspects [SPEC 10.5, 10.9].
. tests/cli/paper_apt.sh
. tests/cli/advice.sh

# For `follow`.
caucus() {
    "$CAUCUS" "$@" --force
}

# break_and_undo VERSION [OPTION]...: that version of app breaks web on n1, and is rolled back together with tls.
break_and_undo() {
    release app "$1" broken
    release tls "$1"
    shift
    night 1
    ends 0 rollback root@n1 --force "$@"
}

cluster_with_apt 2
echo "the fix brings the innocent update back, on the marked node first"
break_and_undo 2
release app 3
night 0
versions_are app '3 3'
versions_are tls '2 2'
want "n1 must try tls first: $(cat "$paper/updated")" [ "$(head -n 1 "$paper/updated")" = n1:tls=2 ]

echo "if the archive keeps the bad version, the run after the fix does that"
keeps_old=yes
break_and_undo 4
release app 5
night 1
versions_are tls '2 2'
want "the advice TRY_AGAIN must work" follow TRY_AGAIN "$tmp/out" 0
versions_are tls '4 4'

echo "what a person has selected for the rollback stays out until it is released"
keeps_old=
break_and_undo 6 --cau-plugin-arguments Query=app,tls
release app 7
night 1
versions_are app '7 7'
versions_are tls '4 4'
want "the advice KEEP_SUSPECTS must work" follow KEEP_SUSPECTS "$tmp/out" 0
versions_are tls '6 6'

finish "$checks checks"
