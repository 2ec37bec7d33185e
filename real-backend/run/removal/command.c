/* See removal.h. */
#include "core/driver/exit.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/protocol/removal.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/removal/removal.h"
#include "real-backend/run/role/role.h"

/* ---- the list ---- */

/* Returns the indented lines of one section, malloc'd. */
static char *format_section(const struct strv *deleted, const struct strv *kept, const char *error)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < deleted->count; i++) {
        cau_text_printf(&text, "  delete  %s\n", deleted->list[i]);
    }
    for (uint32_t i = 0; i < kept->count; i++) {
        cau_text_printf(&text, "  keep    %s\n", kept->list[i]);
    }
    if (error != NULL) {
        cau_text_printf(&text, "  skip    its files: %s\n", error);
    }
    return xstrdup(text.size > 0 ? text.data : "  nothing\n");
}

/* Nodes with the same lines share a section. */
static void print_survey(const struct removal *removal)
{
    if (real_kinds[removal->cluster.kind].is_cluster) {
        CAU_OWNED char *lines = format_section(&removal->deleted, &removal->kept, NULL);
        printf("Cluster %s:\n%s", capture_name(&removal->answer), lines);
    }
    STRV sections = {0};
    STRV printed = {0};
    for (uint32_t i = 0; i < removal->node_count; i++) {
        const struct removal_node *node = &removal->nodes[i];
        CAU_OWNED char *lines = format_section(&node->deleted, &node->kept, node->error);
        strv_add(&sections, lines);
    }
    for (uint32_t i = 0; i < sections.count; i++) {
        if (strv_contains(&printed, sections.list[i])) {
            continue;
        }
        for (uint32_t k = i; k < sections.count; k++) {
            if (streq(sections.list[k], sections.list[i])) {
                printf("%s%s", k > i ? ", " : "", removal->nodes[k].name);
            }
        }
        printf(":\n%s", sections.list[i]);
        strv_add(&printed, sections.list[i]);
    }
    fflush(stdout);
}

static void warn_of_marks(const struct removal *removal)
{
    CAU_AT_END(marks_clear) struct marks marks = {0};
    marks_parse(&marks, removal->answer.snapshot.marks);
    if (marks.count > 0 || marks.update_count > 0) {
        run_say(removal->request,
                "warning: the marks of a bad update are deleted too, so a later run would install "
                "its suspects; `caucus status` names them");
    }
}

/* Returns 0 if nothing forbids the removal, or else an exit code after the reasons. */
static int check_obstacles(const struct removal *removal)
{
    const struct snapshot *snapshot = &removal->answer.snapshot;
    if (snapshot->lock.phase != CAU_LOCK_FREE) {
        return run_holder_refuse(removal->request, snapshot);
    }
    for (uint32_t i = 0; i < removal->obstacles.count; i++) {
        run_say(removal->request, "refused: %s", removal->obstacles.list[i]);
    }
    return removal->obstacles.count > 0 ? CAU_EXIT_REFUSED : 0;
}

/* The answer may take long, so the cluster is examined again after it. */
static int confirm(struct removal *removal)
{
    char line[64] = "";
    fprintf(stderr, "Remove Caucus from cluster %s? [y/N] ", capture_name(&removal->answer));
    fflush(stderr);
    if (fgets(line, sizeof line, stdin) == NULL || (line[0] != 'y' && line[0] != 'Y')) {
        run_say(removal->request, "canceled; nothing was changed");
        return CAU_EXIT_REFUSED;
    }
    int code = run_refresh(removal->request, &removal->cluster, &removal->answer);
    if (code != 0) {
        return code;
    }
    removal_survey(removal);
    return check_obstacles(removal);
}

/* ---- deleting ---- */

/* The role is stopped first, because Pacemaker needs the agent for that. */
static int delete_entries(struct removal *removal)
{
    struct run_request *request = removal->request;
    CAU_OWNED char *lock = xstrdup(removal->answer.snapshot.lock_text);
    int code = removal->has_role ? role_stop(request, &removal->cluster, &removal->answer) : 0;
    if (code != 0) {
        return code;
    }
    RUN_REPLY reply = {0};
    const struct wire_request question = {
        .verb = WIRE_REMOVE, .name = REMOVAL_ENTRIES, .expect = lock};
    code = run_send(request, &removal->cluster, removal->answer.contact, question, &reply);
    if (code != 0 || reply.code == CAU_RC_OK) {
        return code;
    }
    run_say(request, "the entries in the configuration are not removed: %s; no file was deleted%s",
            reply.text, removal->has_role ? ", but the self-updating role is disabled" : "");
    return CAU_EXIT_FAILED;
}

static int delete_files(struct removal *removal)
{
    int code = 0;
    removal_ask_nodes(removal, REMOVAL_FILES);
    for (uint32_t i = 0; i < removal->node_count; i++) {
        const struct removal_node *node = &removal->nodes[i];
        if (node->error != NULL) {
            run_say(removal->request, "%s: files are left: %s", node->name, node->error);
            code = CAU_EXIT_PARTIALLY_FAILED;
        }
    }
    printf(code == 0
               ? "Caucus was removed from cluster %s.\n"
               : "Caucus was removed from cluster %s in part. Repeat the command to finish.\n",
           capture_name(&removal->answer));
    return code;
}

int run_cmd_remove(struct run_request *request)
{
    CAU_AT_END(removal_clear) struct removal removal = {.request = request};
    int code = run_reach(request, &removal.cluster, &removal.answer);
    if (code != 0) {
        return code;
    }
    removal_survey(&removal);
    print_survey(&removal);
    warn_of_marks(&removal);
    if ((code = check_obstacles(&removal)) != 0 || request->options.what_if ||
        (!request->options.force && (code = confirm(&removal)) != 0) ||
        (real_kinds[removal.cluster.kind].is_cluster && (code = delete_entries(&removal)) != 0)) {
        return code;
    }
    return delete_files(&removal);
}
