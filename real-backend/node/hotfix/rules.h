/* The rules of a hotfix folder: which program installs which file, and what its exit codes mean. */
#ifndef NODE_HOTFIX_RULES_H
#define NODE_HOTFIX_RULES_H

#include "real-backend/node/plugin/plugin.h"

#define HOTFIX_CONDITIONS 5

struct hotfix_rule {
    const char *extension, *folder; /* one of them is NULL */
    const char *const *command;
    const char *codes[HOTFIX_CONDITIONS]; /* "0,3010", or NULL */
    uint32_t word_count;
    bool always_reboot;
};

struct hotfix_rules {
    const struct hotfix_rule *rules;
    uint32_t count;
};

/* They live as long as the pool. NULL, or a sentence. */
char *hotfix_rules_read(struct hotfix_rules *ret, const char *text, struct cau_pool *pool);

/* The rule for a file or folder of this name, or NULL. */
const struct hotfix_rule *hotfix_rule_for(const struct hotfix_rules *rules, const char *name,
                                          bool folder);

/* A word of a command with `path` in place of each $update$, malloc'd. */
char *hotfix_word(const char *word, const char *path);

/* Its exit codes, as arguments of the plug-in exec. */
void hotfix_conditions(struct wire_pair ret[HOTFIX_CONDITIONS], const struct hotfix_rule *rule);

#endif
