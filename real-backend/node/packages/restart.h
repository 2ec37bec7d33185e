/* Restarts that are needed because updates are installed but not in effect.
 *
 * After an installation the plug-in asks why the node needs a restart. A scan that finds no update
 * asks the same, since somebody else may have installed some, and offers the update PKG_RESTART_ID.
 * Installing that changes nothing: it asks once more, now that the node is drained. */
#ifndef NODE_PACKAGES_RESTART_H
#define NODE_PACKAGES_RESTART_H

#include "real-backend/node/packages/packages.h"

/* The reason for a restart that these services give, malloc'd; NULL if there are none. */
char *pkg_services_reason(const struct strv *services);

/* The same for the system services that have a replaced program or library mapped, from /proc. For
 * nodes whose package manager cannot answer. */
char *pkg_find_stale_services(void);

/* Adds the installed packages that own the files, by their names in a scan. */
typedef void pkg_owner_query(struct strv *ret, const struct strv *files);

/* Lists, as patterns, the packages whose code a system service will still run after the drain. If
 * a service runs replaced code already, every update leads to a restart.
 *
 * This is only for scans, plans and forecasts. The check after the installation decides. */
struct strv pkg_predict_restarts(const struct pkg_options *options, uint32_t update_count,
                                 pkg_owner_query *list_owners);

/* Looks up the update of a package in that list. `old` is its installed version, or "". */
bool pkg_is_restart_predicted(const struct strv *predicted, const char *name, const char *old);

/* Should a scan of this plug-in that finds no update look for a reason? Not if the node is known to
 * need a restart, or if an installation of this run has asked already. */
bool pkg_may_offer_restart(const struct plugin_request *request, const char *plugin);

/* Offers PKG_RESTART_ID, unless `reason` is NULL. */
void pkg_offer_restart(const char *reason);

/* Does this request ask for PKG_RESTART_ID, which is only ever offered alone? */
bool pkg_is_restart_request(const struct plugin_request *request);

/* Answers such a request. `reason`: why a restart is needed now, or NULL. */
void pkg_answer_restart(const struct plugin_request *request, const char *reason);

#endif
