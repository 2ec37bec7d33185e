/* The findings that are known and not fixed yet: findings/open.txt. */
#ifndef TESTS_SWARM_OPEN_FINDINGS_H
#define TESTS_SWARM_OPEN_FINDINGS_H

#include <stddef.h>
#include <stdint.h>

#define FINDINGS_FOLDER "tests/swarm/findings/"

struct open_finding {
    char seed[48]; /* the name of its scenario, which begins with the number of its cluster */
    char rule[8];
    char where[16]; /* "core", "model" or "checker" */
};

struct open_findings {
    struct open_finding *list;
    size_t count;
};

/* Reads a list. Returns false after a message if it cannot be read, or has a line that is invalid
 * or names a fault of the core under a rule about harm. The caller frees `ret->list`. */
[[nodiscard]] bool open_findings_read(const char *path, struct open_findings *ret);

/* Returns whether each rule that a finding names is listed for its cluster. A crash never is. */
bool open_findings_cover(const struct open_findings *open, uint64_t cluster, const char *finding);

/* Returns whether a finding names a rule about harm (HARM in rules.def), or is a crash. */
bool finding_is_harm(const char *finding);

/* Copies the next rule in a finding, such as "S17", and returns the text behind it, or NULL. */
const char *finding_next_rule(const char *text, char ret[static 8]);

#endif
