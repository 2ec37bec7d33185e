#!/bin/bash
# What real-backend/dist makes of the programs' help: manual pages and completion. Packages: tests/real/packages.sh.
. tests/golden/rig.sh
pages=$CAUCUS_BUILD/man1
if [ ! -e "$pages/caucus-run.1.gz" ] || [ ! -e "$pages/caucus-simulate.1.gz" ]; then
    echo "not all manual pages are built here"
    exit 77
fi

flags() { grep -oE -e '--[a-z-]+' | sort -u; }
for command in $("$CAUCUS" help commands | sed -n 's/^  caucus \([a-z]*\).*/\1/p') policy-validate tune-report; do
    # shellcheck disable=SC2086 # a command and its subcommand
    want "the page of $command must have the flags of its help" \
        [ "$("$CAUCUS" ${command/-/ } --help-all | flags)" = "$(zcat "$pages/caucus-$command.1.gz" | sed 's/\\-/-/g' | flags)" ]
done

. real-backend/dist/completion.bash
while IFS=: read -r typed offered; do
    read -ra COMP_WORDS <<<"caucus $typed."
    COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
    COMP_WORDS[COMP_CWORD]=${COMP_WORDS[COMP_CWORD]%.}
    _caucus "$CAUCUS" "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD - 1]}" || true
    want "caucus $typed: must offer \"$offered\", offers \"${COMPREPLY[*]}\"" [ "${COMPREPLY[*]}" = "$offered" ]
done <<'END'
st:status stop
help ex:exit-codes
lock :release show take
help co:commands compare continue
run n1 --win:--window --window-probability
run n1 --max-fa:--max-failed-nodes
status n1 --max-fa:
forecast a.json --max-fa:--max-failed-nodes
policy validate --requi:--require --require-all-nodes-online
testbed up --no:--no-wait --nodes
report a --format :csv html json junit text
run n1 --backend = l:local
run n1 --canary :auto
run n1 --out :
nonsense --:
END

DESTDIR=$tmp/root cmake --install "$CAUCUS_BUILD" --prefix /usr >/dev/null
want "the Ansible collection must be installed" diff -r -x __pycache__ real-backend/dist/ansible "$tmp/root/usr/share/caucus/ansible"

version=$("$CAUCUS" --version)
want "caucus.spec must have the program's version" grep -qx "Version: *${version#* }" real-backend/dist/caucus.spec
finish "$checks checks"
