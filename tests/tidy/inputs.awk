# Reads inputs.txt, the guard's headers and the backends' sources. Prints each member of a struct in those headers that
# a backend never assigns, and each line of inputs.txt that is not needed. An assignment is known by the member's name.
# Passing the member's address counts too.
FILENAME ~ /inputs\.txt$/ {
    if ($0 !~ /^#/ && NF) { excused[$1 " " $2] = FILENAME ":" FNR }
    next
}
FILENAME ~ /^core\// {
    if ($0 ~ /^struct cau_[a-z_]* \{/) { type = $2; next }
    if ($0 ~ /^\};/ || $0 ~ /Filled by/) { type = "" }
    if (type == "" || $0 !~ /^    [a-z].*;/) { next }
    sub(/;.*/, ""); sub(/^ *(struct |enum )?[a-z0-9_]* /, "")
    count = split($0, names, /, */)
    for (i = 1; i <= count; i++) { place[type "." names[i]] = FILENAME ":" FNR }
    next
}
{
    backend = FILENAME ~ /^sim\// ? "sim" : "real"
    while (match($0, /(\.|->)[a-z_0-9.]+ [|&+]?=( |$)|&[a-z]+->[a-z_0-9]+\)/)) {
        count = split(substr($0, RSTART, RLENGTH), names, /[^a-z_0-9]+/)
        for (i = 1; i <= count; i++) { assigned[backend " " names[i]] = 1 }
        $0 = substr($0, RSTART + RLENGTH)
    }
}
END {
    split("real sim", backends, " ")
    for (member in place) {
        split(member, part, ".")
        if (("both " part[1]) in excused) { used["both " part[1]] = 1; continue }
        for (i = 1; i <= 2; i++) {
            key = backends[i] " " member
            if ((backends[i] " " part[2]) in assigned) { continue }
            if (key in excused) { used[key] = 1; continue }
            print place[member] ": the backend " backends[i] " never sets " member
        }
    }
    for (key in excused) {
        if (!(key in used)) { print excused[key] ": this line is not needed" }
    }
}
