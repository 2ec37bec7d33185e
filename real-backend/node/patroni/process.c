/* See process.h. */
#include "real-backend/node/patroni/process.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <ctype.h>

void patroni_read_strings(struct strv *ret, const char *file)
{
    size_t size = 0;
    CAU_OWNED char *path = node_path("%s", file);
    CAU_OWNED char *data = cau_read_path(path, NODE_OUTPUT_MAX, &size);
    for (size_t at = 0; data != NULL && at < size; at += strlen(data + at) + 1) {
        strv_add(ret, data + at);
    }
}

bool patroni_is_python(const char *program)
{
    return strstr(basename(program), "python") != NULL;
}

int patroni_find_program(const struct strv *command)
{
    uint32_t i = command->count > 0 && patroni_is_python(command->list[0]);
    while (i > 0 && i < command->count && *command->list[i] == '-') {
        i++;
    }
    const char *name = i < command->count ? basename(command->list[i]) : "";
    bool is_patroni = streq(name, "patroni") || streq(name, "patroni.py");
    /* With an option, Patroni only prints something. */
    return is_patroni && command->count <= i + 2 && *command->list[command->count - 1] != '-'
               ? (int)i
               : -1;
}

void patroni_list_processes(struct strv *ret)
{
    CAU_OWNED char *proc = node_path("/proc");
    STRV pids = {0};
    node_list_dir(proc, &pids);
    for (uint32_t i = 0; i < pids.count; i++) {
        CAU_OWNED char *file = xasprintf("/proc/%s/cmdline", pids.list[i]);
        STRV command = {0};
        if (isdigit((unsigned char)*pids.list[i])) {
            patroni_read_strings(&command, file);
        }
        if (patroni_find_program(&command) >= 0) {
            CAU_OWNED char *status = node_read("/proc/%s/status", pids.list[i]);
            CAU_OWNED char *only_id = xasprintf("\nNSpid:\t%s\n", pids.list[i]);
            if (strstr(wire_text(status), only_id) != NULL) {
                strv_add(ret, pids.list[i]);
            }
        }
    }
}
