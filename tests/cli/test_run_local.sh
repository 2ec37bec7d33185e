#!/bin/sh
# A whole run on this machine without Pacemaker: the true coordinator and the true helper, with all
# that the helper keeps below a directory of its own, and a stand-in for systemctl. Then one whose
# coordinator is killed in the installation and that is resumed. Nothing waits for a clock: what has
# to be waited for is a line in a pipe.
. tests/lib/checks.sh
bin=$(dirname "$CAUCUS")
for program in caucus-run caucus-node; do
    [ -x "$bin/$program" ] || [ -x "$bin/../libexec/caucus/$program" ] || {
        echo "$program is not built here"
        exit 77
    }
done
mkdir "$tmp/stand-ins" "$tmp/node"
cat >"$tmp/stand-ins/systemctl" <<'END'
#!/bin/sh
case $1 in
is-system-running) echo running ;;
esac
END
chmod +x "$tmp/stand-ins/systemctl"
PATH=$tmp/stand-ins:$PATH
CAUCUS_NODE_ROOT=$tmp/node
CAUCUS_RUNS=$tmp/runs
export PATH CAUCUS_NODE_ROOT CAUCUS_RUNS
host=$(uname -n)
mask_wording "s/(^|\^|  )$host(:|  )/\1HOST\2/; s/^[0-9:]{8}/TIME/; s/\b[0-9][0-9m]*[ms]\b/DURATION/g"

# caucus WORD...: the exit code is in $code.
caucus() {
    code=0
    "$CAUCUS" "$@" >"$tmp/out" 2>"$tmp/err" </dev/null || code=$?
}
code_is() {
    want "$2: exit code must be $1, is $code: $(tail -n 3 "$tmp/err")" [ "$code" -eq "$1" ]
}

# A program that counts its runs, tells of its start, and waits to be let go where it is told to.
cat >"$tmp/update" <<'END'
#!/bin/sh
echo once >>"$1/count"
[ -p "$1/begun" ] || exit 0
echo begun >"$1/begun"
read -r _ <"$1/go"
END
chmod +x "$tmp/update"
# shellcheck disable=SC2089 # the quotes are for the plug-in
arguments="Id=demo;Title='A demonstration';Command='[\"$tmp/update\",\"$tmp\"]'"
set -- --backend local --cau-plugin-name exec --cau-plugin-arguments "$arguments"

caucus scan local "$@"
code_is 0 "scan"
expect_wording "$tmp/out" "^$host: .*1"
expect_match "$tmp/out" "A demonstration"
caucus scan local --format json "$@"
expect_json "$tmp/out" -s 'any(.Type == "UpdateInfo" and .UpdateId == "demo" and .UpdateTitle == "A demonstration")'
mkdir -p "$tmp/node/run"
: >"$tmp/node/run/reboot-required"
caucus scan local --backend local --cau-plugin-name exec \
    --cau-plugin-arguments "Id=old;Command=/bin/false;Check=/bin/true"
code_is 0 "scan where a restart is owed"
expect_wording "$tmp/out" "^$host: "
rm "$tmp/node/run/reboot-required"
want "a scan must install nothing" [ ! -e "$tmp/count" ]
want "a scan must make no run directory" [ ! -e "$tmp/runs" ]

# by hand and by a run
caucus lock take local --backend local --reason "a test"
code_is 0 "lock take"
caucus run local --force "$@"
code_is 75 "a run while the lock is held"
caucus lock show local --backend local
expect_match "$tmp/out" "^Reason  *a test$"
caucus lock release local --backend local
code_is 0 "lock release"
want "no run directory of a refused run" [ -z "$(ls "$tmp/runs" 2>/dev/null)" ]

caucus run local --force --out "$tmp/first" --format json "$@"
code_is 0 "run"
is 'select(.Type == "ClusterResult").Status' '"Succeeded"'
want "the update must be installed once" [ "$(wc -l <"$tmp/count")" -eq 1 ]
want "stdout must be the records" cmp -s "$tmp/out" "$tmp/first/records.ndjson"
caucus replay "$tmp/first"
code_is 0 "replay"
caucus status local --backend local --format json
is .RunState '"RunNotInProgress"'
caucus run local --force --out "$tmp/first" --resume "$@"
code_is 64 "run --resume --out"

# On a terminal (`script` makes one) there is the live view; asked for lines, or by a reader of JSON,
# there are lines.
cat >"$tmp/on-terminal" <<END
#!/bin/sh
stty cols 160 rows 24 # wide enough for any host name
TERM=xterm exec "$CAUCUS" run local --force --backend local --cau-plugin-name exec \\
    --cau-plugin-arguments "\$arguments" \$more
END
chmod +x "$tmp/on-terminal"
# shellcheck disable=SC2090 # the same
export arguments
escape=$(printf '\033')
for more in "--out $tmp/seen" "--out $tmp/lines --progress" "--out $tmp/json --format json"; do
    export more
    code=0
    SHELL=/bin/sh script -qec "$tmp/on-terminal" "$tmp/terminal" </dev/null >/dev/null || code=$?
    tr -d '\r' <"$tmp/terminal" >"$tmp/err"
    code_is 0 "run on a terminal $more"
    case $more in
    *seen)
        expect_match "$tmp/err" "  Ended, Succeeded  [0-9ms]*  .*failed 0 of at most 0$escape"
        expect_match "$tmp/err" "^$host  .*Succeeded.*  [0-9]*s"
        expect_wording "$tmp/err" -o ': Succeeded .*1.*1.*'
        expect_no_match "$tmp/err" "^[0-9:]*  $host  "
        ;;
    *)
        want "$more: no view" [ "$(grep -c "$escape" "$tmp/err")" -eq 0 ]
        expect_wording "$tmp/err" "^[0-9:]*  $host  [^:]*\$" # a wait, which has a colon, depends on the timing
        ;;
    esac
done

# killed in the installation
rm "$tmp/count"
mkfifo "$tmp/begun" "$tmp/go"
"$CAUCUS" run local --force "$@" >"$tmp/out" 2>"$tmp/err" </dev/null &
killed=$!
read -r word <"$tmp/begun"
kill -9 "$killed"
wait "$killed" 2>/dev/null || true
want "the installation must have begun" [ "$word" = begun ]
caucus status local --backend local
sed -n "s/^$host  .*  //p" "$tmp/out" >"$tmp/remark"
expect_wording "$tmp/remark" .
echo go >"$tmp/go"
rm "$tmp/begun" "$tmp/go"
caucus run local --backend local --resume --force
code_is 0 "run --resume"
expect_match "$tmp/out" "^Status  *Succeeded$"
want "the update must be installed once" [ "$(wc -l <"$tmp/count")" -eq 1 ]
# shellcheck disable=SC2046 # a word each
set -- $(find "$tmp/runs" -mindepth 1 -maxdepth 1 -type d)
want "one run directory" [ $# -eq 1 ]
expect_match "$1/manifest.json" '"exit": 0'
caucus replay "$1"
code_is 0 "replay of the resumed run"
caucus lock show local --backend local
code_is 0 "lock show"
expect_match "$tmp/out" "^Lock  *free$"

# A helper's job that dies in an installation: its installer goes on, and nothing is begun beside it.
cat >"$tmp/update" <<END
#!/bin/sh
echo begin >>"$tmp/log"
# the parent is the built-in plug-in, its parent the job
[ -e "$tmp/died" ] || { touch "$tmp/died"; kill -9 "\$(awk '/PPid/ { print \$2 }' /proc/\$PPID/status)"; }
while [ ! -e "$tmp/enough" ]; do sleep 0.05; done
echo end >>"$tmp/log"
END
chmod +x "$tmp/update"
( until grep -q "<- Install .* Unknown" "$tmp/dead-job/trace.txt" 2>/dev/null || [ ! -d "$tmp" ]; do sleep 0.05; done; touch "$tmp/enough" ) &
caucus run local --backend local --force --cau-plugin-name exec \
    --cau-plugin-arguments "Id=dead-job;Command=$tmp/update" --out "$tmp/dead-job"
code_is 0 "a run whose helper's job died"
want "the update must have run once, to its end" [ "$(tr '\n' ' ' <"$tmp/log")" = "begin end " ]

need 30 checks "$checks"
finish "$checks checks of runs on this machine"
