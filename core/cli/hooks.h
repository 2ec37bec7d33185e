/* Gates and receivers of notices, as the options `gate` and `notify` name them: KIND or KIND=VALUE.
 */
#ifndef CAU_HOOKS_H
#define CAU_HOOKS_H

#include <stdbool.h>

enum cau_hook_kind {
    CAU_HOOK_IDLE,
    CAU_HOOK_HEALTHY,
    CAU_HOOK_FAIL_COUNTS,
    CAU_HOOK_STORAGE,
    CAU_HOOK_PROMETHEUS,
    CAU_HOOK_COMMAND, /* the last kind of gate, and the first of receiver */
    CAU_HOOK_MAIL,
    CAU_HOOK_WEBHOOK,
    CAU_HOOK_METRICS,
    CAU_HOOK_JOURNAL,
    CAU_HOOK_TURN,
    CAU_HOOK_KINDS
};

struct cau_hook {
    enum cau_hook_kind kind; /* CAU_HOOK_KINDS: none */
    const char *name;
    const char *value; /* in the text; "": none */
};

struct cau_hook cau_hook_of(const char *text);

/* Is its value a command for the shell? */
bool cau_hook_is_command(struct cau_hook hook);

/* Each returns NULL, or what is wrong with the text (malloc'd). Neither repeats a secret. */
char *cau_hook_check_gate(const char *text);
char *cau_hook_check_receiver(const char *text);

#endif
