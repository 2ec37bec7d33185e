/* Collects what the nodes report as left out, and whether their restart had a trial boot, for the
 * records: see core/manual/PATCHED.md. The core knows nothing of this.
 *
 * The state is a JSON list with an entry for each node that was scanned. It is kept in the run
 * directory for `--resume`, and on the nodes for a successor and for `caucus status`. */
#ifndef RUN_LEFT_OUT_H
#define RUN_LEFT_OUT_H

#include "core/action.h"
#include "core/util/text.h"
#include "real-backend/protocol/wire.h"

#define RUN_LEFT_OUT_FILE "left-out.json"

struct cJSON;
struct run;

struct run_left_out {
    struct cJSON *nodes; /* [{Node, Timestamp, Scanned, LeftOut, TrialBoot, TrialBootDetail}] */
    struct cJSON *scans; /* the omissions of scans that have not ended, by request */
    char **members;      /* for cau_names.result_members */
    uint32_t member_count;
    bool unsaved; /* the nodes do not have the latest state */
};

/* Reads the state of a resumed run, and connects it to the run's names. */
void run_left_out_open(struct run *run);
void run_left_out_clear(struct run_left_out *left_out);

/* For real_options.on_reply; `ctx` is the run. */
void run_left_out_on_reply(void *ctx, const struct cau_action *action,
                           const struct wire_said *reply);

/* Records that a node does not get a planned version. Returns false if that is new, and the node's
 * result has been written. */
bool run_left_out_add(struct run *run, uint32_t index, const char *plugin, const char *message);

/* Sends the state to the nodes, if it has changed. */
void run_left_out_save(struct run *run);

/* Adopts what is newer in a copy that an earlier coordinator saved on a node. */
void run_left_out_merge(struct run *run, const char *copy);

/* For `caucus status`: what the latest scan of each node left out, from the copies that the nodes
 * sent. Appends lines, or the JSON member "LeftOut". `told` may be NULL. */
struct run_told;
struct snapshot;
void run_left_out_status(struct cau_text *out, const struct snapshot *snapshot,
                         const struct run_told *told, bool json);

#endif
