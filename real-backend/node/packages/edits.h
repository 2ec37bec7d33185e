/* Reports the edited configuration files that an installation has replaced, or given a new sibling.
 *
 * dpkg, ucf and rpm leave a sibling in both cases, such as FILE.rpmsave or FILE.dpkg-dist. Those
 * that exist before a run's first installation are listed in its directory of undo_record.h, so
 * every later request of the run, and its rollback, can tell the new ones from the disk alone. */
#ifndef NODE_EDITS_H
#define NODE_EDITS_H

#include "core/util/strv.h"

/* Adds the configuration files of the installed packages. Those below /etc may be left out,
 * but a FILE.dpkg-new is reported only if FILE is listed. */
typedef void edits_list_fn(struct strv *ret);

/* Call before an installation. Does nothing if the run has called it before. */
void edits_begin(const char *run, edits_list_fn *list_files);

/* Sends PLUGIN_EDIT_REPLACED or PLUGIN_EDIT_KEPT for each sibling that is new since then,
 * including those of agent_copies.h. */
void edits_report(const char *run, edits_list_fn *list_files);

/* Can both files be read, and are they equal? */
bool edits_have_same_content(const char *path, const char *other);

#endif
