/* The records of predecessors elsewhere: they saved theirs on the cluster's nodes, as
 * records-EPOCH.ndjson, whenever a node was done. A successor puts them before its own, so that the
 * report is whole, and says what it could not get. */
#include "core/shell/report/downtime.h"
#include "core/shell/text.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/history/records.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define PATIENCE_MS 5000

struct fetch {
    struct run *run;
    struct history_records *records;
};

static void on_said(void *ctx, const struct wire_said *said)
{
    const struct fetch *fetch = ctx;
    if (said->kind == WIRE_NOTE && strcmp(wire_text(said->name), CAU_SERVICES_FILE) == 0) {
        run_downtime_merge(fetch->run, wire_text(said->text));
    } else if (said->kind == WIRE_NOTE) {
        history_records_add(fetch->records, wire_text(said->name), wire_text(said->text));
    }
}

static int write_down(struct run *run, struct history_records *found, char **reterr_why)
{
    struct cau_text text;
    size_t size = 0;
    char *unread = NULL;
    fflush(run->live.records.file);
    char *own = run_live_read(&run->live, "records.ndjson", &size, &unread);
    cau_text_init(&text);
    history_records_join(found, wire_text(own), &text);
    int rc = text.failed ? -ENOMEM : 0;
    if (rc == 0 && text.size > 0) {
        rc = run_live_write(&run->live, RUN_LIVE_EARLIER, text.data, text.size, reterr_why);
    }
    cau_text_done(&text);
    free(own);
    free(unread);
    return rc;
}

void run_fetch_earlier(struct run *run)
{
    struct cau_status_run status;
    struct history_records found = {0};
    char guid[37], *why = NULL;
    run->driver.ops->status(run->driver.state, &status);
    found.before = status.epoch;
    cau_word_guid(status.run, guid);
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        const char *node = run->names.nodes[i];
        struct wire_request request = {.verb = WIRE_FETCH, .run = guid};
        if (real_ask(&run->cluster, real_cluster_destination(&run->cluster, node), &request,
                     PATIENCE_MS, on_said, &(struct fetch){run, &found}, &why) != 0) {
            run_say(run->request,
                    "note: could not get the records of earlier coordinators from node %s: %s",
                    node, why != NULL ? why : "out of memory");
            free(why);
            why = NULL;
        }
    }
    if ((status.notes & CAU_NOTE_TAKEN_OVER) != 0 && found.count == 0) {
        run_say(run->request, "note: no node has records of the earlier coordinator; only the "
                              "results of its work are known");
    }
    if (write_down(run, &found, &why) != 0) {
        run_say(run->request, "%s", why != NULL ? why : "out of memory");
        free(why);
    }
    history_records_done(&found);
}
