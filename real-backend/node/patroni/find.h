/* Finds this node's Patroni: see unit.h. */
#ifndef NODE_PATRONI_FIND_H
#define NODE_PATRONI_FIND_H

#include "real-backend/node/patroni/unit.h"

void patroni_unit_clear(struct patroni_unit *unit);

/* Fills an empty unit, except for `config`. It stays empty if the node has no sign of Patroni. */
void patroni_find_unit(struct patroni_unit *ret);

/* Fills an empty command with Patroni's interpreter. Returns whether that is Python. */
bool patroni_find_python(struct strv *ret, const struct patroni_unit *unit);

/* Writes PATRONI_SAVED, which only root can read. Returns 0 or -errno. */
int patroni_save_unit(const struct patroni_unit *unit);

#endif
