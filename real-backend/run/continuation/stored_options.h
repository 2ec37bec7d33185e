/* The options of a run, as the nodes and the run's directory keep them for `caucus continue`:
 *
 *     {"RunId", "Coordinator", "Profile": {"soak": "10m"}, "Omitted": ["gate"], "Skip": "RULE,...",
 *      "NoWait", "ByRole", "AutoRollback", "Plan": DIGEST, "Approved": DIGEST}
 *
 * "Omitted" names the options that "Profile" lacks, wholly or in part. No copy has a value that may
 * hold a secret. A node must not choose what a coordinator executes, so only the directory's copy
 * has programs, and the "ProfilePath" of a file that has the omitted options. A rollback's record
 * also has its operand in "Undo", and "HasSelection" if the arguments of its plug-in were typed.
 * Versions up to 0.8.0 stored the flags "Run" and "RunPlan" instead of a profile. */
#ifndef RUN_STORED_OPTIONS_H
#define RUN_STORED_OPTIONS_H

#include "core/util/json.h"
#include "real-backend/run/command.h"

/* Returns the request's record for the run directory, without RunId, Coordinator and Approved. */
cJSON *stored_options_describe(const struct run_request *request);

/* Removes from a record what the nodes must neither have nor supply. It may be NULL. */
void stored_options_share(cJSON *record);

/* Does that for a record from the nodes, and then adds what its coordinator kept on this host. */
void stored_options_complete(cJSON *record);

/* Returns the flags that the user must give again, malloc'd; "" if there are none. */
char *stored_options_list_missing(const cJSON *record);

/* Prints a note that names the record's options. */
void stored_options_print(const struct run_request *request, const cJSON *record);

/* Does the request have options that change what a run does? */
bool stored_options_are_typed(const struct run_request *request);

enum stored_use {
    STORED_TO_CONTINUE = 1, /* a run that has not ended */
    STORED_TO_REPEAT = 2,
    STORED_TO_PLAN = 4,
    STORED_TO_UNDO = 8 /* the record is that of the update */
};

/* Puts the record's options beneath those of the request, and keeps a copy in request->stored. A
 * plan's options win. Returns 0, or an exit code after a message. */
int stored_options_apply(struct run_request *request, const struct snapshot *snapshot,
                         const cJSON *record, enum stored_use use);

#endif
