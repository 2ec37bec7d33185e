# shellcheck shell=sh disable=SC2154 # see cases.sh
# undo_cases.sh - rollbacks and approved versions, for apt, dnf and zypper. Besides what cases.sh needs, its reader
# defines `mark_automatic NAME...`, and `automatic`, which prints the names that are so marked.

run_id() { printf '00000000-0000-4000-8000-%012d' "$1"; }
store() { echo "$root/var/lib/caucus/undo/$(run_id "$1")"; }

# Sends what a coordinator would. Stage and Install get the updates of the last Scan.
send() { # VERB RUN ARGUMENTS; by variable: packages
    [ "$1" != Scan ] || echo '[]' >"$BOX/offered"
    printf '{"protocol":1,"verb":"%s","node":"here","run":"%s","arguments":{"NeedRestart":"false",%s},"packages":{%s},"updates":%s}\n' \
        "$1" "${2:+$(run_id "$2")}" "$3" "${packages-\"keep_old\":true}" "$(cat "$BOX/offered")" |
        inside caucus-node plugin "$manager" >"$said"
    [ "$1" != Scan ] || jq -sc '[.[].update // empty]' "$said" >"$BOX/offered"
}
forward() { send "$1" "$2" '"AllowRemove":"true"'; }
backward() { send "$1" "${rollback_id-99}" "\"Undo\":\"$(run_id "$2")\"${3:+,$3}"; }
stage() { forward Scan "$1" && forward Stage "$1"; }
upgrade() { stage "$1" && forward Install "$1"; }
rollback() { backward Scan "$@" && backward Install "$@"; }
exactly() { if [ "$manager" = apt ]; then echo "$1 (= $2-1)"; else echo "$1 = $2"; fi; }
absent() { [ ! -e "$root/usr/share/$1/version" ]; }
refuses() { check "$1" "$result == \"unfit\" and (.[-1].text | test(\"$2\"))"; }

# Runs a command while PROGRAM fails for arguments that match.
while_failing() { # PROGRAM PATTERN COMMAND...
    shim=$root/srv/$1
    printf '#!/bin/sh\ncase "$*" in %s) exit 2 ;; esac\nexec /usr/bin/%s "$@"\n' "$2" "$1" >"$shim"
    chmod 755 "$shim"
    shift 2
    "$@"
    rm "$shim"
}

while_unreadable() { # FILE COMMAND...
    hidden=$1
    shift
    mv "$hidden" "$BOX/hidden"
    mkdir "$hidden"
    "$@"
    rmdir "$hidden"
    mv "$BOX/hidden" "$hidden"
}

cases_of_undo() { # COMMAND: what happens to the old versions in the repository
    withdraw
    conffile=one needs='libold, common' build app 1
    conffile=one build libold 1
    conffile=one build common 1
    by_hand app 1 libold 1 common 1
    mark_automatic libold common
    echo mine | tee "$root/etc/app.conf" >"$root/etc/libold.conf"
    $1
    conffile=two needs='libnew, extra, common' build app 2
    conffile=two build common 2
    replaces=libold build libnew 2
    build extra 2
    publish
    forward Scan ''
    says "a scan has the old version, and predicts the rollback" app=2 '.previous == "1-1" and .undo_obstacle == ""'
    says "a new package has none" extra=2 '.previous == ""'
    forward Stage 1
    check "staging keeps the old packages" 'all(.[]; .note != "no-undo")'
    forward Install 1
    notes "a removal is reported" uninstalled "libold$suffix=1-1"

    file=$(find "$(store 1)" -name 'common*.deb' -o -name 'common*.rpm')
    mv "$file" "$BOX/file"
    backward Scan 1
    refuses "a missing file is refused" "common.* is missing"
    sed '1s/^./x/;$s/$/x/' "$BOX/file" >"$file"
    backward Scan 1
    refuses "a damaged file is refused" "common.* is damaged"
    mv "$BOX/file" "$file"
    for unsafe in "$file" "$(store 1)/record.json" "$(store 1)/.."; do
        chmod o+w "$unsafe"
        backward Install 1
        fails "nothing is installed if others can write ${unsafe##*/}" "must belong to root"
        chmod o-w "$unsafe"
    done
    holds "so the update is still there" is app 2
    for unreadable in "$file"* "$(store 1)/record.json"; do
        [ -f "$unreadable" ] || continue
        while_unreadable "$unreadable" backward Scan 1
        fails "a read error in ${unreadable##*/} can be retried" "cannot read"
    done
    while_failing "$(echo "$manager" | sed s/apt/apt-get/)" '*' backward Scan 1
    fails "and so can a failed dry run" "exit code 2"

    mv "$root/srv/$repository_name" "$root/srv/gone"
    backward Scan 1
    offers "the way back, without a repository" "app=1 common=1 extra=2-1- libnew=2-1- libold=1"
    backward Install 1
    succeeds "it is installed"
    holds "the packages are as before" eval 'is app 1 && is common 1 && is libold 1 && absent extra && absent libnew'
    holds "and so is the configuration" test "$(cd "$root/etc" && cat app.conf libold.conf common.conf | xargs)" = "mine mine one"
    holds "and the marks" test "$(automatic | sort | xargs)" = "common libold"
    backward Install 1
    succeeds "it can be repeated"
    backward Scan 1
    offers "and nothing is left to do" ""
    mv "$root/srv/gone" "$root/srv/$repository_name"

    conffile=three needs='libnew, extra, common' build app 3
    publish
    upgrade 2
    holds "the next update keeps an edit" eval 'is app 3 && grep -x mine "$root/etc/app.conf"'
    holds "and a mark" eval 'automatic | grep -x common'
    backward Scan 1
    refuses "a package that has changed since is refused" "app.* has changed since, to version 3-1"
    needs=extra build later 1
    by_hand later 1
    backward Scan 2
    refuses "so is a rollback that would take another package with it" "later"
    newer='app >= 3'
    [ "$manager" != apt ] || newer='app (>= 3)'
    needs=$newer build later 2
    by_hand later 2
    backward Scan 2
    refuses "or break its dependencies" "later"
}

# Two packages have resource agents that an administrator has changed.
cases_of_changed_agents() { # COMMAND FIRST-RUN: what happens to the old versions in the repository
    withdraw
    agents=/usr/lib/ocf/resource.d first=$2 second=$(($2 + 1))
    agent=$root$agents/ra$first/version
    place=${agents#/}/ra$first build "ra$first" 1
    place=${agents#/}/other$first build "other$first" 1
    by_hand "ra$first" 1 "other$first" 1
    echo mine | tee "$root$agents/other$first/version" >"$agent"
    $1
    place=${agents#/}/ra$first build "ra$first" 2
    place=${agents#/}/other$first build "other$first" 2
    publish
    upgrade "$first"
    notes "a replaced agent is reported" edit-replaced "$agents/ra$first/version.caucus-00000000$"
    holds "and saved" grep -x mine "$agent.caucus-00000000"
    holds "but not as an agent" test ! -x "$agent.caucus-00000000"
    place=${agents#/}/ra$first build "ra$first" 3
    publish
    upgrade "$second"
    check "an agent that nobody has changed is not" 'all(.[]; .note != "edit-replaced")'
    rollback "$second" "\"Query\":\"ra$first\",\"UndoRuns\":\"$(run_id "$second")@here,$(run_id "$first")@here\""
    succeeds "both runs are undone for one package"
    holds "its agent has the change again" test "$(cat "$agent"*)" = mine
    holds "but not that of a package which stays" grep '^2' "$root$agents/other$first/version"
    notes "whose change is named again" edit-replaced "other$first/version.caucus-"

    upgrade $((first + 2))
    notes "the next update finds the change again" edit-replaced "ra$first/version.caucus-"
    echo newer >"$agent"
    rollback $((first + 2))
    holds "a rollback restores the earlier change" test "$(cat "$agent")" = mine
    holds "and saves a later one" grep -qx newer "$agent".caucus-*
    rm "$root$agents"/*/version.caucus-*
}

# Rollbacks of some packages. lib and tool must have the same version, and so must crypto and tls.
cases_of_selection() {
    withdraw
    for each in 1 2; do
        for leaf in lone lib crypto; do build $leaf $each; done
        needs=$(exactly lib $each) build tool $each
        needs=$(exactly crypto $each) build tls $each
        [ $each = 2 ] || by_hand lone 1 lib 1 crypto 1 tool 1 tls 1
    done
    header='Provides: virtual1' build provider 1
    needs=virtual1 build consumer 1
    by_hand provider 1 consumer 1
    header='Provides: virtual2' build provider 2
    needs=virtual2 build consumer 2
    publish
    upgrade 20
    backward Scan 20 '"Query":"lib"'
    offers "a rollback takes along what depends on the selection" "lib=1 tool=1"
    notes "and names it" undo "dependencies: tool$suffix$"
    backward Scan 20 '"Query":"consumer=2"'
    offers "and what it depends on, even by another name" "consumer=1 provider=1"
    backward Scan 20 '"Query":"tool","Exclude":"lib"'
    refuses "but nothing that is excluded" lib
    backward Scan 20 '"Query":"misspelt"'
    refuses "a query must match" "matches Query"
    backward Scan 20
    while_failing "$(echo "$manager" | sed s/apt/apt-get/)" "*' -s '* | *--assumeno* | *--dry-run*) ;; *.deb* | *.rpm* | *shell*" backward Install 20
    fails "a rollback of everything fails" "not completely undone"
    rm -f "$(store 20)/selection"
    mkdir "$(store 20)/selection"
    rollback 20 '"Query":"lone"'
    fails "a selection must be saved before anything is undone" "selection cannot be saved"
    rmdir "$(store 20)/selection"
    rollback 20 '"Query":"lone"'
    holds "one package is undone" eval 'is lone 1 && is lib 2 && is crypto 2'
    rollback 20 '"Exclude":"crypto,tls"'
    holds "and then all but the excluded ones" eval 'is tool 1 && is consumer 1 && is crypto 2 && is tls 2'
    withdraw
}

# A month's updates, of which only bad, libbad and plain can go back. The database needs its library in the same version.
cases_of_partial_undo() {
    partly='"UndoPartly":"true"'
    withdraw
    for each in 1 2; do
        for leaf in libbad libsql plain lost changed kernel-tools; do build $leaf $each; done
        needs=$(exactly libbad $each) build bad $each
        needs=$(exactly libsql $each) build mysql-server $each
        [ $each = 2 ] || by_hand libbad 1 libsql 1 plain 1 lost 1 changed 1 kernel-tools 1 bad 1 mysql-server 1
    done
    if [ "$manager" = apt ]; then
        running=linux-image-2
        place=boot/vmlinuz-$(uname -r) build $running 2
    else
        running=kernel-default
        header='Provides: installonlypkg(kernel), multiversion(kernel)' place="usr/lib/modules/$(uname -r)" own_folder=1 build $running 2
    fi
    needs=$running build plain 2
    publish
    upgrade 40
    rm "$(store 40)"/lost*
    build changed 3
    by_hand changed 3

    backward Scan 40
    refuses "a refusal names the selection that works" "cau-plugin-arguments 'Exclude="
    backward Scan 40 "\"Exclude\":\"$(jq -rs '.[-1].text' "$said" | sed "s/.*'Exclude=//; s/'$//")\""
    offers "and it does" "bad=1 libbad=1 plain=1"
    backward Scan 40 '"Query":"mysql-server,bad"'
    refuses "a query is narrowed instead" "'Query=(lib)?bad$suffix,(lib)?bad$suffix'$"
    backward Scan 40 '"Query":"mysql-server"'
    refuses "unless nothing of it can be undone" "overrides this.$"

    while_failing "$(echo "$manager" | sed s/apt/apt-get/)" '*' backward Scan 40 "$partly"
    fails "a failed dry run is no reason to keep a package" "exit code 2"
    backward Scan 40 "$partly"
    offers "UndoPartly offers what can be undone" "bad=1 libbad=1 plain=1"
    for kept in "$running$suffix 2-1 is the running" "same kernel: kernel-tools$suffix$" "UndoAnyway=mysql-server" \
        "lost.* is missing" "changed$suffix has changed" "dependencies.*: libsql$suffix$"; do
        notes "and names the rest: $kept" no-undo "$kept"
    done
    backward Install 40 "$partly"
    succeeds "it is installed"
    holds "and the rest stays" eval 'is bad 1 && is plain 1 && is libsql 2 && is kernel-tools 2 && is $running 2'
    backward Scan 40 "$partly"
    offers "the same rollback then has nothing left to do" ""
    rollback_id=98 backward Scan 40 "$partly"
    refuses "whereas another one is refused" "cannot be undone"

    if [ "$manager" = apt ]; then inside dpkg -P $running >/dev/null; else inside rpm -e $running 2>/dev/null; fi
    withdraw
}

# Runs 41 and 43 are undone together. Run 42, between them, is not.
cases_of_merged_undo() {
    nights() { echo "\"UndoRuns\":\"$(for each; do printf '%s@here,' "$(run_id "$each")"; done)$(run_id 42)@there\""; }
    packages='"keep_old":true,"keep_earlier":true'
    given twice thrice once between
    needs=added build twice 2
    for each in added thrice once; do build $each 2; done
    publish
    upgrade 41
    for each in thrice between; do build $each 3; done
    publish
    upgrade 42
    needs=added build twice 4
    for each in added thrice; do build $each 4; done
    publish
    upgrade 43

    backward Scan 43 "$(nights 43 41)"
    offers "several runs are undone at once, but not what came between them" "added=4-1- once=1 thrice=3 twice=1"
    backward Scan 43 "$(nights 43 7)"
    refuses "a run whose record is lost is refused" "no record of it"
    backward Scan 43 "$(nights 43 7),\"UndoPartly\":\"true\""
    offers "or left alone" "added=2 thrice=3 twice=2"
    notes "and named" no-undo "no record of it"
    rollback 43 "$(nights 43 41)"
    holds "one transaction takes files from both" eval 'is twice 1 && is once 1 && is thrice 3 && is between 3 && absent added'
    unset packages
    withdraw
}

scan_approved() { # NAME=VERSION...
    packages="\"only_approved\":true,\"allow_missing\":${allow_missing:-false},\"approved\":$(for word; do id_of "$word"; done | jq -Rnc '[inputs]')" forward Scan ''
}

scan_with_rules() { # ENTRY...: see real-backend/protocol/approval.h
    packages="\"only_approved\":true,\"approved\":$(printf '%s\n' 'with rules' "$@" | jq -Rnc '[inputs]')" forward Scan ''
}

cases_of_approval() {
    given web other
    needs=helper fix=Important build web 2
    needs=fifth build web 3
    for each in 'helper 1' 'helper 2' 'fifth 1' 'other 2'; do build "${each% *}" "${each#* }"; done
    publish
    scan_approved web=2 helper=1 elsewhere=1
    offers "only approved versions are offered" "helper=1 web=2"
    says "a security fix is flagged" web=2 .security
    notes "a newer version is reported" unapproved "web=3-1"
    notes "and so is another package" unapproved "other=2-1"
    scan_approved web=2 other=4
    fails "an approved version that is gone, or needs more, fails the scan" "web$suffix=2-1, other$suffix=4-1"
    allow_missing=true
    scan_approved web=2 helper=1 other=4
    allow_missing=false
    offers "unless a plan allows that" "helper=1 web=2"
    notes "then it is left out" blocked "other$suffix=4-1"
    scan_with_rules 'any *=*' "not $(id_of web=3)" "not other$suffix=*" "$(id_of other=4)"
    offers "rules approve all but a version and a package" "helper=2 web=2"
    notes "and their missing versions are only left out" blocked "other$suffix=4-1"
    packages='"list_installed":true' forward Scan ''
    notes "a scan can list what is installed" installed " $(id_of web=1)"
    offers "and then offers nothing" ""
    build stuck 1
    by_hand stuck 1
    needs=nowhere build stuck 2
    publish
    scan_approved stuck=2 other=2
    offers "a package that is kept back in any case is left out" other=2
    notes "and reported" kept stuck
    rm "$root/srv/$repository_name"/stuck*
    publish
}

cases_of_rpm_undo() {
    kernel() { header='Provides: installonlypkg(kernel), multiversion(kernel)' place=usr/lib/modules/$1 build kernel "$1"; }
    given flaky
    kernel 1
    by_hand kernel 1
    postinst='test ! -e /srv/fail' build flaky 1
    kernel 2
    postinst=false build flaky 2
    publish
    upgrade 3
    while_failing rpm '*--list* | */lib/modules/*' backward Scan 3
    fails "a kernel whose files are not known stays" "may be the running kernel"
    while_failing rpm '*" -a"' backward Scan 3
    fails "a failed query is not an empty list" "cannot read its database"
    touch "$root/srv/fail"
    rollback 3
    fails "a script that fails in a rollback is reported" "not completely undone.*flaky"
    rm "$root/srv/fail"
    rollback 3
    succeeds "the next attempt repairs it"
    holds "a kernel that does not run is removed" eval 'is kernel 1 && is flaky 1'

    withdraw
    build flaky 3
    publish
    forward Scan ''
    says "a scan predicts that an old version is lost" flaky=3 '.undo_obstacle == "no repository has flaky 1-1"'
    packages='"keep_old":true,"must_keep_old":true'
    forward Stage 4
    unset packages
    notes "a promised rollback cannot be kept" not-kept "obtained: flaky"
    check "so that staging fails" "$result == \"failed\""
    packages='"keep_old":true,"must_keep_old":true,"may_lack_old":true'
    forward Stage 4
    unset packages
    succeeds "unless the plan has predicted that"
    forward Stage 4
    notes "staging reports it" no-undo "obtained: flaky"
    succeeds "and succeeds"

    given successor
    conffile=one build retired 1
    by_hand retired 1
    replaces=retired build successor 2
    publish
    upgrade 5
    while_failing rpm '*--configfiles*' rollback 5
    holds "nothing changes if configuration files cannot be listed" is successor 2

    withdraw
    header='Provides: installonlypkg(kernel), multiversion(kernel)' place="usr/lib/modules/$(uname -r)" own_folder=1 build kernel 3
    publish
    upgrade 6
    backward Scan 6
    refuses "the running kernel stays" "is the running kernel"
    cases_of_rpm_suspects
}

has_state() { base64 -d "$root/srv/node/var/lib/caucus/marks" | jq -e ".marks[0].states == \"$1\""; }

# The scan of a marked node looks up what has become of its suspects.
cases_of_rpm_suspects() {
    night() { run "$1" --cau-plugin-name "$manager" --cau-plugin-arguments "NeedRestart=false;${2-}" \
        --gate 'command=grep -qvx 2 /usr/share/daemon/version'; }
    prepare_runs
    rm -f "$root/srv/bin/caucus-report"
    given daemon
    header='Epoch: 1' build daemon 2
    publish
    night bad
    night again
    holds "a suspect with an epoch is found installed" has_state i
    inside rpm -U --oldpackage /srv/updates/daemon-1-1.noarch.rpm
    night downgraded Exclude=daemon
    holds "a manual downgrade undoes it" has_state u
    header='Epoch: 1' build daemon 10
    by_hand daemon 10
    night fixed
    holds "a manual upgrade clears the mark" has_no_mark

    inside rpm -e daemon 2>/dev/null
    postinst='test ! -e /srv/fail' given daemon
    header='Epoch: 2' build daemon 2
    publish
    night worse
    touch "$root/srv/fail"
    subcommand=rollback run unfinished --max-retries-per-node 1
    rm "$root/srv/fail"
    holds "a suspect counts as installed while its downgrade is unfinished" eval 'is daemon 1 && has_state i'
}
