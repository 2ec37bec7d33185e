/* Can only root change a file, and the way to it? core/shell/trust.h looks users up by name, which
 * a static program cannot do on another distribution. */
#ifndef NODE_HOTFIX_OWNER_H
#define NODE_HOTFIX_OWNER_H

/* Of an absolute path. NULL, or a sentence. */
char *hotfix_check_owner(const char *path);

#endif
