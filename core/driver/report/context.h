/* What the summaries know about a run beyond its report. A run directory keeps it for the page.
 * Every member is optional, and the whole context may be NULL.
 *
 *     "Sites": {"n1": "east", "n2": ""}               of all nodes
 *     "Marks": [{Node, Reason, Undone, Suspects}]     as in `caucus status --format json`;
 *                                                     a simulation may add UndoRefused
 *     "Warnings": ["..."]
 *     "Reason": "CHG-4711"                            the option --reason
 *     "Patroni": true                                 the cluster is of that kind
 *     "Simulation": {
 *         "Faults": ["site west lost power at 40m"],
 *         "FailedAttempts": 1,                                    so many of those, at the end
 *         "LostPower": [["n1"]],                                  the nodes of each fault `crash`
 *         "BadUpdates": ["the update kernel does not boot"],      those that a node has tried
 *         "Symptoms": ["RebootTimeout"],                          the reasons that they can cause
 *         "BrokenNodes": ["n2"],                                  they have brought these down
 *         "BrokenServices": ["web"],                              and can keep these from running
 *         "Down": ["n1", "n2"],                                   at the end, noticed or not
 *         "Endless": "the run never ends: ...",
 *         "OtherTool": true,                                      Caucus did not decide
 *         "HardwareDefect": true,                                 one has kept a node from booting
 *         "OtherRuns": ["night1: Succeeded"],
 *         "HiddenFailures": 1,                                    of those, if any did not succeed
 *         "LostWrites": "...",                                    if a replica took over while
 * behind "Later": "...",                                         what happened after the run
 *         "Assumed": "...",
 *         "Experiments": ["..."]}                                 what to try next
 */
#ifndef CAU_REPORT_CONTEXT_H
#define CAU_REPORT_CONTEXT_H

#include "core/util/json.h"
#include "core/util/strv.h"

#define CAU_CONTEXT_FILE "context.json"

enum cau_mark_kind {
    CAU_MARK_UNKNOWN,   /* the context does not have the mark */
    CAU_MARK_UNCHECKED, /* nothing speaks against the node's updates */
    CAU_MARK_SUSPECT,
    CAU_MARK_UNDONE,
};

/* Returns the node's site, or "". */
const char *cau_context_site(const cJSON *context, const char *node);

/* Returns the kind of the node's mark, and adds its updates to `updates` unless that is NULL. */
enum cau_mark_kind cau_context_mark(const cJSON *context, const char *node, struct strv *updates);

/* Returns the member "Simulation", or NULL for a real run. */
const cJSON *cau_context_simulation(const cJSON *context);

/* Returns " in the last run" if good news could be read as that of a simulation's failed runs too,
 * and otherwise "". */
const char *cau_context_scope(const cJSON *context);

/* Returns a member that is a string, or a list of them, as plain lines. */
struct strv cau_context_lines(const cJSON *object, const char *key);

#endif
