/* The proxy that a login on this node gets from /etc/environment and /etc/profile.d. The files are
 * read directly, so the result is the same with ssh, with sudo and in the self-updating role. */
#ifndef NODE_PACKAGES_PROXY_H
#define NODE_PACKAGES_PROXY_H

#include "core/util/strv.h"
#include "real-backend/node/base/tool.h"

/* Adds NAME=VALUE for http_proxy, no_proxy and the like. The values may contain passwords. */
void proxy_read(struct strv *ret);

/* Sends a plug-in's note for each login script that proxy_read skips as unsafe. */
void proxy_report_unused_scripts(void);

/* Like node_tool_run, but the tool gets these variables, and their passwords are removed from what
 * it prints. A proxy in a package manager's own configuration takes precedence over them. */
int proxy_run_tool(struct node_tool *tool);

#endif
