/* The facts of protocol/facts.h, from rpm's database and the repositories' indexes. */
#include "real-backend/node/packages/facts.h"

#include "real-backend/node/rpm/rpm.h"

/* The newer versions of installed packages, and what the package manager would do about them. */
struct updates {
    struct rpm_list newer;
    struct rpm_plan plan;
    bool are_known; /* without an index, the tools just find none */
};

static void clear_updates(struct updates *updates)
{
    rpm_list_done(&updates->newer);
    rpm_plan_done(&updates->plan);
}

/* Adds the row for a line of the query below, unless a newer version is installed beside it. */
static void add_row(struct strv *rows, const struct rpm_task *task, const struct updates *updates,
                    char *line)
{
    RPM_LIST one = {0};
    const char *id = strsep(&line, " "), *seconds = wire_text(strsep(&line, " "));
    CAU_OWNED char *source = xstrdup(wire_text(strsep(&line, " ")));
    if (!rpm_add_id(&one, id)) {
        return;
    }
    const struct rpm_package *package = one.list, *waiting = rpm_newest(&updates->newer, package);
    const struct rpm_package *newest = rpm_newest(&task->state.installed, package);
    if (newest == NULL || rpm_compare(package->version, newest->version) < 0) {
        return;
    }
    char *end = strrchr(source, '-'), *version = NULL; /* NAME-VERSION-RELEASE.src.rpm */
    if (end != NULL && (version = memrchr(source, '-', (size_t)(end - source))) != NULL) {
        *version++ = '\0';
        end[strlen(end) - (ends_with(end, ".src.rpm")     ? 8
                           : ends_with(end, ".nosrc.rpm") ? 10
                                                          : 0)] = '\0';
    }
    const char *module = strsep(&line, ":"), *stream = strsep(&line, ":");
    CAU_OWNED char *label = stream != NULL ? xasprintf("%s:%s", module, stream) : NULL;
    /* rpm_is_kernel also accepts other vendors' modules. */
    bool is_kernel =
        starts_with(package->name, "kernel") && rpm_is_kernel(&task->state, package->name);
    bool is_held = waiting != NULL && rpm_newest(&updates->plan.changes, package) == NULL;
    CAU_OWNED char *flags =
        xasprintf("%s%s%s%s", updates->are_known ? "" : FACT_NO_INDEX, is_held ? FACT_HELD : "",
                  rpm_has(&task->state.unfinished, package->id) ? FACT_UNFINISHED : "",
                  is_kernel ? FACT_KERNEL : "");
    char time[32];
    facts_add_package(rows,
                      (const char *[FACT_PACKAGE_FIELDS]){
                          package->key, package->version, version != NULL ? source : package->name,
                          version != NULL ? version : rpm_without_epoch(package->version), label,
                          flags, waiting != NULL ? waiting->version : NULL,
                          cau_word_time((uint32_t)strtoul(seconds, NULL, 10) * 1000LL, time)});
}

static bool add_rows(struct strv *rows, struct rpm_task *task, const struct updates *updates)
{
    STRV argv = {0}, lines = {0};
    strv_split(&argv, "rpm -qa --qf", " ");
    /* SUSE has no modules, and its rpm may not know their tag. */
    strv_addf(&argv, "%s%s\\n",
              "%{NAME}.%{ARCH}=%{EPOCHNUM}:%{VERSION}-%{RELEASE} %{INSTALLTIME} %{SOURCERPM}",
              task->manager == &dnf_manager ? " %{MODULARITYLABEL}" : "");
    rpm_call(task, &argv);
    strv_split(&lines, task->output.data, "\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        add_row(rows, task, updates, lines.list[i]);
    }
    return task->status == 0 || rpm_fail(task, "rpm -qa", task->errors);
}

void rpm_report_facts(struct rpm_task *task)
{
    const struct wire_packages *asked = &task->request->packages;
    RPM_LIST fixes = {0};
    CAU_AT_END(clear_updates) struct updates updates = {0};
    STRV rows = {0}, held = {0};
    if (!asked->refresh) {
        rpm_recall_sources(task);
    }
    if ((asked->refresh && !rpm_refresh(task)) || !rpm_check(task, rpm_state_read(&task->state))) {
        plugin_say_failed(task->error, "%s", task->why);
        return;
    }
    const struct rpm_manager *manager = task->manager;
    updates.are_known =
        facts_has_index(manager->indexes) &&
        (asked->advisory == NULL || manager->advisories(task, asked->advisory, &fixes)) &&
        (!asked->list_waiting || (manager->plan(task, NULL, &updates.plan) &&
                                  manager->newer(task, &updates.plan, &updates.newer, &held)));
    if (!updates.are_known && (asked->advisory != NULL || asked->list_waiting)) {
        plugin_say_note(FACTS_CAVEAT,
                        "no index of its repositories can be read; run `caucus scan`");
        cau_replace(&task->why, NULL);
    }
    for (uint32_t i = 0; i < fixes.count; i++) {
        const struct rpm_package *fix = &fixes.list[i];
        if (rpm_newest(&task->state.installed, fix) != NULL) {
            facts_report_evidence((const char *[FACT_EVIDENCE_FIELDS]){
                FACT_REPOSITORY, fix->name, fix->version, NULL, fix->advisory});
        }
    }
    if (!add_rows(&rows, task, &updates)) {
        plugin_say_failed(task->error, "%s", task->why);
        return;
    }
    CAU_OWNED char *reason = task->options.need_restart ? task->manager->restart(task) : NULL;
    facts_report(&rows, task->manager->indexes, reason);
}
