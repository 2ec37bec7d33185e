# shellcheck shell=sh
# For tests that simulate many scenarios: the common checks, the shipped scenarios, and a program without pictures.
. tests/lib/checks.sh

# scenario_path NAME: the file of a shipped scenario, whichever directory it is in.
scenario_path() {
    find scenarios -maxdepth 2 -name "$1.json" ! -path '*/campaigns/*'
}

# Sets `plain` to a copy of the program that has no caucus-report beside it: it makes whole run
# directories, but for the pictures, which take most of the time.
without_pictures() {
    mkdir "$tmp/bin"
    cp "$CAUCUS" "$(dirname "$CAUCUS")/caucus-sim"* "$tmp/bin/"
    plain=$tmp/bin/caucus
}

# run DIR ARGUMENT...: simulates into DIR without pictures. Any outcome of a run is good (exit codes
# 0 .. 3, 4 refused, 75 locked); another one is said. The summary is in $tmp/out.
run() {
    run_dir=$1
    shift
    run_code=0
    "$plain" simulate "$@" --out "$run_dir" >"$tmp/out" 2>"$tmp/err" || run_code=$?
    case $run_code in
    0 | 1 | 2 | 3 | 4 | 75) return 0 ;;
    esac
    echo "caucus simulate $* --out $run_dir: exit code $run_code"
    cat "$tmp/err"
    return 1
}
