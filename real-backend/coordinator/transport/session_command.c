/* See session_command.h.
 *
 * The login shell may be csh or fish. All it has to understand is `exec sh -c '...' sh '...'`, with
 * no single quote, backslash, exclamation mark or line break inside. */
#include "real-backend/coordinator/session_command.h"

#include "core/driver/password.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/session_sudo.h"

#include <inttypes.h>
#include <stdlib.h>

#define HELPERS  "/var/lib/caucus/bin"
#define HELPER   HELPERS "/caucus-node-%016" PRIx64
#define PACKAGED "/usr/libexec/caucus/caucus-node"
#define LOCAL    "/usr/local/libexec/caucus/caucus-node"

/* The shell function `safe PATH` succeeds if only root can change PATH and the directories above
 * it, as far as they exist, before and after links are resolved. Otherwise $fix has the commands
 * that make it so. The rules are those of core/util/trust.h: a sticky directory will do, and so
 * will write access for root's own group, unless there is an ACL. */
#define SAFE_FUNCTION                                                                              \
    "walk() { p=$1; while test -n \"$p\"; do set -- $(ls -ldn \"$p\" 2>/dev/null); "               \
    "case $1:$4 in :*|l*|d????????[tT]*|?????w??[-]?:0|?????w??[-]?.:0) ;; "                       \
    "?????w*|????????w*) need \"chmod go-w $p\";; esac; "                                          \
    "test ${3:-0} = 0 || need \"chown -h root $p\"; "                                              \
    "case $p in */*) p=${p%%/*};; *) p=;; esac; done; }; "                                         \
    "need() { case \"$fix \" in *\"$1 \"*) ;; *) fix=$1${fix:+ && $fix};; esac; }; "               \
    "safe() { fix=; walk $1; r=$(readlink -m $1); test \"$r\" = $1 || walk \"$r\"; "               \
    "test -z \"$fix\"; }; "

#define CHECK_MACHINE                                                                              \
    "case $(uname -m) in %s) ;; *) echo \"" SESSION_OTHER_MACHINE "$(uname -m)\"; exit 1;; esac; "

/* Root needs no sudo, nor does a user who was given the helpers' folder. */
#define NEEDS_NO_SUDO "test $(id -u) -eq 0 || test -w " HELPERS " || test -w /var/lib/caucus"

/* sudo would pass on the user's umask and directory. */
#define RESET "umask 022; cd /; "

/* Prints its process id, and becomes the sudo that runs $1. The prompt ends with a line break. With
 * -k, the result does not depend on an earlier authentication, and no later sudo profits from it.
 */
#define START_SUDO                                                                                 \
    "echo $$ >&2; p=$(echo " SUDO_PROMPT "; echo .); "                                             \
    "exec sudo -S -k -p \"${p%%.}\" /bin/sh -c \"echo " SUDO_ROOT " >&2; " RESET "$1\""

/* Passes on the standard error of START_SUDO, and kills sudo at its second prompt. If sudo found
 * the end of its input there, pam_faillock would count a second failure. */
#define WATCH_SUDO                                                                                 \
    "read -r pid; asked=; while read -r line || test -n \"$line\"; do "                            \
    "case $line in *\"" SUDO_PROMPT "\") test -z \"$asked\" || kill -9 $pid; asked=1;; esac; "     \
    "echo \"$line\"; case $line in *\"" SUDO_ROOT "\") exec cat;; esac; done"

/* The node's side of session_sudo.h. `sudo -n` is not tried first, because sudo 1.9.9 starts an
 * authentication for it, which fails. Descriptor 4 carries sudo's exit status out of the pipeline.
 */
static char *as_root_with_password(const struct real_helper *helper, const char *script)
{
    return xasprintf("exec sh -c '" CHECK_MACHINE "if " NEEDS_NO_SUDO "; then echo " SUDO_ROOT
                     " >&2; eval \"$1\"; exit; fi; "
                     "echo " SUDO_READY " >&2; read -r turn || exit 1; exec 3>&1; "
                     "exit $({ { sh -c \"$2\" sh \"$1\" 2>&1 >&3 3>&- 4>&-; echo $? >&4; } | "
                     "{ " WATCH_SUDO "; } >&2 3>&- 4>&-; } 4>&1)' sh '%s' '" START_SUDO "'",
                     helper->machines, script);
}

/* Runs `script` on a machine that the helper fits, through sudo if that is needed. If sudo refuses
 * and no password was given, the script runs without it where the condition `unprivileged` holds.
 */
static char *as_root(const struct real_helper *helper, const char *script, const char *unprivileged)
{
    if (cau_password_line() != NULL) {
        return as_root_with_password(helper, script);
    }
    return xasprintf("exec sh -c '" CHECK_MACHINE "if " NEEDS_NO_SUDO "; then :; "
                     "elif why=$(sudo -n /bin/sh -c : 2>&1 </dev/null); then "
                     "exec sudo -n /bin/sh -c \"" RESET "$1\"; "
                     "elif %s; then :; "
                     "else set -f; echo \"user $(id -un) cannot become root there (\"$why\"); "
                     "allow sudo -n /bin/sh, use " CAU_PASSWORD_FLAG
                     " terminal, or log in as root\" >&2; exit 1; fi; "
                     "eval \"$1\"' sh '%s'",
                     helper->machines, unprivileged, script);
}

/* An installed helper is preferred if it is the same program: hardened nodes run no other. */
char *session_start_command(const struct real_helper *helper, enum cluster_kind kind)
{
    const char *word = kind_words[kind].option;
    CAU_OWNED char *option = word != NULL ? xasprintf(" %s", word) : xstrdup("");
    CAU_OWNED char *script = xasprintf(
        SAFE_FUNCTION
        "v=%016" PRIx64 "; h=" HELPER "; other=; "
        "for i in " PACKAGED " " LOCAL " " LOCAL "-$v; do test -x $i || continue; "
        "if safe $i; then test \"$($i --hash 2>/dev/null </dev/null)\" = $v && exec $i session%s; "
        "other=\"$other; $i is another build\"; "
        "else other=\"$other; $i is unsafe without $fix\"; fi; done; "
        "test $(id -u) -gt 0 || safe $h || { echo \"root does not start the helper, because "
        "another account could change it (delete $h if you do not trust that "
        "account)" SESSION_REMEDY "$fix\" >&2; exit 1; }; "
        "test -x $h || case $(ls -ld $h 2>/dev/null) in -rwxr-xr-x*) "
        "echo \"the helper cannot be executed, because " HELPERS " is mounted noexec$other; "
        "install the same Caucus package there, or move the helper" SESSION_REMEDY
        "install -D $h " LOCAL "-$v\" >&2; exit 1;; esac; "
        "test -e $h || exit 127; exec " HELPER " session%s",
        helper->hash, helper->hash, option, helper->hash, option);
    /* Looking needs no root: Pacemaker answers the group haclient, too. */
    CAU_OWNED char *may_look = xasprintf(
        "{ test -x " HELPER " || test -x " PACKAGED " || test -x " LOCAL " || test -x " LOCAL
        "-%016" PRIx64 "; }%s",
        helper->hash, helper->hash, kind == KIND_PACEMAKER ? " && id -Gn | grep -qw haclient" : "");
    return as_root(helper, script, may_look);
}

/* Nothing gets the name that is not whole and on the disk: a connection that breaks ends the input
 * as well, and after a power cut a name may be there before what it names. Not every `sync` takes a
 * file. */
char *session_copy_command(const struct real_helper *helper, size_t size)
{
    CAU_OWNED char *script = xasprintf(
        "umask 022; new=" HELPERS "/.%016" PRIx64 ".$$; mkdir -p " HELPERS " && "
        "cat >$new && test $(wc -c <$new) -eq %zu && chmod 755 $new && "
        "{ sync $new 2>/dev/null || sync; } && mv -f $new " HELPER " || { rm -f $new; exit 1; }",
        helper->hash, size, helper->hash);
    return as_root(helper, script, "false");
}

char **session_argv(const struct real_cluster *cluster, char *host, char *command)
{
    static char verb[] = "session", dashes[] = "--", dash_p[] = "-p";
    size_t words = 0, count = 0;
    while (cluster->ssh[words] != NULL) {
        words++;
    }
    char **argv = xcalloc(words + 6, sizeof *argv);
    if (*host == '\0') {
        argv[count++] = cluster->helper;
        argv[count++] = verb;
        argv[count++] = (char *)(uintptr_t)kind_words[cluster->kind].option;
    } else {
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
