/* The directory that `caucus plan` writes and `caucus run --plan` reads. Its plan.json has the
 * digests of the other files, so that its own digest identifies all that a run uses, and the page
 * that was approved. Plans of version 0.8.0 and earlier have no digest of the page.
 *
 * Anybody may read plan.json. So each digest in it of something that may be secret includes a
 * random key, which only the private profile has. Format 1 had plain digests, and described the
 * configuration as it was written rather than by its meaning. */
#ifndef CAU_PLAN_FILE_H
#define CAU_PLAN_FILE_H

#include "core/util/json.h"

#define PLAN_FORMAT       2
#define PLAN_FILE         "plan.json"
#define PLAN_PROFILE_FILE "profile.json" /* the only one that may hold secrets */
#define PLAN_UPDATES_FILE "updates.ndjson"
#define PLAN_PAGE_FILE    "index.html"
#define PLAN_KEY_FILE     "plan.key"                         /* a run's private copy of the key */
#define PLAN_KEY_LABEL    "// The options of a plan. Salt: " /* precedes the key in the profile */
#define PLAN_SHORT_DIGEST 16 /* digits that are shown in messages and commands */

/* Records the digest of one of the other files. */
void plan_file_add(cJSON *plan, const char *name, const char *text);

/* Adds the member "Digest", after which the plan must not change. */
void plan_file_seal(cJSON *plan);

/* Records the digest of the page of a sealed plan, and seals it again. The page shows the plan's
 * digest, so that is replaced in it with the new one. */
void plan_file_add_page(cJSON *plan, char *page);

/* Parses a plan.json, and checks its format and digest. NULL with a malloc'd message. */
cJSON *plan_file_parse(const char *text, size_t size, char **reterr_why);

/* The same for a directory, whose other files it checks too. The message starts with a path.
 * The key is malloc'd. */
cJSON *plan_file_read(const char *dir, char **ret_key, char **reterr_why);

static inline bool plan_file_is_format_1(const cJSON *plan)
{
    return json_get_int(plan, "PlanFormat", 0) == 1;
}

static inline const char *plan_file_digest(const cJSON *plan)
{
    return json_get_string(plan, "Digest", "");
}

#endif
