/* See ucf.h. */
#include "real-backend/node/apt/ucf.h"

#include "core/util/file.h"
#include "real-backend/node/apt/apt.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#define HASHES     "/var/lib/ucf/hashfile" /* "MD5  PATH", with the sum of the package's version */
#define MD5_LENGTH 32
#define ANSWERS    NODE_STATE "/ucf-answers"
#define COPIES     NODE_STATE "/ucf-edits" /* followed by each file's path */
#define WRAPPERS   NODE_STATE "/ucf-bin"
#define QUERY_MS   60000

/* ucf resets its question before asking, so the default is the answer. */
#define INSTALL_NEW(question)                                                                      \
    "Name: " question "\nTemplate: " question "\nDefault: install_new\nOwners: ucf\n\n"

/* The database must be writable, since ucf changes its question. All other questions stay in the
 * node's own database. */
char *ucf_build_override(void)
{
    CAU_OWNED char *path = node_path(ANSWERS);
    return xasprintf("DEBCONF_DB_OVERRIDE=File{%s accept_name:^ucf/changeprompt backup:false}",
                     path);
}

/* After the wrapper comes the default of apt's DPkg::Path. */
char *ucf_build_path(void)
{
    return node_path(WRAPPERS ":/usr/sbin:/usr/bin:/sbin:/bin");
}

/* Writes the answers and the wrapper for Conffiles=new. Returns 0 or -errno. */
static int write_overrides(void)
{
    static const char answers[] =
        INSTALL_NEW("ucf/changeprompt") INSTALL_NEW("ucf/changeprompt_threeway");
    static const char script[] = "#!/bin/sh\nunset DPKG_FORCE\nexec /usr/bin/ucf \"$@\"\n";
    int rc = node_write(ANSWERS, answers);
    if (rc < 0 || access("/usr/bin/ucf", X_OK) != 0) { /* scripts test whether ucf is in PATH */
        node_unlink(WRAPPERS "/ucf");
        return rc;
    }
    CAU_OWNED char *wrapper = node_path(WRAPPERS "/ucf");
    rc = node_write(WRAPPERS "/ucf", script);
    return rc < 0 || chmod(wrapper, 0700) == 0 ? rc : -errno;
}

static void read_hashes(struct strv *ret)
{
    CAU_OWNED char *text = node_read(HASHES);
    const char *rest = wire_text(text), *line;
    for (size_t size; next_line(&rest, &line, &size);) {
        if (size > MD5_LENGTH + 2 && line[MD5_LENGTH + 2] == '/') {
            strv_add_n(ret, line, size);
        }
    }
}

static const char *path_of(const char *hash)
{
    return hash + MD5_LENGTH + 2;
}

void ucf_list_files(struct strv *ret)
{
    STRV hashes = {0};
    read_hashes(&hashes);
    for (uint32_t i = 0; i < hashes.count; i++) {
        strv_add(ret, path_of(hashes.list[i]));
    }
}

/* Returns the malloc'd output, or NULL if the program fails. It also runs after a cancellation. */
static char *run_program(const char *const *argv)
{
    return node_tool_output((struct node_tool){.argv = argv, .limit_ms = QUERY_MS, .steady = true});
}

/* Returns whether a file exists, and is not known to be the package's version. */
static bool is_edited(const char *path, const char *hash)
{
    if (access(path, F_OK) != 0) {
        return false;
    }
    CAU_OWNED char *sum = run_program((const char *const[]){"md5sum", "--", path, NULL});
    return sum == NULL || strncmp(sum, hash, MD5_LENGTH) != 0;
}

static char *copy_file(const char *from, const char *to)
{
    CAU_OWNED char *directory = xstrndup(to, (size_t)(strrchr(to, '/') - to) + 1);
    CAU_OWNED char *output = cau_make_dirs(directory, 0700) == 0
                                 ? run_program((const char *const[]){"cp", "-pT", from, to, NULL})
                                 : NULL;
    return output != NULL ? NULL : xasprintf("cannot save the edited file %s as %s", from, to);
}

/* ucf reads its configuration as a shell script. */
static bool node_forces_new_files(void)
{
    const char *const argv[] = {"sh", "-c",
                                "[ ! -f /etc/ucf.conf ] || . /etc/ucf.conf >/dev/null; "
                                "printf %s \"$conf_force_conffnew\"",
                                NULL};
    CAU_OWNED char *value = run_program(argv);
    return value == NULL || *value != '\0';
}

static char *save_edits(bool conffiles_new)
{
    STRV hashes = {0};
    char *why = NULL;
    read_hashes(&hashes);
    if (hashes.count == 0 || !(conffiles_new || node_forces_new_files())) {
        return NULL;
    }
    for (uint32_t i = 0; why == NULL && i < hashes.count; i++) {
        const char *hash = hashes.list[i], *path = path_of(hash);
        CAU_OWNED char *file = node_path("%s", path), *copy = node_path(COPIES "%s", path);
        why = is_edited(file, hash) ? copy_file(file, copy) : NULL;
    }
    return why;
}

static char *place_replaced_edits(void)
{
    STRV hashes = {0};
    read_hashes(&hashes);
    for (uint32_t i = 0; i < hashes.count; i++) {
        const char *hash = hashes.list[i], *path = path_of(hash);
        CAU_OWNED char *file = node_path("%s", path), *copy = node_path(COPIES "%s", path);
        CAU_OWNED char *old = xasprintf("%s.ucf-old", file);
        char *why = is_edited(copy, hash) && !is_edited(file, hash) ? copy_file(copy, old) : NULL;
        if (why != NULL) {
            return why;
        }
    }
    CAU_OWNED char *copies = node_path(COPIES);
    cau_remove_tree(copies, false);
    return NULL;
}

char *ucf_prepare(bool conffiles_new)
{
    int rc = conffiles_new ? write_overrides() : 0;
    if (rc < 0) {
        return xasprintf("cannot write the settings for ucf in " NODE_STATE ": %s", strerror(-rc));
    }
    char *why = place_replaced_edits();
    return why != NULL ? why : save_edits(conffiles_new);
}

void ucf_finish(void)
{
    CAU_OWNED char *why = place_replaced_edits();
    if (why != NULL) {
        plugin_say_note("edits", "%s", why);
    }
}
