/* Where the runs of this host are kept. */
#ifndef CAU_RUNS_HOME_H
#define CAU_RUNS_HOME_H

#define CAU_RUNS_OF_ROOT "/var/lib/caucus/runs"

/* $CAUCUS_RUNS, or else root's place, or $XDG_STATE_HOME/caucus/runs for others. Malloc'd; it need
 * not exist. NULL: the user has no home. */
char *cau_runs_home(void);

#endif
