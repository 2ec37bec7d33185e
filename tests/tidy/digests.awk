# Finds the fields that hold a time in the structs that digests.txt names, and prints those that
# no digest accesses. Reads that table, and then headers and digests as strip.awk prints them.
#
# A field is named by its path from a struct that is not part of another: "op.want.stamp". An access
# counts by the type of its variable, so a field is not mistaken for one of the same name elsewhere.

function is_name(text) { return text ~ /^[A-Za-z_]/ }

function add_field(owner, name, type, pointer, constant, where,    key) {
    key = owner "." name
    fields[owner] = fields[owner] " " name
    type_of[key] = type; is_pointer[key] = pointer; is_const[key] = constant; place_of[key] = where
}

# Returns the index of the token that closes the bracket at token i.
function closing(i,    depth) {
    for (depth = 0; i <= count; i++) {
        depth += (token[i] ~ /^[[({]$/) - (token[i] ~ /^[])}]$/)
        if (depth == 0) break
    }
    return i
}

# Reads the members between the brace at token i and its partner. Returns the index of the latter.
function read_struct(owner, i,    end, type, pointer, constant, name) {
    for (end = closing(i++); i < end; i++) {
        if (token[i] == "const") {
            constant = 1
        } else if (type == "" && token[i] ~ /^(struct|union|enum)$/) {
            type = is_name(token[i + 1]) ? token[++i] : "anonymous" i
            if (token[i + 1] == "{") i = read_struct(type, i + 1)
            if (token[i + 1] == ";") add_field(owner, type, type, 0, 0, place[i])
        } else if (type == "") {
            type = token[i]
        } else if (token[i] == "*") {
            pointer = 1
        } else if (token[i] == "[" || token[i] == "(") {
            i = closing(i)
        } else if (is_name(token[i])) {
            name = i
        } else if (token[i] == "," || token[i] == ";") {
            if (name) add_field(owner, token[name], type, pointer, constant, place[name])
            name = pointer = 0
            if (token[i] == ";") { type = ""; constant = 0 }
        }
    }
    return end
}

function read_declarations(    i) {
    for (i = 1; i <= count; i++) {
        if (token[i] == "typedef" && token[i + 1] == "int64_t") {
            is_time_type[token[i + 2]] = 1
        } else if (token[i] == "struct" && is_name(token[i + 1]) && token[i + 2] == "{") {
            i = read_struct(token[i + 1], i + 2)
        } else if (token[i] == "struct" && token[i + 2] == "*" && token[i + 4] == "(") {
            returned_by[token[i + 3]] = token[i + 1]
        } else if (token[i] == "TABLE" && token[i + 1] == "(") { # of the world's block
            is_table[token[i + 2]] = 1
            returned_by[token[i + 2]] = token[closing(i + 1) - 1]
            add_field("sim_world", token[i + 2], returned_by[token[i + 2]], 1, 0, place[i])
        }
    }
}

# Notes the access that begins at token i, such as `node->step.limit` or `nodes(w)[i].fenced_at`.
function read_access(i,    type, path, key) {
    if (token[i + 1] == "(") {
        if (token[i] in is_table) accessed["sim_world." token[i]] = 1
        type = returned_by[token[i]]
        i = closing(i + 1)
    } else {
        type = variable[token[i]]
    }
    for (path = type; type != ""; ) {
        while (token[i + 1] == "[") i = closing(i + 1)
        if (token[i + 1] != "." && token[i + 1] != "->") break
        i += 2
        key = type "." token[i]
        path = path "." token[i]
        accessed[path] = 1
        type = (key in type_of) ? type_of[key] : ""
        if (is_pointer[key]) path = type
    }
}

function read_accesses(    i, k) {
    for (i = 1; i <= count; i++) {
        if (!in_digest[i]) continue
        if (token[i] == "struct") {
            k = i + 2 + (token[i + 2] == "*")
            if (is_name(token[k])) variable[token[k]] = token[i + 1]
        } else if (is_name(token[i]) && token[i - 1] != "." && token[i - 1] != "->") {
            read_access(i)
        }
    }
}

function holds_time(key) {
    return type_of[key] in is_time_type ||
           (type_of[key] ~ /int(32|64)_t$/ && key ~ /_(ms|ns|s|since|until)$/)
}

# `paths` has the ways to name this struct: from the outermost one, and from each that lies between.
function visit(owner, paths,    names, n, i, ways, m, k, key, longer, found) {
    n = split(fields[owner], names, " ")
    m = split(paths, ways, " ")
    for (i = 1; i <= n; i++) {
        key = owner "." names[i]
        longer = ""
        found = 0
        for (k = 1; k <= m; k++) {
            longer = longer ways[k] "." names[i] " "
            found += ((ways[k] "." names[i]) in accessed)
        }
        if ((ways[1] "." names[i]) in exempt) {
            used[ways[1] "." names[i]] = 1
        } else if (holds_time(key) && !found) {
            printf "%s: %s.%s holds a time, but is neither in a digest nor in digests.txt\n",
                   place_of[key], ways[1], names[i]
        } else if ((type_of[key] in fields) && !is_pointer[key]) {
            visit(type_of[key], longer type_of[key])
        } else if ((type_of[key] in fields) && !is_const[key]) { # else it is lent, and not state
            visit_once(type_of[key])
        }
    }
}

function visit_once(owner) {
    if (!(owner in visited)) {
        visited[owner] = 1
        visit(owner, owner)
    }
}

BEGIN { is_time_type["int64_t"] = is_time_type["sim_nsec"] = is_time_type["cau_msec"] = 1 }

NR == FNR {
    table = FILENAME
    if ($1 == "digest") for (i = 2; i <= NF; i++) is_digest[$i] = 1
    else if ($1 == "state") for (i = 2; i <= NF; i++) root[$i] = FNR
    else if (NF == 1 && $1 !~ /^#/) printf "%s:%d: %s needs a reason\n", table, FNR, $1
    else if (NF > 1 && $1 !~ /^#/) exempt[$1] = FNR
    next
}

{
    split($0, part, ":")
    text = substr($0, length(part[1] part[2]) + 3)
    is_directive = continues || text ~ /^[ \t]*#/
    continues = is_directive && text ~ /\\$/
    while (!is_directive && match(text, /[A-Za-z0-9_]+|->|[^ \t]/)) {
        token[++count] = substr(text, RSTART, RLENGTH)
        place[count] = part[1] ":" part[2]
        in_digest[count] = (part[1] in is_digest)
        text = substr(text, RSTART + RLENGTH)
    }
}

END {
    read_declarations()
    read_accesses()
    for (name in root) {
        if (name in fields) visit_once(name)
        else printf "%s:%d: there is no struct %s\n", table, root[name], name
    }
    for (name in exempt)
        if (!(name in used)) printf "%s:%d: the state has no field %s\n", table, exempt[name], name
}
