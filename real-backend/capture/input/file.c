/* See file.h. */
#include "real-backend/capture/input/file.h"

#include "core/driver/exit.h"
#include "core/util/strv.h"
#include "real-backend/capture/capture.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/input/saved.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/capture/scheduler/scheduler.h"
#include "real-backend/protocol/corosync_keys.h"
#include "real-backend/protocol/node.h"

#include <stdlib.h>
#include <string.h>

/* Pacemaker's tools are in sbin, which an ordinary user's PATH may lack. */
static void add_sbin_to_path(void)
{
    const char *old = getenv("PATH");
    CAU_OWNED char *path =
        xasprintf("%s:/usr/local/sbin:/usr/sbin:/sbin", old != NULL ? old : "/usr/bin:/bin");
    setenv("PATH", path, 1);
}

/* Returns NULL, or a malloc'd message. */
static char *parse_corosync(struct real_answer *answer, const char *name, const char *conf)
{
    CAU_OWNED char *malformed = NULL;
    CAU_OWNED char *keys = corosync_keys_parse(wire_text(conf), &malformed);
    if (conf != NULL && strstr(keys, "totem.") == NULL && strstr(keys, "quorum.") == NULL &&
        strstr(keys, "nodelist.") == NULL) {
        return xasprintf(
            "%s: is not a corosync.conf: it has no section totem, nodelist or quorum%s%s", name,
            malformed != NULL ? " before " : "", wire_text(malformed));
    }
    if (malformed != NULL) {
        return xasprintf("%s: %s", name, malformed);
    }
    answer->nodelist = xstrdup(keys);
    answer->quorum = xstrdup(keys);
    answer->totem = xstrdup(*keys == '\0' ? CAPTURE_NO_TOTEM : keys);
    return NULL;
}

/* The same for the file at `corosync`, or else for the member of the archive at `path`. */
static char *read_corosync(struct capture_file *file, const struct saved_files *saved,
                           const char *path, const char *corosync)
{
    char *why = NULL;
    file->has_corosync = corosync != NULL || saved->corosync != NULL;
    if (corosync != NULL) {
        CAU_OWNED char *conf = saved_read_corosync(corosync, &file->notes, &why);
        return conf != NULL ? parse_corosync(&file->answer, corosync, conf) : why;
    }
    CAU_OWNED char *name = xasprintf("%s: %s", path, wire_text(saved->corosync_member));
    return parse_corosync(&file->answer, name, saved->corosync);
}

/* Without corosync.conf, assumes what the usual tools set up. */
static void assume_quorum(struct capture_file *file)
{
    struct real_answer *answer = &file->answer;
    uint32_t members = 0;
    for (uint32_t i = 0; i < answer->snapshot.node_count; i++) {
        members += answer->snapshot.nodes[i].facts.kind == CAU_KIND_MEMBER;
    }
    if (members == 2) {
        cau_replace(&answer->quorum, xstrdup("quorum.two_node (u8) = 1\n"));
    }
    cau_text_printf(
        &file->notes,
        "votes and quorum: one vote per node, %s; use --corosync-conf for the actual settings\n",
        members == 2 ? "and one of the two is enough" : "a simple majority");
    cau_text_say(&file->notes, "token and consensus timeouts: Corosync's defaults\n");
}

/* Lets the scheduler place the resources. Returns NULL, or a malloc'd message. */
static char *settle(struct capture_file *file, const char *path, const char *cib)
{
    struct wire_cluster *cluster = &file->answer.look.cluster;
    CAU_AT_END(node_settle_done) struct node_settle home = {.cib = cib};
    capture_progress(&(struct capture_scheduler){.shows_progress = capture_is_slow(cib)},
                     "where the resources run");
    node_settle(&home);
    cluster->cib = file->cib = home.rest;
    home.rest = NULL;
    cluster->mon = file->mon = file->cib != NULL ? capture_mon(file->cib) : NULL;
    cluster->nodelist = file->answer.nodelist;
    cluster->simulate = home.answer;
    bool parsed = file->mon != NULL && snapshot_read_file(&file->answer.snapshot, cluster) == 0;
    cluster->simulate = NULL;
    if (file->answer.snapshot.refusal != NULL) {
        return xasprintf("%s: %s", path, file->answer.snapshot.refusal);
    }
    return parsed ? NULL
                  : xasprintf("%s: Pacemaker's tools on this machine cannot process it%s%s", path,
                              home.why == NULL ? "" : ": ", wire_text(home.why));
}

int capture_file_read(struct capture_file *ret, const char *path, const char *corosync,
                      char **reterr_why)
{
    CAU_AT_END(saved_clear) struct saved_files saved = {0};
    *ret = (struct capture_file){0};
    cau_text_init(&ret->notes);
    add_sbin_to_path();
    CAU_OWNED char *feature_set = capture_feature_set(reterr_why);
    if (feature_set == NULL) {
        return CAU_EXIT_UNREACHABLE;
    }
    if (!saved_read(&saved, path, &ret->notes, reterr_why)) {
        return CAU_EXIT_INPUT;
    }
    ret->has_status = saved_has_status(saved.cib);
    ret->lacks_quorum = saved_lacks_quorum(saved.cib);
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *prepared = capture_cib_prepare(saved.cib, feature_set, &ret->notes, &why);
    cau_replace(&saved.cib, NULL); /* it can be large */
    if (prepared != NULL && strlen(prepared) > NODE_OUTPUT_MAX) {
        why = xasprintf("the CIB is larger than the limit of %u MiB", NODE_OUTPUT_MAX >> 20);
    }
    if (why != NULL) {
        *reterr_why = xasprintf("%s: %s%s%s", path, wire_text(saved.cib_member),
                                saved.cib_member != NULL ? ": " : "", why);
        return CAU_EXIT_INPUT;
    }
    if ((*reterr_why = read_corosync(ret, &saved, path, corosync)) != NULL ||
        (*reterr_why = settle(ret, path, prepared)) != NULL) {
        return CAU_EXIT_INPUT;
    }
    if (corosync != NULL && ret->answer.snapshot.foreign_nodelist) {
        *reterr_why = xasprintf("%s: seems to be another cluster's, because it names neither the "
                                "cluster of %s nor any of its nodes; if it is the right file, "
                                "correct the names in a copy",
                                corosync, path);
        return CAU_EXIT_INPUT;
    }
    ret->drains = xcalloc(ret->answer.snapshot.node_count, sizeof *ret->drains);
    capture_note_nodelist(&ret->answer.snapshot, &ret->notes);
    if (!ret->has_corosync) {
        assume_quorum(ret);
    }
    return 0;
}

void capture_file_clear(struct capture_file *file)
{
    for (uint32_t i = 0; file->drains != NULL && i < file->answer.snapshot.node_count; i++) {
        free(file->drains[i]);
    }
    free(file->drains);
    real_answer_done(&file->answer);
    free(file->cib);
    free(file->mon);
    cau_text_done(&file->notes);
}
