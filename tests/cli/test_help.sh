#!/bin/sh
# What the program says about itself: each command's help, each option in each place where options are
# described, the manual page without a complaint of the formatter.
. tests/lib/checks.sh

# ask WHAT ARGUMENT...: into $tmp/out; exit code 0, nothing on stderr, something on stdout, no line
# that is too wide for a terminal or ends with blanks, no flag twice.
ask() {
    ask_wide=$1
    shift
    code=0
    "$CAUCUS" "$@" >"$tmp/out" 2>"$tmp/err" </dev/null || code=$?
    want "caucus $*: exit code must be 0, is $code" [ "$code" -eq 0 ]
    want "caucus $*: stderr must be empty" [ ! -s "$tmp/err" ]
    want "caucus $*: must say something" [ -s "$tmp/out" ]
    ask_flaws=$(awk -v width="$ask_wide" '
        / $/ { print "ends with a blank: " $0 }
        length > width { print "is wider than " width ": " $0 }
        match($0, /^  --[a-z-]*/) && seen[substr($0, 1, RLENGTH)]++ { print "is listed twice: " $1 }' "$tmp/out")
    want "caucus $*: $ask_flaws" [ -z "$ask_flaws" ]
}

# is_short COMMAND...: --help has at most 60 lines, and --help-all describes every flag that it describes or leaves out.
is_short() {
    ask 80 "$@" --help
    want "$* --help: has $(wc -l <"$tmp/out") lines" [ "$(wc -l <"$tmp/out")" -le 60 ]
    {
        grep -oE '^  --[a-z-]+' "$tmp/out" || true
        tr '\n' ' ' <"$tmp/out" | sed -n 's/.*--help-all. also describes \([^.]*\).*/\1/p'
    } | tr -s ', ' '\n' | sort -u | sed '/^$/d' >"$tmp/named"
    ask 80 "$@" --help-all
    grep -oE '^  --[a-z-]+' "$tmp/out" | tr -d ' ' | sort -u | comm -23 "$tmp/named" - >"$tmp/lost"
    want "$* --help-all: lacks $(cat "$tmp/lost")" [ ! -s "$tmp/lost" ]
}

ask 80 --help
cp "$tmp/out" "$tmp/help"
expect_match "$tmp/out" '^usage: caucus COMMAND'
ask 80 help
want "help: must be --help" cmp "$tmp/help" "$tmp/out"
ask 80 -h
want "-h: must be --help" cmp "$tmp/help" "$tmp/out"
want "--help: must fit on about one screen" [ "$(wc -l <"$tmp/help")" -le 28 ]
for command in policy campaign; do
    expect_match "$tmp/help" "?  *caucus $command "
done
for topic in faults:simulate requirements:forecast requirements:verify requirements:plan requirements:tune; do
    expect_match "$tmp/help" "caucus help ${topic%:*}"
    ask 80 help "${topic%:*}"
    grep '^  ' "$tmp/out" >"$tmp/items"
    need 16 "lines in the lists of help ${topic%:*}" "$(wc -l <"$tmp/items")"
    ask 80 "${topic#*:}" --help-all
    want "${topic#*:} --help-all: must have the lists of help ${topic%:*}" [ "$(grep -cvxFf "$tmp/out" "$tmp/items")" = 0 ]
done
ask 80 help commands
sed -n 's/^  caucus \([a-z]*\).*/\1/p' "$tmp/out" >"$tmp/commands"
need 6 commands "$(wc -l <"$tmp/commands")"
while read -r command; do
    if [ "$command" = report ] && [ ! -x "$(dirname "$CAUCUS")/caucus-report" ]; then
        continue
    fi
    ask 80 "$command" --help
    expect_match "$tmp/out" "^usage: caucus $command"
    want "--help: must name $command" grep -qw "$command" "$tmp/help"
    want "$command --help: must begin with examples" \
        [ "$(grep -m 1 -e '^Examples:' -e '^  --' "$tmp/out")" = Examples: ]
    want "$command --help: must leave most options of a run to help options" [ "$(grep -c '^  --' "$tmp/out")" -le 30 ]
    want "$command --help: must not offer the older commands" [ "$(grep -cE 'policy (validate|rare)' "$tmp/out")" = 0 ]
    is_short "$command"
    { sed -n "s/^\(usage:\)\? *caucus $command \([a-z][a-z|-]*\).*/\2/p" "$tmp/out" | tr '|' '\n' | sort -u; } >"$tmp/subcommands"
    while read -r subcommand; do
        if "$CAUCUS" "$command" "$subcommand" --help >/dev/null 2>&1 </dev/null; then # some have no help of their own
            is_short "$command" "$subcommand"
        fi
    done <"$tmp/subcommands"
done <"$tmp/commands"

# A command reads its arguments from left to right, so an unknown flag at the end shows that it has
# accepted all others, and keeps it from starting. Two subcommands read theirs in another way.
sed '1,/^ .*[*]\/$/d' core/cli/examples.def | tr -d '\n' | grep -o '"[^"]*")' | sed 's/^"//; s/")$//; s/ [|>].*//' |
    grep -v -e '^policy set' -e '^campaign check' >"$tmp/examples"
need 50 examples "$(wc -l <"$tmp/examples")"
expect_refusal 64 --unknown-flag simulate --unknown-flag
unknown=$(grep -o -e '--unknown-flag[^;]*' "$tmp/err")
while read -r example; do
    eval "ends 64 $example --unknown-flag"
    want "the example '$example' is not accepted: $(cat "$tmp/err")" grep -qF -e "$unknown" "$tmp/err"
done <"$tmp/examples"
ask 80 scenario test --help
ask 80 policy explain --help
ask 80 policy set --help
ask 80 policy check --help
ask 80 policy validate --help
ask 80 policy rare --help
ask 80 campaign report --help
ask 80 tune report --help
for command in recover "report list" "report show" "report export" "report audit" "report keep"; do
    # shellcheck disable=SC2086 # two words
    ask 80 $command --help
    want "$command --help: must list --credential once" [ "$(grep -c '^  --credential' "$tmp/out")" -eq 1 ]
done

ask 80 --version
want "--version: one line, the name and the version" \
    grep -qx 'caucus [0-9]*\.[0-9]*\.[0-9]*' "$tmp/out"
version=$(sed 's/caucus //' "$tmp/out")
want "--version: must be the project's" grep -q "VERSION $version " CMakeLists.txt

# The table of options, read from its source: name, CAU's name, for which sets.
awk '
    /^[A-Z_]*\("/ { split($0, q, /[", ]+/); name = q[2]; sets = "CAU_SET_" q[3]; cau = "-" }
    match($0, /\.cau = "[A-Za-z]*/) { cau = substr($0, RSTART + 8, RLENGTH - 8) }
    /^    \.explain/ { print name, cau, sets }
' core/options.def >"$tmp/options"
need 45 "options in the table" "$(wc -l <"$tmp/options")"

ask 80 run --help-all
cp "$tmp/out" "$tmp/run"
ask 80 simulate --help-all
cp "$tmp/out" "$tmp/simulate"
ask 100 policy explain
cp "$tmp/out" "$tmp/explained"
code=0
"$CAUCUS" man >"$tmp/man" 2>"$tmp/err" || code=$?
want "caucus man: exit code must be 0, is $code" [ "$code" -eq 0 ]

listed=0
: >"$tmp/ones"
while read -r name cau sets; do
    flag=--$(echo "$name" | tr _ -)
    case $sets in
    *CAU_SET_RUN* | *CAU_SET_COMMON*)
        want "simulate --help-all: must list $flag" grep -q -e "^  $flag\\( \\|$\\)" "$tmp/simulate"
        want "run --help-all: must list $flag" grep -q -e "^  $flag\\( \\|$\\)" "$tmp/run"
        listed=$((listed + 1))
        ;;
    *)
        want "simulate --help-all: must not list $flag, which it does not take" \
            [ "$(grep -c -e "^  $flag\\( \\|$\\)" "$tmp/simulate")" -eq 0 ]
        ;;
    esac
    # By any of its names, each way the same.
    ask 100 policy explain "$name"
    cp "$tmp/out" "$tmp/one"
    [ ! -s "$tmp/ones" ] || echo >>"$tmp/ones"
    cat "$tmp/one" >>"$tmp/ones"
    expect_match "$tmp/out" "^$name  ("
    for what in value default for; do
        expect_match "$tmp/out" "^    $what: *[^ ]"
    done
    for other in "${flag#--}" "$cau"; do
        [ "$other" != - ] || continue
        ask 100 policy explain "$other"
        want "policy explain $other: must be that of $name" cmp "$tmp/one" "$tmp/out"
    done
    want "man: must have $flag" grep -q "^\\\\fB$(echo "$flag" | sed 's/-/\\\\-/g')\\\\fR" "$tmp/man"
done <"$tmp/options"
need 30 "options in simulate --help" "$listed"
want "policy explain: must be all of them, one after another" cmp "$tmp/ones" "$tmp/explained"

# Each option of a run can be set for simulate, to its default or to something harmless.
ask 80 help exit-codes
ask 100 help options
rare='^  --(force-recovery|rollback|enable-firewall-rules|force-self-update) '
expect_no_match "$tmp/out" -E "$rare"
expect_match "$tmp/out" 'caucus help options --all'
group=$(sed -n '/^Choose the updates/,/^$/s/^  \(--[a-z-]*\).*/\1/p' "$tmp/out" | xargs)
want "the options that choose the updates: $group" [ "$group" = '--security --cve --advisory --package --exclude-package' ]
ask 100 help options --all
want "the reference must have the rare options" [ "$(grep -cE "$rare" "$tmp/out")" = 4 ]
cp "$tmp/out" "$tmp/topics"
set_here=0
while read -r flag value; do
    name=$(echo "${flag#--}" | tr - _)
    case $value in
    N) value=1 ;;
    MINUTES) value=60 ;;
    \[*) value=false ;;
    *) continue ;;
    esac
    code=0
    "$CAUCUS" simulate scenarios/cases/nothing-to-do.json --engine heap --set "policy.$name=$value" \
        >"$tmp/out" 2>"$tmp/err" || code=$?
    want "simulate --set policy.$name=$value: $(cat "$tmp/err")" [ "$code" -eq 0 ]
    set_here=$((set_here + 1))
done <<END
$(sed -n 's/^  \(--[a-z-]* [^ ]*\).*/\1/p' "$tmp/topics")
END
need 30 "options that were set" "$set_here"

# The manual page.
for section in NAME SYNOPSIS COMMANDS OPTIONS 'EXIT STATUS'; do
    want "man: must have the section $section" grep -qx "\\.SH $section" "$tmp/man"
done
while read -r command; do
    want "man: must have the command $command" grep -q "^\\.B $command" "$tmp/man"
done <"$tmp/commands"
formatter=none
if command -v groff >/dev/null; then
    formatter='groff'
    groff -man -Tutf8 -ww "$tmp/man" >"$tmp/page" 2>"$tmp/err" || fail "man: groff fails"
elif command -v man >/dev/null; then
    formatter='man'
    MAN_KEEP_STDERR=1 man --warnings=w -l "$tmp/man" >"$tmp/page" 2>"$tmp/err" || fail "man: man fails"
fi
if [ "$formatter" != none ]; then
    want "man: $formatter complains: $(head -n 3 "$tmp/err")" [ ! -s "$tmp/err" ]
    need 200 "lines of the manual page" "$(wc -l <"$tmp/page")"
fi

finish "$(wc -l <"$tmp/commands") commands, $(wc -l <"$tmp/options") options, $listed of them for a" \
    "simulated run; manual page read by $formatter; $checks checks"
