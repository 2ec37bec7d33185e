/* The Debians that nodes can run: names, and what is installed from each. */
#include "real-backend/testbed/image/suite.h"

#include "core/util/owned.h"

#include <string.h>

/* libcjson1, libuv1, libxml2: for a coordinator that runs on a node. */
#define EVERYWHERE                                                                                 \
    "corosync,pacemaker,pacemaker-cli-utils,resource-agents,openssh-server,iproute2,procps,"       \
    "busybox-static,corosync-qdevice,corosync-qnetd,libcjson1,libxml2,"

#define PATRONI                                                                                    \
    "patroni,python3-etcd,etcd-server,etcd-client,postgresql,openssh-server,iproute2,procps,"      \
    "busybox-static,libcjson1,libxml2,"

static const struct tb_suite suites[] = {
    {"bullseye", EVERYWHERE "libuv1", NULL, 0, true},
    {"bookworm", EVERYWHERE "libuv1", PATRONI "libuv1", 3, false},
    {"trixie", EVERYWHERE "libuv1t64", PATRONI "libuv1t64", 4, false},
};

const struct tb_manager tb_managers[] = {
    [TB_APT] = {"apt", "", NULL, "etc/apt/sources.list.d", "list"},
    [TB_DNF] = {"dnf", ",dnf,rpm", "rhel", "etc/yum.repos.d", "repo"},
    [TB_ZYPPER] = {"zypper", ",zypper,rpm", "suse", "etc/zypp/repos.d", "repo"},
};

bool tb_manager_find(const char *name, enum tb_packages *ret, char **reterr_why)
{
    for (enum tb_packages i = TB_APT; i < TB_MANAGERS; i++) {
        if (strcmp(name, tb_managers[i].name) == 0) {
            *ret = i;
            return true;
        }
    }
    *reterr_why = xasprintf("packages: must be apt, dnf or zypper, is \"%s\"", name);
    return false;
}

const struct tb_suite *tb_suite_find(const char *name, char **reterr_why)
{
    for (size_t i = 0; i < ARRAY_SIZE(suites); i++) {
        if (strcmp(name, suites[i].name) == 0) {
            return &suites[i];
        }
    }
    CAU_TEXT(known);
    for (size_t i = 0; i < ARRAY_SIZE(suites); i++) {
        cau_text_printf(&known, "%s%s",
                        i == 0                       ? ""
                        : i + 1 < ARRAY_SIZE(suites) ? ", "
                                                     : " or ",
                        suites[i].name);
    }
    *reterr_why = xasprintf("suite: must be %s, is \"%s\"", known.data, name);
    return NULL;
}
