/* Notices: what a run tells those who do not watch it.
 *
 * Each receiver has a process of its own that takes them in order, so one that hangs or fails holds
 * up neither the run nor the others. */
#ifndef RUN_NOTICE_H
#define RUN_NOTICE_H

#include "core/cli/options.h"
#include "core/record.h"

struct run;
struct run_request;
struct notices;
struct cJSON;

/* Can this machine serve the gates and receivers that the options name? NULL, or why not
 * (malloc'd). */
char *notice_check(const struct cau_options *options);

/* Makes run->notices, if there is a receiver. Without them the others do nothing. */
void notice_open(struct run *run, const struct cau_options *options);
void notice_record(struct run *run, const struct cau_record *record);
/* After each turn, and every second. */
void notice_tick(struct run *run);
/* Tells how it ended, and gives the receivers a few seconds; slower ones go on alone. A run of the
 * role that could not start also writes the cause to the descriptor in this variable. */
#define NOTICE_CAUSE_VARIABLE "CAUCUS_ROLE_CAUSE"
void notice_close(struct run *run, int exit_code);

/* Somebody is needed, and there is no coordinator to say so. */
void notice_attention(const struct run_request *request, const struct cau_options *options,
                      const char *cluster, const char *text);

/* Outside a run: do the options name a directory for metrics? */
bool notice_has_metrics(const struct cau_options *options);

/* Writes there which services have been failing since an update, by `past` (account/past.h), and
 * which copies are banned. Returns 0, or an exit code after a message. */
struct real_answer;
int notice_write_failing(const struct run_request *request, const struct cau_options *options,
                         const struct real_answer *answer, const struct cJSON *past);

#endif
