/* The directory that `caucus plan` writes and `caucus run --plan` reads. Its plan.json has the
 * digests of the other two files, so that its own digest identifies all that a run uses. */
#ifndef CAU_PLAN_FILE_H
#define CAU_PLAN_FILE_H

#include "core/util/json.h"

#define PLAN_FORMAT       1
#define PLAN_FILE         "plan.json"
#define PLAN_PROFILE_FILE "profile.json" /* the only one that may hold secrets */
#define PLAN_UPDATES_FILE "updates.ndjson"
#define PLAN_SHORT_DIGEST 16 /* digits that are shown in messages and commands */

/* Records the digest of one of the other files. */
void plan_file_add(cJSON *plan, const char *name, const char *text);

/* Adds the member "Digest", after which the plan must not change. */
void plan_file_seal(cJSON *plan);

/* Parses a plan.json, and checks its format and digest. NULL with a malloc'd message. */
cJSON *plan_file_parse(const char *text, size_t size, char **reterr_why);

/* The same for a directory, whose other files it checks too. The message starts with a path. */
cJSON *plan_file_read(const char *dir, char **reterr_why);

static inline const char *plan_file_digest(const cJSON *plan)
{
    return json_get_string(plan, "Digest", "");
}

#endif
