/* The plug-in release-upgrade: the plug-in apt with the sources of Debian's next release.
 *
 * Scan and staging use a draft of those sources, so a node that the run never reaches is as it was.
 * See core/manual/UPDATES.md. */
#include "real-backend/node/apt/apt.h"
#include "real-backend/node/base/distribution.h"
#include "real-backend/node/release/sources.h"

#include <errno.h>

static const struct plugin_argument arguments[] = {
    {"Release", NULL, "the code name of Debian's next release, such as trixie", true},
    {"AllowRemove", "false", "true: the upgrade may remove packages, as nearly all do", false},
    {"Conffiles", "keep", APT_CONFFILES, false},
    {"LockWait", PKG_LOCK_WAIT, APT_LOCK_WAIT, false},
};

static const char *const verbs[] = {"Capabilities", "Scan", "Stage", "Install", "Probe"};

/* Debian supports an upgrade only to the next one. */
static const char *const releases[] = {"bullseye", "bookworm", "trixie", "forky", "duke"};

/* Without these the node might not boot, be reached, or take its place in the cluster. */
#define VITAL                                                                                      \
    "base-files linux-image-[a-z]* grub-pc grub-efi-*64 initramfs-tools systemd-sysv udev lvm2 "   \
    "mdadm ifupdown network-manager openssh-server sudo corosync corosync-qdevice pacemaker "      \
    "pacemaker-cli-utils resource-agents fence-agents sbd drbd-utils"

static char *check_step(const char *from, const char *to)
{
    CAU_OWNED char *id = node_os_release("ID");
    if (strcmp(id, "debian") != 0) {
        return xasprintf("only Debian is supported, and this node runs \"%s\"", id);
    }
    if (strcmp(from, to) == 0) {
        return NULL; /* done, or interrupted after base-files */
    }
    for (size_t i = 0; i + 1 < ARRAY_SIZE(releases); i++) {
        if (strcmp(from, releases[i]) == 0) {
            return strcmp(to, releases[i + 1]) == 0
                       ? NULL
                       : xasprintf("argument Release: must be %s, which follows %s, is \"%.40s\"",
                                   releases[i + 1], from, to);
        }
    }
    return xasprintf("no known release follows \"%s\"", from);
}

static const char *first_vital(const struct strv *names)
{
    STRV vital = {0};
    strv_split(&vital, VITAL, " ");
    for (uint32_t i = 0; i < names->count; i++) {
        if (pkg_words_fit(&vital, names->list[i])) {
            return names->list[i];
        }
    }
    return NULL;
}

static char *check_vital(const struct apt_changes *changes)
{
    const char *removed = first_vital(&changes->removed), *kept = first_vital(&changes->kept);
    if (removed != NULL) {
        return xasprintf(
            "the upgrade would remove %s; if the node can do without it, remove it yourself",
            removed);
    }
    return kept == NULL ? NULL
                        : xasprintf("the upgrade would keep %s back; see apt-mark showhold", kept);
}

/* The version of base-files begins with the release's number. */
static char *check_arrival(const struct plugin_request *request, const struct apt_changes *all)
{
    CAU_OWNED char *from = node_os_release("VERSION_CODENAME");
    const char *to = plugin_argument(request, "Release", "");
    bool arrives = strcmp(from, to) == 0;
    for (uint32_t i = 0; !arrives && i < all->count; i++) {
        const struct apt_change *change = &all->list[i];
        arrives = strcmp(change->name, "base-files") == 0 &&
                  strtol(change->version, NULL, 10) == strtol(change->old, NULL, 10) + 1;
    }
    return arrives ? NULL
                   : xasprintf("apt would not install the base-files of %s; Debian's sources must "
                               "have the suite %s, and no preference may pin it",
                               to, from);
}

/* Before the first package: an interrupted upgrade can only be finished from the new sources. */
static char *commit(const struct plugin_request *request)
{
    CAU_OWNED char *from = node_os_release("VERSION_CODENAME");
    return sources_switch(from, plugin_argument(request, "Release", ""));
}

static const struct apt_release release = {.options = SOURCES_DRAFT_OPTIONS,
                                           .arrives = check_arrival,
                                           .check = check_vital,
                                           .commit = commit};

static void answer(const struct plugin_request *request)
{
    CAU_OWNED char *from = node_os_release("VERSION_CODENAME");
    const char *to = plugin_argument(request, "Release", "");
    CAU_OWNED char *why = check_step(from, to);
    if (why == NULL && request->verb == PLUGIN_SCAN) {
        why = sources_draft(from, to);
    }
    if (why != NULL) {
        plugin_say_failed(EINVAL, "%s", why);
    } else {
        apt_answer(request, &release);
    }
}

const struct plugin_builtin plugin_release = {
    .name = "release-upgrade",
    .capabilities = {.verbs = verbs,
                     .verb_count = ARRAY_SIZE(verbs),
                     .arguments = arguments,
                     .argument_count = ARRAY_SIZE(arguments)},
    .answer = answer,
};
