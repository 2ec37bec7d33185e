/* How ssh is called: which destination, and which options.
 *
 * ssh takes the first value of a setting that it meets, but the last of -a and -A. So what nobody
 * may change stands before the user's own words, or as such an option after them; our defaults
 * stand after them as well. */
#include "real-backend/coordinator/cluster_making.h"

#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "core/util/owned.h"
#include "core/util/units.h"

#include <string.h>

/* ---- the destination ------------------------------------------------------------------------ */

bool cluster_is_destination(const char *text)
{
    if (*text == '\0' || *text == '-' || strlen(text) > 512) {
        return false;
    }
    for (; *text != '\0'; text++) {
        if ((unsigned char)*text <= ' ' || *text == 0x7f) {
            return false;
        }
    }
    return true;
}

static bool is_port(const char *text)
{
    return strlen(text) < 6 && cau_whole_read(text, 1, 65535, &(uint64_t){0});
}

bool cluster_is_address(const char *text)
{
    CAU_OWNED char *copy = cluster_is_destination(text) ? xstrdup(text) : NULL;
    const char *port = copy != NULL ? real_destination_split(copy) : NULL;
    return copy != NULL && cluster_is_destination(copy) && (port == NULL || is_port(port));
}

/* User and port are the same on the other nodes, whose names the cluster tells. */
static bool take_destination(struct making *making, char *text)
{
    const char *spelled = making->cluster->spelled;
    char *at = strrchr(text, '@'), *host = at != NULL ? at + 1 : text;
    size_t size = strlen(host);
    if (size > 0 && host[size - 1] == '/') { /* of an ssh:// */
        host[size - 1] = '\0';
    }
    const char *port = real_destination_split(host);
    if (!cluster_is_destination(host) || strchr(host, '/') != NULL) {
        return cluster_fail(making, CAU_EXIT_USAGE, "CLUSTER: no host%s in \"%s\"",
                            at != NULL ? " after the @" : "", spelled);
    }
    if (port != NULL && !is_port(port)) {
        return cluster_fail(making, CAU_EXIT_USAGE,
                            "CLUSTER: the port must be a number from 1 to 65535, is "
                            "\"%s\"",
                            port);
    }
    if (at != NULL && at != text) {
        strv_add(&making->options, "-l");
        strv_add_n(&making->options, text, (size_t)(at - text));
    }
    if (port != NULL) {
        strv_add(&making->options, "-p");
        strv_add(&making->options, port);
    }
    cluster_add_contact(making, host);
    return true;
}

bool cluster_read_destination(struct making *making, const char *spelled)
{
    if (!cluster_is_destination(spelled)) {
        return cluster_fail(making, CAU_EXIT_USAGE,
                            "CLUSTER must be a cluster file, [USER@]HOST, local or "
                            "testbed, is \"%s\"",
                            spelled);
    }
    CAU_OWNED char *text = xstrdup(spelled + (starts_with(spelled, "ssh://") ? 6 : 0));
    return take_destination(making, text);
}

/* ---- the options ---------------------------------------------------------------------------- */

/* USER[:KEYFILE], never a password: a user has no colon. */
static bool put_credential(struct making *making, struct strv *ssh)
{
    const char *text = making->credential;
    size_t size = strcspn(text, ":");
    CAU_OWNED char *user = xstrndup(text, size);
    if (!cluster_is_destination(user) || strchr(user, '@') != NULL ||
        (text[size] == ':' && text[size + 1] == '\0')) {
        return cluster_fail(making, CAU_EXIT_USAGE,
                            "credential: must be USER or USER:KEYFILE, is \"%s\"", text);
    }
    strv_add(ssh, "-l");
    strv_add(ssh, user);
    if (text[size] == ':') {
        strv_add(ssh, "-i");
        strv_add(ssh, text + size + 1);
        strv_split(ssh, "-o IdentitiesOnly=yes", " ");
    }
    return true;
}

static bool load_password(struct making *making)
{
    CAU_OWNED char *why = NULL;
    int code = cau_password_load(&why);
    return code == 0 || cluster_fail(making, code, "%s", why);
}

bool cluster_make_ssh(struct making *making)
{
    /* Nobody is there to type a password. A node gets nothing of this machine's: no agent, no
     * display, no Kerberos ticket, no port or tunnel. Jump hosts are connections of their own, with
     * the options that the user's configuration gives them. */
    static const char first[] = "ssh -o BatchMode=yes -o ClearAllForwardings=yes";
    /* A dead node is noticed within seconds; the membership notices it before. A connection that is
     * there already may be shared, but ours is not left to others: they would miss their agent. */
    static const char last[] = "-o ConnectTimeout=3 -o ServerAliveInterval=2 "
                               "-o ServerAliveCountMax=3 -o ControlMaster=no -T -a -x -k";
    struct strv ssh = {0};
    strv_split(&ssh, first, " ");
    bool valid = making->credential == NULL || put_credential(making, &ssh);
    strv_add_all(&ssh, &making->options);
    strv_split(&ssh, last, " ");
    making->cluster->ssh = ssh.list;
    return valid && load_password(making);
}
