/* The check of space for dnf and zypper. It is an estimate for the scan. rpm counts each file when
 * the packages are staged, but knows nothing of snapshots or of an initrd's real size. */
#include "real-backend/node/packages/room.h"
#include "real-backend/node/rpm/rpm.h"

#include <stdlib.h>

#define QUERY_MS 60000

static void add_query(struct strv *argv, const struct rpm_package *package)
{
    strv_addf(argv, "%s-%s.%s", package->name, package->version, package->arch);
}

/* Returns the installed size of the versions that the plan replaces or removes. */
static uint64_t sum_outgoing(const struct rpm_state *state, const struct rpm_plan *plan)
{
    STRV argv = {0};
    strv_split(&argv, "rpm -q --qf %{LONGSIZE}\\n", " ");
    uint32_t bare = argv.count;
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *old = rpm_newest(&state->installed, &plan->changes.list[i]);
        if (old != NULL && !rpm_is_kernel(state, old->name)) { /* a kernel stays installed */
            add_query(&argv, old);
        }
    }
    for (uint32_t i = 0; i < plan->removed.count; i++) {
        add_query(&argv, &plan->removed.list[i]);
    }
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = QUERY_MS};
    if (argv.count == bare || node_tool_run(&tool) < 0) {
        return 0;
    }
    uint64_t bytes = 0;
    for (char *rest = tool.output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        bytes += strtoull(line, NULL, 10);
    }
    return bytes;
}

/* Returns the bytes in /boot of the kernels that the plan removes. Red Hat's kernels fill /boot in
 * their %posttrans script, when the oldest one is gone already. */
static uint64_t sum_removed_kernels(const struct rpm_state *state, const struct rpm_plan *plan)
{
    STRV releases = {0}, versions = {0};
    for (uint32_t i = 0; i < plan->removed.count; i++) {
        const struct rpm_package *old = &plan->removed.list[i];
        CAU_OWNED char *release = xasprintf("%s.%s", rpm_without_epoch(old->version), old->arch);
        if (rpm_is_kernel(state, old->name)) {
            strv_add_once(&releases, release);
            strv_add_once(&versions, rpm_without_epoch(old->version));
        }
    }
    /* Red Hat's file names have the architecture. Those of other kernels may lack it. */
    uint64_t bytes = room_boot_bytes(&releases);
    return bytes > 0 ? bytes : room_boot_bytes(&versions);
}

char *rpm_room_lacks(const struct rpm_state *state, const struct rpm_plan *plan,
                     const struct plugin_request *scan)
{
    struct room room = {.scan = scan};
    bool kernel = false;
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        kernel = kernel || rpm_is_kernel(state, plan->changes.list[i].name);
    }
    uint64_t growth = plan->growth;
    if (room_has_snapshots("/usr")) {
        uint64_t outgoing = sum_outgoing(state, plan);
        growth += outgoing > plan->shrinkage ? outgoing - plan->shrinkage : 0;
    }
    room_begin(&room);
    room_need(&room, "/var/cache", plan->download, ROOM_SPARE);
    room_need(&room, "/usr", growth, ROOM_SPARE);
    room_need(&room, "/var/lib/rpm", 0, ROOM_SPARE);
    room_need_boot(&room, kernel, kernel, sum_removed_kernels(state, plan));
    return room_end(&room);
}
