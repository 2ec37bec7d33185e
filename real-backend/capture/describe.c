/* See describe.h. */
#include "real-backend/capture/describe.h"

#include "core/util/strv.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/config/cluster_options.h"
#include "real-backend/capture/config/on_fail.h"
#include "real-backend/capture/incidents.h"
#include "real-backend/capture/names.h"
#include "real-backend/capture/patroni.h"
#include "real-backend/capture/placement.h"
#include "real-backend/capture/roles.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/capture/scheduler/scheduler.h"
#include "real-backend/capture/updates.h"
#include "real-backend/coordinator/marks/marks.h"

#include <stdlib.h>

#define RESYNC "5m"

#define NO_ANSWER "Pacemaker's scheduler gave no usable answer"

/* Takes the sentence `why`. */
static void move_by_load(struct cau_text *notes, char *why)
{
    cau_text_printf(notes, "placement: a role moves to the least loaded node, because %s\n",
                    why == NULL ? NO_ANSWER : why);
    free(why);
}

/* The newest feature set that the scheduler knows which is asked about a live cluster, malloc'd:
 * this machine's, or a node's where it has none, or one older than the cluster. */
static char *choose(struct capture_scheduler *ret, const struct capture_subject *subject)
{
    const char *cib = wire_text(subject->answer->look.cluster.cib);
    CAU_OWNED char *why = NULL;
    char *here = capture_feature_set(&why), *there = capture_cib_feature_set(cib);
    bool asks_here = here != NULL && !capture_is_newer(wire_text(there), here);
    *ret = subject->asking;
    if (!asks_here) {
        ret->cluster = subject->cluster;
        ret->contact = wire_text(subject->answer->contact);
    }
    free(asks_here ? there : here);
    return asks_here ? here : there;
}

struct capture_scheduler capture_scheduler_for(const struct real_answer *answer,
                                               const struct real_cluster *cluster)
{
    struct capture_scheduler scheduler;
    free(choose(&scheduler, &(struct capture_subject){.answer = answer, .cluster = cluster}));
    return scheduler;
}

char *capture_cib_of(const struct real_answer *answer, struct cau_text *notes)
{
    if (answer->snapshot.kind == KIND_PATRONI) {
        return NULL;
    }
    const struct capture_subject subject = {.answer = answer};
    struct capture_scheduler scheduler;
    char *why = NULL;
    CAU_OWNED char *feature_set = choose(&scheduler, &subject);
    char *cib = feature_set == NULL ? NULL
                                    : capture_cib_prepare(wire_text(answer->look.cluster.cib),
                                                          feature_set, notes, &why);
    if (cib == NULL) {
        move_by_load(notes, why);
    }
    return cib;
}

static void note_qdevice(const struct snapshot *snapshot, struct cau_text *notes)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot_lacks_qdevice(snapshot, &snapshot->nodes[i])) {
            cau_text_printf(notes, "QDevice: it does not vote on %s, so its votes count as lost\n",
                            snapshot->nodes[i].name);
        }
    }
}

static void note_unreadable_marks(const struct snapshot *snapshot, struct cau_text *notes)
{
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    if (marks.unreadable) {
        cau_text_say(notes, "marks: none, but a real run is refused, because the cluster property "
                            "caucus-marks is damaged or from a later version\n");
    }
}

static void note_ignored_options(struct strv *ret, const struct cib *cib, struct cau_text *notes)
{
    capture_list_ignored_options(ret, cib);
    capture_list_ignored_recovery(ret, cib);
    if (ret->count > 0) {
        CAU_OWNED char *list = strv_join(ret, ", ");
        cau_text_printf(notes, "settings: the simulation ignores %s\n", list);
    }
}

/* How long a resync takes, where one is under way; else NULL. */
static const char *assume_resync(const struct snapshot *snapshot, struct cau_text *notes)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].facts.member && !snapshot->nodes[i].facts.storage_ok) {
            cau_text_printf(notes,
                            "storage: degraded on %s; a resync takes " RESYNC
                            ", now and after each restart\n",
                            snapshot->nodes[i].name);
            return RESYNC;
        }
    }
    return NULL;
}

/* Returns the longest SBD_DELAY_START. Pacemaker sets have-watchdog if sbd is in use. */
static cau_msec find_start_delay(const struct capture_members *members, struct cau_text *notes)
{
    cau_msec longest = 0;
    bool answered = false;
    if (!cib_is_true(cib_option(&members->snapshot->cib, "have-watchdog"))) {
        return 0;
    }
    for (uint32_t i = 0; i < members->snapshot->node_count; i++) {
        longest = cau_msec_max(longest, members->list[i].sbd_delay_ms);
        answered |= members->list[i].replication != NULL;
    }
    if (!answered) {
        cau_text_say(
            notes,
            "SBD_DELAY_START: off; to count it, set cluster.start_delay in a captured scenario\n");
    }
    return longest;
}

static char *describe_patroni(const struct capture_subject *subject, const struct strv *plugins,
                              struct cau_text *notes, char **reterr_why)
{
    const struct snapshot *snapshot = &subject->answer->snapshot;
    CAU_OWNED char *roles = capture_patroni_roles(snapshot, notes);
    if (roles == NULL) {
        *reterr_why = xstrdup("the cluster has no primary; see `patronictl list`");
        return NULL;
    }
    note_unreadable_marks(snapshot, notes);
    CAU_AT_END(capture_members_clear) struct capture_members members;
    capture_members_init(&members, snapshot);
    CAU_OWNED char *updates = capture_updates(subject, &members, notes);
    const char *resync = assume_resync(snapshot, notes);
    const struct capture_more more = {.resync = resync,
                                      .members = members.list,
                                      .roles = roles,
                                      .updates = updates,
                                      .note = notes->data};
    return capture_text(subject->answer, plugins->list, plugins->count, &more, reterr_why);
}

char *capture_describe(const struct capture_subject *subject, struct cau_text *notes,
                       char **reterr_why)
{
    const struct real_answer *answer = subject->answer;
    STRV plugins = {0};
    for (uint32_t i = 0; i < subject->scan_count; i++) {
        strv_add(&plugins, subject->scans[i].plugin);
    }
    if (answer->snapshot.kind == KIND_PATRONI) {
        return describe_patroni(subject, &plugins, notes, reterr_why);
    }
    char *why = NULL;
    CAU_AT_END(capture_placement_done) struct capture_placement placement = {0};
    struct capture_scheduler scheduler = subject->asking;
    if (subject->cluster != NULL && subject->cib != NULL) {
        free(choose(&scheduler, subject));
    }
    struct snapshot folded;
    capture_fold_bundles(&folded, &answer->snapshot, &answer->snapshot.services);
    CAU_OWNED char *cleared = capture_clear_marked_failures(subject->cib, &folded);
    const char *cib = cleared != NULL ? cleared : subject->cib;
    scheduler.may_leave_home = cleared != NULL;
    /* The capture of a live cluster may run on one of its nodes, and must stay light. */
    scheduler.asks_in_advance = subject->cluster == NULL;
    if (cib != NULL && !capture_placement(&placement, &folded, cib, &scheduler, notes, &why)) {
        move_by_load(notes, why);
    }
    capture_note_names(&folded, notes);
    if (subject->cluster != NULL) { /* a file has these notes already */
        capture_note_nodelist(&answer->snapshot, notes);
    }
    note_qdevice(&answer->snapshot, notes);
    note_unreadable_marks(&answer->snapshot, notes);
    CAU_AT_END(capture_members_clear) struct capture_members members;
    capture_members_init(&members, &answer->snapshot);
    CAU_OWNED char *updates = subject->cluster == NULL
                                  ? capture_updates_assumed(subject->scans[0].plugin, notes)
                                  : capture_updates(subject, &members, notes);
    const char *resync = assume_resync(&answer->snapshot, notes);
    const struct guard_rules rules = {
        .options = subject->options,
        .replication = subject->cluster != NULL ? capture_members_replication : NULL,
        .ctx = &members};
    CAU_OWNED char *roles = capture_roles(&folded, &rules, &placement, notes);
    CAU_AT_END(capture_fencing_clear) struct capture_fencing fencing;
    capture_fencing_read(&fencing, &answer->snapshot.cib, subject->fencing_time, notes);
    fencing.given_needs = subject->fence_needs;
    capture_fencing_note_unknown_agents(&fencing, notes);
    STRV ignored = {0};
    note_ignored_options(&ignored, &answer->snapshot.cib, notes);
    cau_msec start_delay = find_start_delay(&members, notes);
    const struct capture_more more = {.resync = resync,
                                      .start_delay_ms = start_delay,
                                      .fencing = &fencing,
                                      .ignored_options = &ignored,
                                      .placement = placement.json,
                                      .conflicts = placement.conflicts,
                                      .members = members.list,
                                      .roles = roles,
                                      .updates = updates,
                                      .note = notes->data};
    free(folded.roles);
    return capture_text(answer, plugins.list, plugins.count, &more, reterr_why);
}

uint32_t *capture_keep_apart(const struct real_answer *answer, const struct real_cluster *cluster,
                             struct cau_text *notes)
{
    const struct capture_scheduler scheduler = capture_scheduler_for(answer, cluster);
    CAU_OWNED char *why = NULL, *cib = capture_cib_of(answer, notes);
    struct snapshot folded;
    capture_fold_bundles(&folded, &answer->snapshot, &answer->snapshot.services);
    uint32_t *groups = cib == NULL ? NULL : capture_apart(&folded, cib, &scheduler, notes, &why);
    free(folded.roles);
    if (groups == NULL && cib != NULL) {
        cau_text_printf(notes, "%s\n", why == NULL ? NO_ANSWER : why);
    }
    return groups;
}
