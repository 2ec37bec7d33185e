/* apt's part in undoing a run: see packages/undo.h. */
#ifndef NODE_APT_UNDO_H
#define NODE_APT_UNDO_H

#include "real-backend/node/apt/work.h"
#include "real-backend/node/packages/undo.h"

/* These call undo_prepare, undo_report_removals and undo_answer. */
void apt_undo_prepare(struct apt_work *work, struct apt_changes *changes);
void apt_undo_report_removals(const struct plugin_request *request,
                              const struct apt_options *options);
void apt_undo_answer(const struct plugin_request *request, const struct apt_options *options);

/* After an installation, removes from the run's record the packages that have lost no files. */
void apt_undo_forget_unchanged(const struct apt_work *work);

/* Returns why none of the changes could be undone for lack of space, malloc'd; or NULL. */
char *apt_undo_predict_space(const struct plugin_request *request, const struct apt_state *state,
                             const struct apt_changes *changes);

/* Returns wire_update.undo_obstacle for a change, malloc'd. */
char *apt_undo_predict(const struct plugin_request *request, const struct apt_options *options,
                       const struct apt_change *change);

/* Writes an installed package back into a package file (rebuild.c). Leaves none after a failure. */
void apt_rebuild(const struct apt_package *package, const char *path);

#endif
