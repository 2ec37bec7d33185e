/* CLUSTER: see cluster.h. Cluster files are read in cluster_file.c, the ssh command is put together
 * in cluster_ssh.c. */
#include "real-backend/coordinator/cluster.h"

#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/trust.h"
#include "real-backend/coordinator/cluster_making.h"

#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/utsname.h>
#include <unistd.h>

bool cluster_fail(struct making *making, int rc, const char *format, ...)
{
    if (making->rc == 0) {
        va_list args;
        va_start(args, format);
        making->rc = rc;
        making->why = xvasprintf(format, args);
        va_end(args);
    }
    return false;
}

void cluster_add_contact(struct making *making, const char *destination)
{
    *ARRAY_APPEND(making->cluster->contacts, making->cluster->contact_count) = xstrdup(destination);
}

void cluster_add_address(struct making *making, const char *node, const char *destination)
{
    *ARRAY_APPEND(making->cluster->addresses, making->cluster->address_count) =
        (struct real_address){xstrdup(node), xstrdup(destination)};
}

/* ---- the other spellings ---- */

static bool from_here(struct making *making)
{
    struct utsname name;
    if (uname(&name) < 0) {
        return cluster_fail(making, CAU_EXIT_INTERNAL, "this machine's name is not known: %s",
                            strerror(errno));
    }
    cluster_add_contact(making, "");
    cluster_add_address(making, name.nodename, "");
    return true;
}

/* The way to a testbed's nodes is a command that ssh gives to $SHELL. One that reads the user's
 * start-up files for it (bash does where its input is a socket) takes many times as long as the
 * connection. */
static bool from_testbed(struct making *making)
{
    setenv("SHELL", "/bin/sh", 1);
    const char *named = getenv("CAUCUS_TESTBED"), *cache = getenv("XDG_CACHE_HOME");
    /* `sudo caucus testbed up` leaves it to whoever called sudo */
    const struct passwd *sudoer =
        cau_trust_caller() != geteuid() ? getpwuid(cau_trust_caller()) : NULL;
    const char *home = sudoer != NULL ? sudoer->pw_dir : getenv("HOME");
    CAU_OWNED char *path = NULL;
    if (named != NULL && *named != '\0') {
        path = xasprintf("%s/cluster.json", named);
    } else if (sudoer == NULL && cache != NULL && *cache == '/') {
        path = xasprintf("%s/caucus/current-testbed/cluster.json", cache);
    } else {
        path = xasprintf("%s/.cache/caucus/current-testbed/cluster.json", home == NULL ? "" : home);
    }
    if (access(path, R_OK) != 0) {
        return cluster_fail(making, CAU_EXIT_UNREACHABLE,
                            "no testbed is running here (%s: %s); `caucus testbed up` starts one",
                            path, strerror(errno));
    }
    return cluster_read_file(making, path);
}

static bool find_helper(struct making *making)
{
    /* installed; a build's programs; a build's other programs */
    static const char *const places[] = {"../libexec/caucus/caucus-node", "caucus-node",
                                         "../bin/caucus-node"};
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        char *path = cau_beside(places[i]);
        if (path == NULL) {
            return cluster_fail(making, CAU_EXIT_INTERNAL, "/proc/self/exe: cannot be read: %s",
                                strerror(errno));
        }
        if (access(path, R_OK | X_OK) == 0) {
            making->cluster->helper = path;
            return true;
        }
        free(path);
    }
    CAU_OWNED char *first = cau_beside(places[0]);
    return cluster_fail(
        making, CAU_EXIT_INTERNAL,
        "caucus-node, which runs on the nodes, is not installed with this program (%s)",
        first != NULL ? first : places[0]);
}

/* ---- life ---- */

static bool make(struct making *making)
{
    const char *spelled = making->cluster->spelled;
    bool known = strcmp(spelled, "local") == 0     ? from_here(making)
                 : strcmp(spelled, "testbed") == 0 ? from_testbed(making)
                 : real_cluster_is_file(spelled)   ? cluster_read_file(making, spelled)
                                                   : cluster_read_destination(making, spelled);
    size_t machines = MAX(making->cluster->contact_count, making->cluster->address_count);
    if (known && making->cluster->kind == KIND_MACHINE && machines != 1) {
        return cluster_fail(making, CAU_EXIT_USAGE,
                            "without Pacemaker only one machine can be updated, but %s lists %zu",
                            spelled, machines);
    }
    return known && cluster_make_ssh(making) && find_helper(making);
}

int real_cluster_init(struct real_cluster *ret, const char *spelled, const char *credential,
                      const char *backend, char **reterr_why)
{
    *ret = (struct real_cluster){.spelled = xstrdup(spelled),
                                 .kind = kind_of_backend(backend),
                                 .detects_kind = backend == NULL};
    struct making making = {.cluster = ret, .credential = credential};
    make(&making);
    strv_clear(&making.options);
    free(making.dir);
    *reterr_why = making.why;
    if (making.rc != 0) {
        real_cluster_done(ret);
    }
    return making.rc;
}

void real_cluster_done(struct real_cluster *cluster)
{
    for (size_t i = 0; i < cluster->contact_count; i++) {
        free(cluster->contacts[i]);
    }
    for (size_t i = 0; i < cluster->address_count; i++) {
        free(cluster->addresses[i].node);
        free(cluster->addresses[i].destination);
    }
    for (size_t i = 0; cluster->ssh != NULL && cluster->ssh[i] != NULL; i++) {
        free(cluster->ssh[i]);
    }
    free(cluster->contacts);
    free(cluster->addresses);
    free(cluster->ssh);
    free(cluster->spelled);
    free(cluster->expected_name);
    free(cluster->helper);
    free(cluster->patroni_cluster);
    *cluster = (struct real_cluster){0};
}

const char *real_cluster_destination(const struct real_cluster *cluster, const char *node)
{
    for (size_t i = 0; i < cluster->address_count; i++) {
        if (strcmp(cluster->addresses[i].node, node) == 0) {
            return cluster->addresses[i].destination;
        }
    }
    return node;
}
