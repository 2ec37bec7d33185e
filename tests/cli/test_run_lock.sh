#!/bin/sh
# `caucus lock take ... -- COMMAND` on this machine without Pacemaker: two of the same account exclude each
# other and a run, whatever ends the command frees the lock, and its exit code is passed on. Nothing waits
# for a clock but the second command, which is told to.
. tests/lib/checks.sh
bin=$(dirname "$CAUCUS")
for program in caucus-run caucus-node; do
    [ -x "$bin/$program" ] || [ -x "$bin/../libexec/caucus/$program" ] || {
        echo "$program is not built here"
        exit 77
    }
done
mkdir "$tmp/stand-ins" "$tmp/node"
printf '#!/bin/sh\ncase $1 in is-system-running) echo running ;; esac\n' >"$tmp/stand-ins/systemctl"
chmod +x "$tmp/stand-ins/systemctl"
PATH=$tmp/stand-ins:$PATH
CAUCUS_NODE_ROOT=$tmp/node
CAUCUS_RUNS=$tmp/runs
export PATH CAUCUS_NODE_ROOT CAUCUS_RUNS CAUCUS tmp

# lock WORD...: `caucus lock WORD local ...`; the exit code is in $code.
lock() {
    word=$1
    shift
    code=0
    "$CAUCUS" lock "$word" local --backend local "$@" >"$tmp/out" 2>"$tmp/err" </dev/null || code=$?
}
code_is() {
    want "$2: exit code must be $1, is $code: $(tail -n 3 "$tmp/err")" [ "$code" -eq "$1" ]
}
is_free() {
    lock show
    want "$1: the lock must be free" grep -q '^Lock  *free$' "$tmp/out"
}

# begin NAME [OPTION...]: a command that holds the lock until it is let go; returns once it has it.
begin() {
    name=$1
    shift
    mkfifo "$tmp/$name.begun" "$tmp/$name.go"
    "$CAUCUS" lock take local --backend local "$@" -- sh -c '
        echo "$1 begins" >>"$tmp/log"
        echo begun >"$tmp/$1.begun"
        read -r _ <"$tmp/$1.go"
        echo "$1 ends" >>"$tmp/log"
        exit 7' sh "$name" 2>"$tmp/$name.err" </dev/null &
    holder=$!
    read -r _ <"$tmp/$name.begun"
}
# ended NAME CODE: the holder's exit code was that.
ended() {
    code=0
    wait "$holder" || code=$?
    code_is "$2" "$1"
}

# a second command, and a run, of the same account
begin first --reason "new firmware"
lock take -- touch "$tmp/beside"
code_is 75 "a second command"
mask_wording "s/\b$holder\b/PID/g; s/[^ ]+@[^ ]+/USER@HOST/; s/ $(uname -n)\)/ HOST)/; s/\b[0-9][0-9m]*[ms]\b/DURATION/g"
expect_wording "$tmp/err" 'new firmware'
expect_wording "$tmp/err" -w "$holder"
want "nothing may run beside the first command" [ ! -e "$tmp/beside" ]
lock show --quiet
code_is 75 "lock show for somebody else"
lock release
code_is 75 "lock release by hand"
code=0
"$CAUCUS" run local --backend local --force --cau-plugin-name exec \
    --cau-plugin-arguments "Id=x;Command=/bin/touch $tmp/beside" >"$tmp/out" 2>"$tmp/err" || code=$?
code_is 75 "a run beside a command"
want "no update may be installed beside a command" [ ! -e "$tmp/beside" ]

# ... waits for it when it is told to
"$CAUCUS" lock take local --backend local --wait 5m -- sh -c 'echo "second begins" >>"$tmp/log"' \
    2>"$tmp/second.err" &
second=$!
until grep -q "waiting: " "$tmp/second.err" 2>/dev/null; do sleep 0.05; done
echo go >"$tmp/first.go"
ended "the first command" 7
code=0
wait "$second" || code=$?
code_is 0 "the second command"
want "one after the other: $(tr '\n' ',' <"$tmp/log")" \
    [ "$(tr '\n' ',' <"$tmp/log")" = "first begins,first ends,second begins," ]
is_free "after both"

# ... and not for longer than that
begin patient
lock take --wait 1ms -- true
code_is 75 "a command that did not wait long enough"

# a signal is passed on, and frees the lock
kill -TERM "$holder"
ended "a command that was told to end" 143
is_free "after SIGTERM"

# as does the death of the command
lock take -- sh -c 'kill -9 $$'
code_is 137 "a command that died"
is_free "after its death"

# What the command does with the lock, it does as its holder.
lock take -- sh -c '
    "$CAUCUS" lock show local --backend local --quiet || exit 1
    "$CAUCUS" lock take local --backend local -- true || exit 2
    "$CAUCUS" lock show local --backend local | grep -q "^Lock  *held, by you" || exit 3'
code_is 0 "a command that asks for the lock"
is_free "after a command within a command"

# By hand it is taken and released from any shell, and a command under it gives it back.
lock take --reason "by hand"
code_is 0 "lock take"
lock take -- true
code_is 0 "a command under a lock by hand"
lock show
expect_match "$tmp/out" "^Reason  *by hand$"
lock release
code_is 0 "lock release"
is_free "after the release"

need 20 checks "$checks"
finish "$checks checks of commands that hold the lock"
