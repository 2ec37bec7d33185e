# Turns a command's --help into a manual page. Variables: name, summary, version, also (names of other pages).

function roff(text) {
    gsub(/\\/, "&e", text)
    gsub(/-/, "\\-", text)
    gsub(/'/, "\\(aq", text)
    while (sub(/`/, quoted ? "\\fR" : "\\fB", text)) quoted = !quoted
    sub(/^ +/, "", text)
    return (text ~ /^\./ ? "\\&" : "") text
}
function section(title) {
    if (title != current) print ".SH " title
    current = title
}
# A term, then `gap`, then what it means.
function item(text, gap) {
    sub(/^ +/, "", text)
    if (!match(text, gap)) RSTART = length(text) + 1
    print ".TP\n\\fB" roff(substr(text, 1, RSTART - 1)) "\\fR"
    if (RSTART <= length(text)) print roff(substr(text, RSTART))
}

BEGIN {
    print ".TH " toupper(name) " 1 \"\" \"" version "\"\n.nh\n.ad l"
    section("NAME")
    print name " \\- " roff(summary)
    section("SYNOPSIS")
}
current == "SYNOPSIS" {
    if (sub(/^usage:/, "") || /^ /) {
        print (NR > 1 && $1 == "caucus" ? ".br\n" : "") roff($0)
        next
    }
    section("DESCRIPTION")
}
/^$/ { block = ""; next }
sub(/^Exit( codes?)?: /, "") { section("EXIT STATUS"); block = "text" }
sub(/^Environment: /, "") { section("ENVIRONMENT"); block = "text" }
/^Examples:$/ { section("EXAMPLES"); next }
sub(/^  # /, "") { print ".TP\n" roff($0); next }
sub(/^  [$] /, "") { print "\\fB" roff($0) "\\fR"; next }
current == "EXAMPLES" && !/:$/ { section("NOTES") }
block == "" && /^[A-Z][^.]*:$/ {
    section("OPTIONS")
    if ($0 != "Options:") print ".SS " roff(substr($0, 1, length($0) - 1))
    next
}
/^  -/ { section("OPTIONS") }
/^  [^ ]/ { item($0, "  "); block = "list"; next }
/^ / { print roff($0); next }
block == "subcommands" || (block == "" && /^[a-z-]+  /) { item($0, " "); block = "subcommands"; next }
{
    print (block == "text" ? "" : ".PP\n") roff($0)
    block = "text"
}
END {
    section("SEE ALSO")
    count = split(also, pages, " ")
    for (i = 1; i <= count; i++) print ".BR " roff(pages[i]) " (1)" (i < count ? "," : "")
}
