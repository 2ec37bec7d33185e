/* How ssh is called: which destination, and which options.
 *
 * ssh takes the first value of a setting that it meets, but the last of -a and -A. So what nobody
 * may change stands before the user's own words, or as such an option after them; our defaults
 * stand after them as well. */
#include "real-backend/seam/cluster_making.h"

#include "core/driver/exit.h"
#include "core/util/owned.h"

#include <stdlib.h>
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
    size_t digits = strspn(text, "0123456789");
    long port = digits > 0 && digits < 6 && text[digits] == '\0' ? strtol(text, NULL, 10) : 0;
    return port > 0 && port < 65536;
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
        return cluster_fail(
            making, CAU_EXIT_USAGE,
            xasprintf("CLUSTER: no host%s in \"%s\"", at != NULL ? " after the @" : "", spelled));
    }
    if (port != NULL && !is_port(port)) {
        return cluster_fail(making, CAU_EXIT_USAGE,
                            xasprintf("CLUSTER: the port must be a number from 1 to 65535, is "
                                      "\"%s\"",
                                      port));
    }
    if (at != NULL) {
        *at = '\0';
    }
    return (at == NULL || at == text ||
            (cluster_add_option(making, "-l") && cluster_add_option(making, text))) &&
           (port == NULL ||
            (cluster_add_option(making, "-p") && cluster_add_option(making, port))) &&
           cluster_add_contact(making, host);
}

bool cluster_read_destination(struct making *making, const char *spelled)
{
    if (!cluster_is_destination(spelled)) {
        return cluster_fail(making, CAU_EXIT_USAGE,
                            xasprintf("CLUSTER must be a cluster file, [USER@]HOST, local or "
                                      "testbed, is \"%s\"",
                                      spelled));
    }
    CAU_OWNED char *text = xstrdup(spelled + (strncmp(spelled, "ssh://", 6) == 0 ? 6 : 0));
    return text != NULL ? take_destination(making, text) : cluster_no_memory(making);
}

/* ---- the options ---------------------------------------------------------------------------- */

static bool put(struct making *making, size_t *count, const char *word)
{
    bool added = cluster_add_word(making, &making->cluster->ssh, *count, word);
    *count += added;
    return added;
}

static bool put_all(struct making *making, size_t *count, const char *const *words, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (!put(making, count, words[i])) {
            return false;
        }
    }
    return true;
}

/* USER[:KEYFILE], never a password: a user has no colon. */
static bool put_credential(struct making *making, size_t *count)
{
    const char *text = making->credential;
    size_t size = strcspn(text, ":");
    CAU_OWNED char *user = xstrndup(text, size);
    bool good = user != NULL && size > 0 && cluster_is_destination(user) &&
                strchr(user, '@') == NULL && (text[size] == '\0' || text[size + 1] != '\0');
    if (!good) {
        cluster_fail(making, CAU_EXIT_USAGE,
                     xasprintf("credential: must be USER or USER:KEYFILE, is \"%s\"", text));
    }
    good = good && put(making, count, "-l") && put(making, count, user);
    if (good && text[size] == ':') {
        good = put(making, count, "-i") && put(making, count, text + size + 1) &&
               put(making, count, "-o") && put(making, count, "IdentitiesOnly=yes");
    }
    return good;
}

bool cluster_make_ssh(struct making *making)
{
    /* Nobody is there to type a password. A node gets nothing of this machine's: no agent, no
     * display, no Kerberos ticket, no port or tunnel. Jump hosts are connections of their own, with
     * the options that the user's configuration gives them. */
    static const char *const first[] = {
        "ssh", "-o", "BatchMode=yes", "-o", "ClearAllForwardings=yes",
    };
    /* A dead node is noticed within seconds; the membership notices it before. A connection that is
     * there already may be shared, but ours is not left to others: they would miss their agent. */
    static const char *const last[] = {
        "-o", "ConnectTimeout=3",
        "-o", "ServerAliveInterval=2",
        "-o", "ServerAliveCountMax=3",
        "-o", "ControlMaster=no",
        "-T", "-a",
        "-x", "-k",
    };
    size_t count = 0;
    return put_all(making, &count, first, sizeof first / sizeof first[0]) &&
           (making->credential == NULL || put_credential(making, &count)) &&
           put_all(making, &count, (const char *const *)making->user_words, making->user_count) &&
           put_all(making, &count, last, sizeof last / sizeof last[0]);
}
