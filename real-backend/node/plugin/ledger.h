/* A ledger is a file in NODE_STATE that lists the commands which have succeeded, so that none runs
 * twice. Its next content is written before a command starts, and only renamed afterwards: a disk
 * that the command fills does not lose the entry.
 *
 * Functions that return `char *` return NULL, or a malloc'd error message. */
#ifndef NODE_LEDGER_H
#define NODE_LEDGER_H

/* `*ret_text` is malloc'd; "" if there is no such ledger yet. */
char *ledger_read(const char *name, char **ret_text);

/* Before the command. If this fails, the command must not run. */
char *ledger_reserve(const char *name, const char *text);

/* After its success, with the same text. If this fails, ledger_read() fails too until it has been
 * able to store the text, or the node restarts. */
char *ledger_commit(const char *name, const char *text);

/* After its failure. */
void ledger_cancel(const char *name);

#endif
