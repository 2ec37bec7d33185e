/* See session_command.h.
 *
 * The login shell may be csh or fish. All it has to understand is `exec sh -c '...' sh '...'`, with
 * no single quote, backslash, exclamation mark or line break inside. */
#include "real-backend/seam/session_command.h"

#include "core/shell/owned.h"

#include <inttypes.h>
#include <stdlib.h>

#define HELPERS "/var/lib/caucus/bin"
#define HELPER  HELPERS "/caucus-node-%016" PRIx64

/* Runs `script` on a machine that the helper fits: directly for root and for a user who was given
 * the helpers' folder, otherwise through sudo. If sudo refuses, the script runs without it where
 * the condition `unprivileged` holds. sudo would pass on the user's umask and directory. */
static char *as_root(const struct real_helper *helper, const char *script, const char *unprivileged)
{
    if (script == NULL || unprivileged == NULL) {
        return NULL;
    }
    return cau_sentence("exec sh -c 'case $(uname -m) in %s) ;; "
                        "*) echo \"" SESSION_OTHER_MACHINE "$(uname -m)\"; exit 1;; esac; "
                        "if test $(id -u) -eq 0 || test -w " HELPERS
                        " || test -w /var/lib/caucus; then :; "
                        "elif why=$(sudo -n /bin/sh -c : 2>&1 </dev/null); then "
                        "exec sudo -n /bin/sh -c \"umask 022; cd /; $1\"; "
                        "elif %s; then :; "
                        "else set -f; echo \"user $(id -un) cannot become root there (\"$why\"); "
                        "allow sudo -n /bin/sh, or log in as root\" >&2; exit 1; fi; "
                        "eval \"$1\"' sh '%s'",
                        helper->machines, unprivileged, script);
}

char *session_start_command(const struct real_helper *helper, bool clusterless)
{
    CAU_OWNED char *script = cau_sentence("exec " HELPER " session%s", helper->hash,
                                          clusterless ? " --clusterless" : "");
    /* Looking needs no root: Pacemaker answers the group haclient, too. */
    CAU_OWNED char *may_look = cau_sentence("test -x " HELPER "%s", helper->hash,
                                            clusterless ? "" : " && id -Gn | grep -qw haclient");
    return as_root(helper, script, may_look);
}

/* Nothing gets the name that is not whole and on the disk: a connection that breaks ends the input
 * as well, and after a power cut a name may be there before what it names. Not every `sync` takes a
 * file. */
char *session_copy_command(const struct real_helper *helper, size_t size)
{
    CAU_OWNED char *script = cau_sentence(
        "umask 022; new=" HELPERS "/.%016" PRIx64 ".$$; mkdir -p " HELPERS " && "
        "cat >$new && test $(wc -c <$new) -eq %zu && chmod 755 $new && "
        "{ sync $new 2>/dev/null || sync; } && mv -f $new " HELPER " || { rm -f $new; exit 1; }",
        helper->hash, size, helper->hash);
    return as_root(helper, script, "false");
}

char **session_argv(const struct real_cluster *cluster, char *host, char *command)
{
    static char verb[] = "session", option[] = "--clusterless", dashes[] = "--", dash_p[] = "-p";
    size_t words = 0, count = 0;
    while (cluster->ssh[words] != NULL) {
        words++;
    }
    char **argv = calloc(words + 6, sizeof *argv);
    if (argv != NULL && *host == '\0') {
        argv[count++] = cluster->helper;
        argv[count++] = verb;
        argv[count++] = cluster->clusterless ? option : NULL;
    } else if (argv != NULL) {
        char *port = real_destination_split(host);
        argv[count++] = cluster->ssh[0];
        if (port != NULL) { /* ssh takes the first one it meets */
            argv[count++] = dash_p;
            argv[count++] = port;
        }
        for (size_t i = 1; i < words; i++) {
            argv[count++] = cluster->ssh[i];
        }
        argv[count++] = dashes;
        argv[count++] = host;
        argv[count++] = command;
    }
    return argv;
}
