/* Notes on stderr about values that a later flag or a higher layer (scenario, profile, command
 * line) replaces, so that none is dropped silently. With a NULL `command` nothing is printed. */
#ifndef CAU_OPTIONS_NOTES_H
#define CAU_OPTIONS_NOTES_H

#include "core/cli/options.h"

/* cau_option_set_text() for a flag, with a note if it overrides an earlier flag. */
int cau_option_set_flag(const char *command, struct cau_options *options,
                        const struct cau_option *option, const char *text, char **reterr_why);

/* Names the entries of `before` that `after` lacks. `source` is where they came from, such as "the
 * profile". */
void cau_note_dropped(const char *command, const char *name, const struct cau_value *before,
                      const struct cau_value *after, const char *source);

/* The same for every option that is a list. */
void cau_options_note_dropped(const char *command, const struct cau_options *before,
                              const struct cau_options *after, const char *source);

/* Does max_failed_nodes also raise max_lost_nodes? The note on that takes its value. */
bool cau_options_raise_max_lost(const struct cau_options *options);
#define CAU_MAX_LOST_NOTE                                                                          \
    "note: max_failed_nodes also raises max_lost_nodes from 1 to %u: that many nodes may fail to " \
    "come back from a restart; give --max-lost-nodes 1 to prevent it"

/* Prints that note and cau_options_warnings(). */
void cau_options_note_warnings(const char *command, const struct cau_options *options,
                               uint32_t plugin_count);

#endif
