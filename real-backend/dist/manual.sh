#!/bin/sh
# manual.sh CAUCUS DIR - writes the manual pages into DIR: caucus(1), and one for each command from its --help-all.
set -eu
caucus=$1 into=$2
version=$("$caucus" --version)
mkdir -p "$into"
rm -f "$into"/caucus*.1 "$into"/caucus*.1.gz

page() { # NAME SUMMARY HELP SEE-ALSO
    printf '%s\n' "$3" | awk -v name="$1" -v summary="$2" -v also="$4" -v version="$version" \
        -f "$(dirname "$0")/manual.awk" >"$into/$1.1"
}

"$caucus" help commands | awk '/^  caucus / { name = $2; getline; print name, $0 }' | while read -r command summary; do
    help=$("$caucus" "$command" --help-all 2>/dev/null) || continue # its program is left out of this build
    also=caucus
    # A subcommand gets a page if its help says more than the command's.
    for sub in $(printf '%s\n' "$help" | sed -n "s/^\(usage:\)\? \+caucus $command \([a-z][a-z-]*\).*/\2/p" | sort -u); do
        more=$("$caucus" "$command" "$sub" --help-all 2>/dev/null) || continue
        if printf '%s\n' "$more" | sed 1d | grep -qvxF -e "$help"; then
            page "caucus-$command-$sub" "a subcommand of caucus $command" "$more" "caucus caucus-$command"
            also="$also caucus-$command-$sub"
        fi
    done
    page "caucus-$command" "$summary" "$help" "$also"
done
echo '.so man1/caucus.1' >"$into/caucus-sim.1" # the only program that is not named after a command
"$caucus" man >"$into/caucus.1"
gzip -9n "$into"/caucus*.1
