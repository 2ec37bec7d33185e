/* The verb Uses: finds the packages that a failed service depends on, or whose installation failed.
 *
 * The service is not running, so this reads files and starts none of them: the agent or unit, the
 * programs and files that it and its parameters name, their interpreters, and their libraries. ldd
 * would not do, because the loader stops at the first broken library. The result is an estimate. It
 * misses paths that a script computes, and modules that a program loads while it runs. */
#include "core/util/file.h"
#include "real-backend/node/apt/apt.h"
#include "real-backend/node/base/distribution.h"
#include "real-backend/node/rpm/rpm.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <link.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILES_MAX   2000u
#define SCRIPT_MAX  ((size_t)1 << 20)
#define ENTRIES_MAX 512u /* of a dynamic section */
#define DEPTH_MAX   2u /* scripts that are read: an agent, its helper, and the helper's launcher */

#define PROGRAM_DIRS "{/usr/local/sbin,/usr/local/bin,/usr/sbin,/usr/bin,/sbin,/bin,/usr/libexec}"
#define UNIT_DIRS    "{/etc,/run,/usr/local/lib,/usr/lib,/lib}/systemd/system"
#define OCF_ROOT     "/usr/lib/ocf"

/* Programs that start a server without naming its path. It lies beside them, or in PROGRAM_DIRS. */
static const struct wire_pair launchers[] = {
    {"pg_ctl", "postgres"}, {"mysqld_safe", "mysqld"}, {"mariadbd-safe", "mariadbd"}};

/* In a script, the word after one of these names a program. */
static const char *const command_prefixes[] = {
    "!",    "if",  "elif",  "then",  "else",    "while", "until",        "do",
    "exec", "env", "nohup", "which", "command", "{",     "check_binary", "have_binary"};

struct search {
    struct strv files; /* found so far, in the order in which they are read */
    uint32_t depths[FILES_MAX];
    uint32_t depth; /* of the files that are being added */
    struct strv lib_dirs, libraries;
};

/* Adds a regular file, or a link whose target is missing. */
static void add_file(struct search *search, const char *path)
{
    struct stat about;
    bool exists = stat(path, &about) == 0 ? S_ISREG(about.st_mode) : lstat(path, &about) == 0;
    if (exists && search->files.count < FILES_MAX && !strv_contains(&search->files, path)) {
        search->depths[search->files.count] = search->depth;
        strv_add(&search->files, path);
    }
}

static void list_matches(struct strv *ret, const char *pattern)
{
    glob_t found = {0};
    glob(pattern, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        strv_add(ret, found.gl_pathv[i]);
    }
    globfree(&found);
}

static void add_program(struct search *search, const char *name)
{
    STRV paths = {0};
    CAU_OWNED char *pattern = xasprintf(PROGRAM_DIRS "/%s", name);
    if (node_is_name(name, NAME_MAX)) {
        list_matches(&paths, pattern);
    }
    if (paths.count > 0) {
        add_file(search, paths.list[0]);
    }
}

/* ---- scripts ---- */

static bool precedes_command(const char *word)
{
    for (size_t i = 0; i < ARRAY_SIZE(command_prefixes); i++) {
        if (streq(word, command_prefixes[i])) {
            return true;
        }
    }
    return false;
}

/* Adds what one word names. The functions that all OCF agents share are left out. */
static void scan_word(struct search *search, const char *word, bool is_command)
{
    if (*word == '/') {
        add_file(search, word);
    } else if (strstr(word, "OCF_FUNCTIONS_DIR") != NULL && ends_with(word, ".sh")) {
        CAU_OWNED char *path = node_path(OCF_ROOT "/lib/heartbeat/%s", basename(word));
        add_file(search, path);
    } else if (is_command) {
        add_program(search, word);
    }
}

/* Adds the absolute paths in a line. In a shell's line, it also adds the programs that a command or
 * the value of an assignment names. */
static void scan_line(struct search *search, const char *line, bool is_shell)
{
    STRV commands = {0};
    strv_split(&commands, line, ";|&()`");
    for (uint32_t i = 0; i < commands.count; i++) {
        STRV words = {0};
        strv_split(&words, commands.list[i], " \t\"',<>");
        bool is_command = true;
        for (uint32_t k = 0; k < words.count; k++) {
            char *word = words.list[k], *value = strpbrk(word, "=:");
            bool assigns = strchr(word, '=') != NULL;
            if (value != NULL) { /* NAME=VALUE, ${NAME:=VALUE} or ${NAME:-VALUE} */
                value += strspn(value, "=:-");
                value[ends_with(value, "}") ? strlen(value) - 1 : strlen(value)] = '\0';
            }
            scan_word(search, value != NULL ? value : word, is_shell && (is_command || assigns));
            is_command = precedes_command(word) || (is_command && (assigns || *word == '-'));
        }
    }
}

/* Skips comments, and the description that an OCF agent prints. */
static void scan_script(struct search *search, char *text, bool is_shell)
{
    bool in_description = false;
    for (char *line; (line = strsep(&text, "\n")) != NULL;) {
        line += strspn(line, " \t");
        in_description |= starts_with(line, "<resource-agent");
        if (*line != '#' && !in_description) {
            scan_line(search, line, is_shell);
        }
        in_description &= strstr(line, "</resource-agent>") == NULL;
    }
}

static void read_script(struct search *search, const char *path)
{
    CAU_OWNED char *text = cau_read_path(path, SCRIPT_MAX, NULL);
    bool is_shell = ends_with(path, ".sh"), is_script = starts_with(wire_text(text), "#!");
    if (is_script) {
        STRV words = {0};
        strv_split_n(&words, text + 2, strcspn(text + 2, "\n"), " \t");
        for (uint32_t i = 0; i < words.count; i++) {
            scan_word(search, words.list[i], true);
            is_shell |= ends_with(words.list[i], "sh");
        }
    }
    if ((is_script || is_shell) && search->depth <= DEPTH_MAX) {
        scan_script(search, text, is_shell);
    }
}

/* ---- programs and libraries ---- */

static bool read_at(int fd, void *ret, size_t size, uint64_t offset)
{
    return offset <= INT64_MAX && pread(fd, ret, size, (off_t)offset) == (ssize_t)size;
}

static bool read_elf_header(int fd, ElfW(Ehdr) * ret)
{
    return read_at(fd, ret, sizeof *ret, 0) && memcmp(ret->e_ident, ELFMAG, SELFMAG) == 0;
}

/* Is it an ELF file of another word size? A damaged file is not. */
static bool is_foreign(const char *path)
{
    ElfW(Ehdr) header;
    NODE_FD fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    return read_elf_header(fd, &header) &&
           header.e_ident[EI_CLASS] == (sizeof(void *) == 8 ? ELFCLASS32 : ELFCLASS64);
}

/* Finds the segment of a type. One of PT_LOAD must contain the address. */
static bool find_segment(int fd, const ElfW(Ehdr) * header, uint32_t type, uint64_t address,
                         ElfW(Phdr) * ret)
{
    for (size_t i = 0; i < header->e_phnum; i++) {
        if (read_at(fd, ret, sizeof *ret, header->e_phoff + i * sizeof *ret) &&
            ret->p_type == type && (type != PT_LOAD || address - ret->p_vaddr < ret->p_filesz)) {
            return true;
        }
    }
    return false;
}

/* Lists the strings that the dynamic section has under a tag, split at colons. */
static void list_dynamic(struct strv *ret, int fd, const ElfW(Ehdr) * header, int64_t tag)
{
    ElfW(Phdr) segment;
    ElfW(Dyn) entries[ENTRIES_MAX + 1] = {0};
    if (!find_segment(fd, header, PT_DYNAMIC, 0, &segment) ||
        pread(fd, entries, ENTRIES_MAX * sizeof *entries, (off_t)segment.p_offset) < 0) {
        return;
    }
    const ElfW(Dyn) *table = entries;
    while (table->d_tag != DT_NULL && table->d_tag != DT_STRTAB) {
        table++;
    }
    if (table->d_tag == DT_NULL ||
        !find_segment(fd, header, PT_LOAD, table->d_un.d_ptr, &segment)) {
        return;
    }
    uint64_t strings = table->d_un.d_ptr - segment.p_vaddr + segment.p_offset;
    for (const ElfW(Dyn) *entry = entries; entry->d_tag != DT_NULL; entry++) {
        char text[PATH_MAX] = "";
        if (entry->d_tag == tag &&
            pread(fd, text, sizeof text - 1, (off_t)(strings + entry->d_un.d_val)) > 0) {
            strv_split(ret, text, ":");
        }
    }
}

/* ldconfig drops a broken library from its cache, so this lists the directories instead. */
static void list_library_dirs(struct strv *ret)
{
    STRV files = {0};
    list_matches(&files, "/etc/ld.so.conf{,.d/*.conf}");
    for (uint32_t i = 0; i < files.count; i++) {
        CAU_OWNED char *text = cau_read_path(files.list[i], SCRIPT_MAX, NULL);
        for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
            line += strspn(line, " \t");
            if (*line == '/') {
                strv_add_n(ret, line, strcspn(line, " \t#"));
            }
        }
    }
    strv_split(ret, "/lib64 /usr/lib64 /lib /usr/lib", " ");
}

/* Adds each file of that name on the search path. If there is none, an update may have changed the
 * number after ".so", so it adds the files with any number. */
static void add_library(struct search *search, const char *name)
{
    STRV paths = {0};
    const char *suffix = strstr(name, ".so");
    int stem = suffix != NULL ? (int)(suffix - name) : (int)strlen(name);
    for (int pass = 0; pass < 2 && paths.count == 0; pass++) {
        for (uint32_t i = 0; i < search->lib_dirs.count; i++) {
            const char *dir = *name == '/' ? "" : search->lib_dirs.list[i];
            CAU_OWNED char *pattern = pass == 0 ? xasprintf("%s/%s", dir, name)
                                                : xasprintf("%s/%.*s.so*", dir, stem, name);
            list_matches(&paths, pattern);
        }
    }
    for (uint32_t i = 0; i < paths.count; i++) {
        if (!is_foreign(paths.list[i])) {
            add_file(search, paths.list[i]);
        }
    }
}

static void read_elf(struct search *search, int fd, const ElfW(Ehdr) * header, const char *dir)
{
    STRV dirs = {0}, needed = {0};
    list_dynamic(&dirs, fd, header, DT_RPATH);
    list_dynamic(&dirs, fd, header, DT_RUNPATH);
    for (uint32_t i = 0; i < dirs.count; i++) {
        const char *rest = skip_prefix(dirs.list[i], "$ORIGIN");
        rest = rest != NULL ? rest : skip_prefix(dirs.list[i], "${ORIGIN}");
        CAU_OWNED char *path = rest != NULL ? xasprintf("%s%s", dir, rest) : xstrdup(dirs.list[i]);
        CAU_OWNED char *resolved = *path == '/' ? realpath(path, NULL) : NULL;
        if (resolved != NULL && !strv_contains(&search->lib_dirs, resolved)) {
            strv_add(&search->lib_dirs, resolved);
            strv_clear(&search->libraries);
        }
    }
    list_dynamic(&needed, fd, header, DT_NEEDED);
    for (uint32_t i = 0; i < needed.count; i++) {
        if (!strv_contains(&search->libraries, needed.list[i])) {
            strv_add(&search->libraries, needed.list[i]);
            add_library(search, needed.list[i]);
        }
    }
}

/* Adds what a file refers to. A link refers only to its target, which is read in its turn. */
static void read_file(struct search *search, const char *path)
{
    CAU_OWNED char *target = realpath(path, NULL);
    if (!streq(target, path)) {
        add_file(search, wire_text(target));
        return;
    }
    search->depth++;
    const char *name = basename(path);
    CAU_OWNED char *dir = xstrndup(path, (size_t)(name - path) - 1);
    for (size_t i = 0; i < ARRAY_SIZE(launchers); i++) {
        if (streq(name, launchers[i].name)) {
            CAU_OWNED char *sibling = xasprintf("%s/%s", dir, launchers[i].value);
            add_file(search, sibling);
            add_program(search, launchers[i].value);
        }
    }
    /* Scripts also name logs, and files below /proc that it is not harmless to read. */
    if (access(path, X_OK) != 0 && strstr(name, ".so") == NULL && !ends_with(name, ".sh")) {
        return;
    }
    ElfW(Ehdr) header;
    NODE_FD fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (!read_elf_header(fd, &header)) {
        read_script(search, path);
    } else if (!is_foreign(path)) {
        read_elf(search, fd, &header, dir);
    }
}

/* ---- agents ---- */

/* Adds a unit, its template and their drop-ins, and what their Exec lines name. */
static void add_unit(struct search *search, const char *name)
{
    STRV files = {0};
    const char *dot = strrchr(name, '.');
    bool has_type = dot != NULL && strstr(".service.socket.mount.timer.path", dot) != NULL;
    int size = has_type ? (int)(dot - name) : (int)strlen(name);
    int template_size = strchr(name, '@') != NULL ? (int)strcspn(name, "@") + 1 : size;
    CAU_OWNED char *pattern = node_path(UNIT_DIRS "/{%.*s,%.*s}{%s,.service}{,.d/*.conf}", size,
                                        name, template_size, name, has_type ? dot : ".service");
    list_matches(&files, pattern);
    for (uint32_t i = 0; i < files.count; i++) {
        add_file(search, files.list[i]);
        CAU_OWNED char *text = cau_read_path(files.list[i], SCRIPT_MAX, NULL);
        for (char *at = text; at != NULL && (at = strstr(at, "\\\n")) != NULL;) {
            at[0] = at[1] = ' ';
        }
        for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
            line += strspn(line, " \t");
            if (starts_with(line, "Exec")) {
                line += strcspn(line, "=");
                scan_line(search, line + strspn(line, "= \t@-:+!"), true);
            }
        }
    }
}

static void add_agent(struct search *search, const struct wire_agent *agent)
{
    CAU_OWNED char *copy = xstrdup(agent->agent), *path = NULL;
    char *rest = copy;
    const char *standard = strsep(&rest, ":");
    const char *provider = streq(standard, "ocf") ? strsep(&rest, ":") : NULL;
    const char *type = wire_text(rest);
    if (provider != NULL) {
        path = node_path(OCF_ROOT "/resource.d/%s/%s", provider, type);
    } else if (streq(standard, "stonith")) {
        path = node_path("/usr/sbin/%s", type);
    } else { /* systemd also makes units from init scripts */
        path = node_path("%s%s", *type == '/' ? "" : "/etc/init.d/", type);
    }
    add_file(search, path);
    if (streq(standard, "systemd") || streq(standard, "service")) {
        add_unit(search, type);
    }
    for (uint32_t i = 0; i < agent->parameter_count; i++) {
        scan_line(search, wire_text(agent->parameters[i].value), true);
    }
}

/* ---- failed packages ---- */

/* dpkg leaves the packages that need such a one unpacked, which is not their fault. */
static void list_failed_debs(struct strv *ret)
{
    CAU_AT_END(apt_state_done) struct apt_state state = {0};
    free(apt_state_read(&state));
    for (uint32_t i = 0; i < state.count; i++) {
        if (starts_with(state.list[i].status, "half-")) {
            strv_add(ret, state.list[i].name);
        }
    }
}

static void list_failed_rpms(struct strv *ret)
{
    CAU_AT_END(rpm_state_done) struct rpm_state state = {0};
    free(rpm_state_read(&state));
    for (uint32_t i = 0; i < state.unfinished.count; i++) {
        strv_add_once(ret, state.unfinished.list[i].key);
    }
}

void node_uses(struct node_job *job)
{
    alarm(job->request->limit_s); /* a parameter may name a file system that hangs */
    struct search search = {0};
    list_library_dirs(&search.lib_dirs);
    for (uint32_t i = 0; i < job->request->agent_count; i++) {
        add_agent(&search, &job->request->agents[i]);
    }
    for (uint32_t i = 0; i < search.files.count; i++) {
        search.depth = search.depths[i];
        read_file(&search, search.files.list[i]);
    }
    STRV packages = {0};
    bool is_apt = streq(node_package_manager(), "apt");
    if (job->request->agent_count == 0) {
        (is_apt ? list_failed_debs : list_failed_rpms)(&packages);
    } else if (search.files.count > 0 && is_apt) {
        apt_list_owners(&packages, &search.files);
    } else if (search.files.count > 0) {
        rpm_list_owners(&packages, &search.files);
    }
    strv_sort(&packages);
    CAU_OWNED char *names = strv_join(&packages, " ");
    node_say_note(job, "packages", names);
    node_say_ok(job);
    strv_clear(&search.files);
    strv_clear(&search.lib_dirs);
    strv_clear(&search.libraries);
}
