/* See runs_home.h. */
#include "core/cli/runs_home.h"

#include "core/util/alloc.h"

#include <stdlib.h>
#include <unistd.h>

char *cau_runs_home(void)
{
    const char *state = getenv("XDG_STATE_HOME"), *home = getenv("HOME");
    const char *said = getenv("CAUCUS_RUNS");
    char *path = NULL;
    if (said != NULL && said[0] == '/') {
        path = xstrdup(said);
    } else if (geteuid() == 0) {
        path = xstrdup(CAU_RUNS_OF_ROOT);
    } else if (state != NULL && state[0] == '/') {
        path = xasprintf("%s/caucus/runs", state);
    } else if (home != NULL && home[0] == '/') {
        path = xasprintf("%s/.local/state/caucus/runs", home);
    }
    return path;
}
