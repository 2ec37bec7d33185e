/* Advisories that ask for a restart: see advisories.h. */
#include "real-backend/node/dnf/advisories.h"

#include "real-backend/node/base/xml.h"

#include <glob.h>

/* The file may have hundreds of megabytes, so it is parsed one <update> at a time. */
struct reader {
    const struct rpm_list *installed;
    struct rpm_list *fixes;
    struct cau_text update; /* the text since the last </update> */
};

/* The element may stand in the advisory or in one of its packages; libsolv makes no difference.
 * Vendors write "True", "true" or "1". */
static bool suggests_reboot(const char *at)
{
    while (node_xml_next(&at, "<reboot_suggested>")) {
        at += strspn(at, " \t");
        if (*at == 'T' || *at == 't' || *at == '1') {
            return true;
        }
    }
    return false;
}

static void add_packages(const struct reader *reader, const char *at)
{
    while (node_xml_next(&at, "<package ")) {
        CAU_OWNED char *name = node_xml_attribute(at, "name"),
                       *arch = node_xml_attribute(at, "arch");
        CAU_OWNED char *epoch = node_xml_attribute(at, "epoch");
        CAU_OWNED char *upstream = node_xml_attribute(at, "version");
        CAU_OWNED char *release = node_xml_attribute(at, "release");
        CAU_OWNED char *version =
            xasprintf("%s:%s-%s", *epoch == '\0' ? "0" : epoch, upstream, release);
        const struct rpm_package *here =
            rpm_newest(reader->installed, &(struct rpm_package){.name = name, .arch = arch});
        if (here != NULL && rpm_compare(here->version, version) < 0) {
            rpm_add(reader->fixes, name, arch, version);
        }
    }
}

static void on_line(void *ctx, const char *line, size_t size)
{
    static const char closing[] = "</update>";
    struct reader *reader = ctx;
    const char *end = line + size;
    for (const char *found;
         (found = memmem(line, (size_t)(end - line), closing, strlen(closing))) != NULL;
         line = found + strlen(closing)) {
        cau_text_add(&reader->update, line, (size_t)(found - line));
        if (suggests_reboot(reader->update.data)) {
            add_packages(reader, reader->update.data);
        }
        cau_text_clear(&reader->update);
    }
    cau_text_add(&reader->update, line, (size_t)(end - line));
    cau_text_say(&reader->update, " ");
}

/* NULL for the zchunk form, which dnf is told not to fetch. */
static const char *unpacker(const char *path)
{
    static const char *const commands[][2] = {{".xml", "cat"},
                                              {".gz", "gzip -dc"},
                                              {".xz", "xz -dc"},
                                              {".bz2", "bzip2 -dc"},
                                              {".zst", "zstd -dc"}};
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (strcmp(strrchr(path, '.'), commands[i][0]) == 0) {
            return commands[i][1];
        }
    }
    return NULL;
}

void dnf_read_updateinfo(const char *path, const struct rpm_list *installed, struct rpm_list *ret)
{
    const char *command = unpacker(path);
    if (command == NULL) {
        return;
    }
    struct reader reader = {.installed = installed, .fixes = ret};
    STRV argv = {0};
    strv_split(&argv, command, " ");
    strv_add(&argv, path);
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .line = on_line, .ctx = &reader};
    cau_text_init(&reader.update);
    if (node_tool_run(&tool) != 0 || tool.status != 0) {
        plugin_say_note(
            "source",
            "cannot determine which advisories ask for a restart: %s is missing, or cannot read %s",
            argv.list[0], path);
    }
    cau_text_done(&reader.update);
}

bool dnf_restart_fixes(struct rpm_task *task, struct rpm_list *ret)
{
    CAU_AT_END(globfree) glob_t files = {0};
    glob(DNF_CACHE "/*/repodata/*updateinfo*.xml*", 0, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        dnf_read_updateinfo(files.gl_pathv[i], &task->state.installed, ret);
    }
    return true;
}
