/* See hold.h.
 *
 * Each command has a key of its own, so that a second one of the same account meets a lock that is
 * another's. The command finds the key in its environment: what it does with the lock itself is
 * done as the holder. A lock that the account had taken by hand before is passed on to the command
 * and comes back after it: freed is only what was taken here. */
#include "real-backend/run/lock/hold.h"

#include "core/driver/exit.h"
#include "core/driver/words.h"

#include <errno.h>
#include <unistd.h>
#include <uv.h>

#define KEY "CAUCUS_LOCK_KEY" /* in the command's environment */

static volatile sig_atomic_t child; /* its process id, 0 = none runs */

/* A terminal tells the command itself. */
static void on_signal(int number, siginfo_t *info, void *unused)
{
    (void)unused;
    grip_signal = number;
    if (child > 0 && info->si_code <= 0) {
        kill(child, number);
    }
}

void run_hold_catch_signals(void)
{
    static const int numbers[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
    struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO};
    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        sigaction(numbers[i], &action, NULL);
    }
}

struct cau_guid run_hold_self(const struct cau_lock *lock)
{
    const char *key = getenv(KEY);
    struct cau_guid guid;
    bool holds =
        key != NULL && cau_guid_by_word(key, strlen(key), &guid) && run_lock_is_owned(lock, guid);
    return holds ? guid : grip_account();
}

/* ---- the command ---------------------------------------------------------------------------- */

struct attending {
    struct grip *grip;
    uv_process_t child;
    uv_timer_t beat;
    int code;
    bool lost;
};

static void on_exit_of(uv_process_t *process, int64_t status, int signal)
{
    struct attending *attending = process->data;
    child = 0;
    attending->code = signal != 0 ? 128 + signal : (int)status;
    uv_timer_stop(&attending->beat);
    uv_close((uv_handle_t *)&attending->beat, NULL);
    uv_close((uv_handle_t *)process, NULL);
}

/* A lock that was lost, or that anybody may take for expired by now, ends the command. */
static void on_beat(uv_timer_t *timer)
{
    struct attending *attending = timer->data;
    struct grip *grip = attending->grip;
    if (attending->lost) {
        return;
    }
    int code = grip_renew(grip);
    bool expired = code != 0 && run_lock_has_expired(&grip->lock);
    if (code == CAU_EXIT_LOCKED || expired) {
        run_say(grip->request, "the lock %s: asking the command to stop",
                expired ? "could not be renewed for an hour" : "was taken by somebody else");
        attending->lost = true;
        uv_process_kill(&attending->child, SIGTERM);
    }
}

/* Runs the command, its three streams ours, and keeps the lock alive. */
static int attend(struct attending *attending, char **argv)
{
    uv_loop_t loop;
    uv_stdio_container_t streams[3];
    uv_process_options_t options = {
        .file = argv[0], .args = argv, .stdio = streams, .stdio_count = 3, .exit_cb = on_exit_of};
    for (int i = 0; i < 3; i++) {
        streams[i] = (uv_stdio_container_t){.flags = UV_INHERIT_FD, .data = {.fd = i}};
    }
    int rc = uv_loop_init(&loop);
    if (rc != 0) {
        run_say(attending->grip->request, "cannot create an event loop: %s", uv_strerror(rc));
        return CAU_EXIT_INTERNAL;
    }
    uv_timer_init(&loop, &attending->beat);
    attending->beat.data = attending->child.data = attending;
    rc = uv_spawn(&loop, &attending->child, &options);
    if (rc == 0) {
        child = attending->child.pid;
        uv_timer_start(&attending->beat, on_beat, CAU_LOCK_HEARTBEAT_MS, CAU_LOCK_HEARTBEAT_MS);
        if (grip_signal != 0) { /* it came before there was a command to pass it on to */
            uv_process_kill(&attending->child, grip_signal);
        }
    } else {
        run_say(attending->grip->request, "%s: cannot be started: %s", argv[0], uv_strerror(rc));
        attending->code = rc == UV_ENOENT ? 127 : 126;
        uv_close((uv_handle_t *)&attending->beat, NULL);
        uv_close((uv_handle_t *)&attending->child, NULL);
    }
    uv_run(&loop, UV_RUN_DEFAULT);
    uv_loop_close(&loop);
    return attending->lost ? CAU_EXIT_LOCKED : attending->code;
}

/* ---- the lock around it --------------------------------------------------------------------- */

/* Part of a command that holds the lock already: nothing to take, and nothing to free. */
static int run_inside(const struct grip *grip, char **argv)
{
    execvp(argv[0], argv);
    int code = errno == ENOENT ? 127 : 126;
    run_say(grip->request, "%s: cannot be started: %s", argv[0], strerror(errno));
    return code;
}

int run_hold(struct grip *grip, char **argv)
{
    struct attending attending = {.grip = grip};
    char key[37];
    grip->lender = grip_account();
    bool inside = grip->self.hi != grip->lender.hi || grip->self.lo != grip->lender.lo;
    if (inside) {
        return run_inside(grip, argv);
    }
    if (run_draw_guid(grip->request, &grip->self) != 0) {
        return CAU_EXIT_INTERNAL;
    }
    grip->process = getpid();
    CAU_OWNED char *words = xasprintf("runs %s", basename(argv[0]));
    grip->why = grip->why != NULL ? grip->why : words;
    int code = grip_take(grip);
    if (code == 0) {
        setenv(KEY, cau_word_guid(grip->self, key), 1);
        code = attend(&attending, argv);
        int freed = attending.lost ? 0 : grip_release(grip);
        code = code != 0 ? code : freed;
    }
    return code;
}
