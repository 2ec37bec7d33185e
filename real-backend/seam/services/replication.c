/* See replication.h. */
#include "real-backend/seam/replication.h"

#include "core/util/owned.h"
#include "real-backend/node/replication/probe.h"

#include <strings.h>

#define STANDBY_NAME_MAX 63 /* PostgreSQL truncates an application_name to this */

enum replication_state replication_of(const char *text, const char *service, const char *node,
                                      char **ret_detail)
{
    CAU_OWNED char *copy = text == NULL ? NULL : xstrdup(text);
    const char *own = NULL, *fallback = NULL;
    for (char *rest = copy; rest != NULL;) {
        char *problem = strsep(&rest, "\n");
        const char *name = strsep(&problem, "\t"), *standby = strsep(&problem, "\t");
        if (problem == NULL || (strcmp(name, service) != 0 && strcmp(name, PROBE_ANY) != 0)) {
            continue;
        }
        if (strcmp(standby, PROBE_ANY) == 0) {
            fallback = problem;
        } else if (strncasecmp(standby, node, STANDBY_NAME_MAX) == 0 &&
                   (own == NULL || *problem == '\0')) {
            own = problem; /* a base backup may run under the same name: the best one counts */
        }
    }
    const char *problem = own != NULL ? own : fallback;
    bool behind = problem != NULL && *problem != '\0';
    if (ret_detail != NULL) {
        *ret_detail = behind ? xasprintf("the replica on %s %s", node, problem) : NULL;
    }
    return behind            ? REPLICATION_BEHIND
           : problem == NULL ? REPLICATION_NOT_PROBED
                             : REPLICATION_IN_SYNC;
}

bool replication_is_probed(const char *agent)
{
    const char *colon = strrchr(agent, ':'), *type = colon == NULL ? agent : colon + 1;
    return strcmp(type, PROBE_AGENT_PAF) == 0 || strcmp(type, PROBE_AGENT_PGSQL) == 0;
}
