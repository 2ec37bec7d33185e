#!/bin/sh
# A location constraint that outweighs a hold is found before the run [SPEC 9.12].
. tests/cli/paper_check.sh

# place ID RESOURCE NODE SCORE [ROLE]
place() { printf '<rsc_location id="%s" rsc="%s" node="%s" score="%s" role="%s"/>' "$1" "$2" "$3" "$4" "${5:-Started}"; }

# tie RESOURCE SCORE: a colocation with the primary.
tie() { printf '<rsc_colocation id="tie-%s" rsc="%s" with-rsc="db-clone" with-rsc-role="Promoted" score="%s"/>' "$1" "$1" "$2"; }

# pair AGENT CONSTRAINTS [RESOURCES]: the primary is on n1.
pair() {
    delayed_pair "$(clone db "$1" promotable=true)<group id='g'>$(primitive disk)$(primitive address)</group>${3:-}" "$2"
    score db n1 10000
    score db n2 10000
    is_placed 'db*n1'
}

# names IDS [OPTION]...: the rule must name exactly these constraints in the saved configuration.
names() {
    wanted=$1
    shift
    "$CAUCUS" check "$paper/cib" --format json "$@" >"$tmp/out" 2>"$tmp/err" || :
    named=$(jq -r '.Findings[] | select(.Rule == "preferences") | .Message | split(" ")[2]' "$tmp/out" | sort | xargs)
    want "'$wanted' must be named, not '$named': $(cat "$tmp/out" "$tmp/err")" [ "$named" = "$wanted" ]
    want "the rule must have an answer" jq -e .Findings "$tmp/out" >/dev/null
    expect_no_match "$tmp/err" 'cannot predict'
}

echo "a leftover of a move is named once, and refuses the run"
pair Stateful "$(tie g INFINITY)$(place cli-prefer-g g n1 INFINITY)$(place home g n1 50)"
check 1
expect_log_wording '^error: n1: .*cli-prefer-g.*\[preferences\]'
has_not_logged '\[bans\]\| home '
remedy=$(sed -n 's/^ *on n1: \(crm_resource --clear.*\)/\1/p' "$tmp/log")
start
exits 4
expect_log_wording 'refused: n1: .*cli-prefer-g'
never standby@
ends 1 plan "$paper/cib" --runs 10 --out "$tmp/plan"
expect_match "$tmp/out" cli-prefer-g
names '' --exclude n1
start --what-if --skip preferences
exits 0
expect_log_wording 'note: .*cli-prefer-g'

echo "its remedy is enough"
$remedy
start
exits 0
has_not_logged constraint

echo "other forms"
pair Stateful "$(place primary db-clone n1 INFINITY Promoted)"
names primary
pair Stateful "$(tie g INFINITY)$(place one db-clone n1 50000)$(place other address n1 60000)"
names other
pair Stateful "$(place home g n1 500)
    <rsc_colocation id='follows' rsc='db-clone' rsc-role='Promoted' with-rsc='g' score='INFINITY' influence='false'/>"
names home
pair Stateful "$(tie reader -INFINITY)$(place away reader n2 INFINITY)" "$(primitive reader)"
names '' # the drain is refused
names away --may-stop reader
pair Stateful "<rsc_location id='by-rule' rsc-pattern='^db'><rule id='r' score='INFINITY'>
    <expression id='e' attribute='#uname' operation='ne' value='n2'/></rule></rsc_location>"
names by-rule

echo "a replica that has failed to start returns with the node's restart"
pair Stateful "$(tie g INFINITY)"
attribute n2 standby on
fails_to_start db n2
attribute n2 standby off
cibadmin --create --scope constraints --xml-text "$(place cli-prefer-g g n2 INFINITY)"
converge
is_placed 'db*n1'
names cli-prefer-g

echo "DRBD's hold ends before its disk is in sync, so less is needed there"
pair drbd "$(tie g INFINITY)$(place home g n1 20000)"
names home

echo "what a hold outweighs is not named"
pair Stateful "$(tie g INFINITY)$(place home g n1 20000)"
names ''
pair drbd "$(tie g INFINITY)$(place home g n1 1000)"
names ''
pair Stateful "$(place first db-clone n1 INFINITY)$(place second db-clone n2 INFINITY)"
names ''
pair Stateful "$(tie g 2000)$(place cli-prefer-g g n1 INFINITY)"
names ''
expect_match "$tmp/out" '"bans".*cli-prefer-g'

finish "$checks checks"
