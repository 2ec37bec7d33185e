/* See process.h. */
#include "real-backend/node/replication/process.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/replication/probe.h"

#include <ctype.h>

#define LIST_MAX ((size_t)1 << 22)

/* Adds the strings of a file in /proc that has a NUL after each. */
static void read_list(struct strv *list, const char *pid, const char *file)
{
    size_t size = 0;
    CAU_OWNED char *path = node_path("/proc/%s/%s", pid, file);
    CAU_OWNED char *data = cau_read_path(path, LIST_MAX, &size);
    for (size_t at = 0; data != NULL && at < size; at += strlen(data + at) + 1) {
        strv_add(list, data + at);
    }
}

char *db_process_find(struct db_process *ret, const char *name, const char *argument)
{
    CAU_OWNED char *directory = node_path("/proc"), *wanted = xasprintf("%s\n", name);
    STRV pids = {0};
    node_list_dir(directory, &pids);
    for (uint32_t i = 0; i < pids.count; i++) {
        const char *pid = pids.list[i];
        CAU_OWNED char *comm =
            isdigit((unsigned char)*pid) ? node_read("/proc/%s/comm", pid) : NULL;
        STRV arguments = {0};
        if (streq(comm, wanted)) {
            read_list(&arguments, pid, "cmdline"); /* a zombie has none */
        }
        if (arguments.count == 0 || (argument != NULL && !strv_contains(&arguments, argument))) {
            continue;
        }
        if (ret->pid != NULL) {
            return xstrdup(PROBE_UNABLE "several such servers run on one node");
        }
        ret->pid = xstrdup(pid);
        strv_add_all(&ret->arguments, &arguments);
        read_list(&ret->environment, pid, "environ");
    }
    return ret->pid != NULL ? NULL : xstrdup(PROBE_UNABLE "its server was not found");
}

bool db_process_exists(const char *name)
{
    CAU_OWNED char *directory = node_path("/proc"), *wanted = xasprintf("Name:\t%s\n", name);
    STRV pids = {0};
    node_list_dir(directory, &pids);
    for (uint32_t i = 0; i < pids.count; i++) {
        const char *pid = pids.list[i];
        CAU_OWNED char *status =
            isdigit((unsigned char)*pid) ? node_read("/proc/%s/status", pid) : NULL;
        CAU_OWNED char *only_id = xasprintf("\nNSpid:\t%s\n", pid);
        if (status != NULL && starts_with(status, wanted) && strstr(status, only_id) != NULL) {
            return true;
        }
    }
    return false;
}

const char *db_process_variable(const struct db_process *process, const char *name)
{
    for (uint32_t i = 0; i < process->environment.count; i++) {
        const char *rest = skip_prefix(process->environment.list[i], name);
        if (rest != NULL && *rest == '=' && rest[1] != '\0') {
            return rest + 1;
        }
    }
    return NULL;
}

void db_process_clear(struct db_process *process)
{
    free(process->pid);
    strv_clear(&process->arguments);
    strv_clear(&process->environment);
    *process = (struct db_process){0};
}
