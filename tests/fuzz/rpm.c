/* The output of dnf, zypper and rpm, and updateinfo.xml. The parsers sit inside the functions that
 * call these tools, so the linker replaces node_tool_run(): each tool "prints" the input. */
#include "core/util/alloc.h"
#include "real-backend/node/dnf/advisories.h"
#include "tests/fuzz/fuzz.h"

int fuzz_tool_run(struct node_tool *tool);

static const char *tool_output;
static int tool_status;

int fuzz_tool_run(struct node_tool *tool)
{
    const char *line;
    size_t size;
    for (const char *rest = tool_output; next_line(&rest, &line, &size);) {
        CAU_OWNED char *copy = xstrndup(line, size);
        tool->line(tool->ctx, copy, size);
    }
    tool->errors = strdup(tool_output);
    tool->status = tool_status;
    return 0;
}

static void read_plan(struct rpm_task *task)
{
    RPM_PLAN plan = {0};
    RPM_LIST found = {0};
    STRV names = {0};
    const struct rpm_batch batch = {0};
    task->manager->plan(task, &batch, &plan);
    for (uint32_t i = 0; task->manager == &dnf_manager && i < plan.changes.count; i++) {
        assert(plan.changes.list[i].size <= INT64_MAX);
    }
    rpm_plan_losses(&names, &plan);
    task->manager->newer(task, &plan, &found, &names);
    task->manager->versions(task, &names, &found);
    task->manager->unfiltered_versions(task, &names, &found);
}

static void read_advisories(struct rpm_task *task)
{
    RPM_LIST fixes = {0};
    task->manager->fixes(task, &fixes);
    task->manager->advisories(task, NULL, &fixes);
    if (task->manager == &dnf_manager) {
        dnf_read_updateinfo("updateinfo.xml", &task->state.installed, &fixes);
    } else {
        task->manager->restart_fixes(task, &fixes);
    }
    for (uint32_t i = 0; i < fixes.count; i++) {
        rpm_brings_fix(&fixes.list[i], &task->state.installed, &fixes);
    }
}

static void read_as(const struct rpm_manager *manager, int status)
{
    const struct plugin_request request = {0};
    CAU_AT_END(rpm_task_clear) struct rpm_task task = {.manager = manager, .request = &request};
    cau_text_init(&task.output);
    rpm_add_lines(&task.state.installed, "app.noarch=1.0-1\nkernel.x86_64=5.14.0-70.el9\n");
    tool_status = status;
    manager->refresh(&task);
    cau_replace(&task.why, NULL); /* only the first failure of a task is parsed */
    cau_replace(&task.log, NULL);
    read_plan(&task);
    if (status == 0) { /* after a failure these parse nothing new, and `restart` scans /proc */
        read_advisories(&task);
        free(manager->restart(&task));
    }
}

/* The order of versions is consistent. */
static void compare_versions(const char *text)
{
    RPM_LIST packages = {0};
    rpm_add_lines(&packages, text);
    for (uint32_t i = 1; i < packages.count; i++) {
        const char *a = packages.list[i - 1].version, *b = packages.list[i].version;
        assert(rpm_compare(a, a) == 0);
        assert((rpm_compare(a, b) < 0) == (rpm_compare(b, a) > 0));
    }
}

void fuzz_one(const char *text, size_t size)
{
    (void)size;
    tool_output = text;
    for (int status = 0; status <= 1; status++) {
        read_as(&dnf_manager, status);
        read_as(&zypper_manager, status);
    }
    compare_versions(text);
}
