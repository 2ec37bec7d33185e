/* A staging or an installation of the plug-in apt under way: what was asked for, what dpkg has of
 * it, and how that is reported. See stage.c, install.c. */
#ifndef NODE_APT_WORK_H
#define NODE_APT_WORK_H

#include "real-backend/node/apt/apt.h"

#define APT_FAILED 100 /* what apt-get ends with, whatever went wrong */

struct apt_item {
    const struct wire_update *update;
    char *name, *version;
    char *before; /* version and status that dpkg had, "" = none */
};

struct apt_work {
    const struct plugin_request *request;
    const struct apt_options *options;
    struct apt_item *items; /* as many as updates were asked for */
    struct apt_state state; /* as last read */
    struct apt_failures failures;
    struct apt_failures spoken; /* name and log: what packages said on standard output */
    struct cau_text said;       /* ... and the one that dpkg is at, since it began */
    char *current;              /* its name, or NULL */
    char *why;                  /* why nothing could be done, a sentence, or NULL */
    char *log;                  /* the last lines of the tool that could not, or NULL */
    bool ended;                 /* a CANCEL came before all was done */
};

/* Reads what is asked for, and dpkg's database. False: `why` says what is wrong. */
bool apt_work_init(struct apt_work *work, const struct plugin_request *request,
                   const struct apt_options *options);
void apt_work_done(struct apt_work *work);

/* NAME=VERSION of what apt-get has to do: not what is there, whole or to be configured only.
 * `*ret_again`: some of it is there, and to be unpacked once more. */
void apt_work_todo(struct strv *ret, const struct apt_work *work, bool *ret_again);

/* Nothing but what was asked for may be done: the other nodes were not asked for more either.
 * False: `why` says it. */
bool apt_work_is_exact(struct apt_work *work, const struct strv *ids);

/* argv of an apt-get that installs or downloads exactly what will be said; NULL-ended `how` are
 * words of its own. */
void apt_work_command(struct strv *argv, const struct apt_options *options, const char *how,
                      bool again);

/* `what` has failed: `why` and `log` say it. */
void apt_work_fail(struct apt_work *work, const char *what, const struct node_tool *run);

/* Says what dpkg has of an update now. */
void apt_work_report(const struct apt_work *work, const struct apt_item *item, bool restart);

/* Nothing could be done: each update says so, and the result. */
void apt_work_refuse(const struct apt_work *work);

#endif
