/* What the commands about a campaign's directory share. Private to this folder. */
#ifndef CAMPAIGN_OPEN_H
#define CAMPAIGN_OPEN_H

#include "core/cli/command.h"
#include "core/util/strv.h"
#include "sim/study/campaign/folder.h"

struct open_campaign {
    struct campaign *campaign;
    struct design design;
    struct store *store;
};

/* Of a directory that is there. 0, or an exit code after a sentence; campaign_close is due in any
 * case. */
int campaign_open(struct open_campaign *c, const char *path);
int campaign_open_plan(struct open_campaign *c, const char *path); /* without its results */
int campaign_check_cell(const struct open_campaign *c, uint32_t cell);
void campaign_close(struct open_campaign *c);

/* Programs run only after campaign_allow_programs, which the flag calls. A command that may
 * simulate calls campaign_check_programs first. That returns 0, or an exit code after a message if
 * the plan has a program that is not allowed or cannot be executed. */
#define ALLOW_PROGRAMS_FLAG "--allow-programs"
void campaign_allow_programs(void);
int campaign_check_programs(const struct open_campaign *c);

/* check.c: reads a plan and checks all its cells. Returns false with a message (malloc'd);
 * campaign_close is due in any case. */
bool campaign_read_plan(struct open_campaign *c, const char *plan, char **reterr_why);
/* Adds the notes about impossible cells and about the platform. */
void campaign_note_plan(struct strv *notes, const struct design *design);

/* Prints and frees a message about a bad plan or directory, and returns the exit code. */
int campaign_fail(char *why);

/* Are the rows of `path` this version's? Some are made again, before others are added to them. 0,
 * or an exit code after a sentence. */
int campaign_check_sample(struct open_campaign *c, const char *path);
/* The same comparison. A difference is no error, but is returned as a malloc'd message. */
int campaign_compare_sample(struct open_campaign *c, char **ret_difference);

/* origin.c: the text of origin.json as this version writes it, and as a directory has it, which is
 * "" for an earlier version. Both are malloc'd. */
char *campaign_own_origin(const struct campaign *campaign);
char *campaign_stored_origin(const char *dir);
/* Records the origin of the runs that are about to be added, and refuses them if `dir` has others.
 * Returns 0, or an exit code after a message. */
int campaign_record_origin(struct open_campaign *c, const char *dir, const char *origin);

/* Subcommands of `caucus campaign`. `words` are their arguments. */
int campaign_cmd_check(char **words, bool json);
int campaign_cmd_cell(char **words);
int campaign_cmd_repeat(char **words);
int campaign_cmd_verify(char **words, bool json);
int campaign_cmd_columns(char **words, bool json);
int campaign_cmd_deciders(char **words, bool json);

#endif
