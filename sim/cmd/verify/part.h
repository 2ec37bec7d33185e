/* A part of a split search, as the file DIR/verify.part. Its header ties it to the build, the
 * scenario and the arguments, so only parts of one search can be merged. Functions return 0, or an
 * exit code after a message. */
#ifndef VERIFY_PART_H
#define VERIFY_PART_H

#include "sim/study/verify/timings.h"

#define VERIFY_PART_FILE "verify.part"

/* What the findings depend on, as hashes. */
struct verify_origin {
    uint64_t build, scenario, search, requirements;
};

int verify_origin_init(struct verify_origin *ret, const struct scenario *scenario,
                       const struct verify_search *search);

/* Of part timings->search.shard. */
int verify_part_write(const char *dir, const struct verify_origin *origin,
                      const struct verify_timings *timings);

/* Does the directory hold that part already, undamaged? Prints nothing. */
bool verify_part_exists(const char *dir, const struct verify_origin *origin,
                        const struct verify_timings *timings);

/* Adds the parts in `dirs` (NULL-terminated) to the findings. Names every part that is damaged,
 * foreign, repeated or missing. */
int verify_parts_merge(char *const *dirs, const struct verify_origin *origin,
                       struct verify_timings *timings);

#endif
