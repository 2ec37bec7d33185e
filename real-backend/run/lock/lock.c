/* `caucus lock`: the cluster's lock in a person's hands, or in those of another updater.
 *
 * Like every lock it expires after an hour of silence: `take` again renews it, `take ... --
 * COMMAND` does so by itself. */
#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "core/util/text.h"
#include "core/util/units.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/lock/hold.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static bool has_expired(const struct cau_lock *lock)
{
    return run_now() - lock->stamp >= CAU_LOCK_EXPIRY_MS;
}

/* ---- show ----------------------------------------------------------------------------------- */

static void show_json(const struct grip *grip, const struct run_holder *holder)
{
    const struct cau_lock *lock = &grip->answer.snapshot.lock;
    struct cau_text text;
    char guid[37], when[32];
    cau_text_init(&text);
    cau_text_say(&text, "{\"ClusterName\":");
    cau_text_quote(&text, capture_name(&grip->answer));
    cau_text_printf(&text, ",\"Phase\":\"%s\",\"Epoch\":%" PRIu64,
                    cau_word(&cau_words_lock_phase, lock->phase), lock->epoch);
    if (lock->phase != CAU_LOCK_FREE) {
        cau_text_printf(&text, ",\"OrchestratorGuid\":\"%s\"", cau_word_guid(lock->owner, guid));
        cau_text_printf(&text, ",\"RunId\":\"%s\"", cau_word_guid(lock->run, guid));
        cau_text_printf(&text, ",\"Timestamp\":\"%s\",\"Expired\":%s,\"Own\":%s",
                        cau_word_time(lock->stamp, when), has_expired(lock) ? "true" : "false",
                        grip_is_ours(grip) ? "true" : "false");
        run_holder_say(holder, &text);
    }
    cau_text_say(&text, "}\n");
    fputs(text.data, stdout);
    cau_text_done(&text);
}

static void show_text(const struct grip *grip, const struct run_holder *holder)
{
    const struct cau_lock *lock = &grip->answer.snapshot.lock;
    char guid[37], when[32], age[RUN_AGO];
    printf("Cluster           %s\n", capture_name(&grip->answer));
    printf("Lock              %s%s\n",
           lock->phase == CAU_LOCK_FREE      ? "free"
           : lock->phase == CAU_LOCK_CLAIMED ? "claimed, not yet held"
                                             : "held",
           grip_is_ours(grip) ? ", by you" : "");
    printf("Epoch             %" PRIu64 "\n", lock->epoch);
    if (lock->phase == CAU_LOCK_FREE) {
        return;
    }
    printf("OrchestratorGuid  %s\n", cau_word_guid(lock->owner, guid));
    if (lock->run.hi != 0 || lock->run.lo != 0) {
        printf("RunId             %s\n", cau_word_guid(lock->run, guid));
    }
    if (holder->since > 0) {
        printf("Since             %s\n", cau_word_time(holder->since, when));
    }
    printf("Last seen         %s ago%s\n", run_ago(run_now() - lock->stamp, age),
           has_expired(lock) ? "; expired" : "");
    if (*holder->who != '\0') {
        printf("By                %s\nBecause           %s\n", holder->who,
               *holder->why != '\0' ? holder->why : "no reason given");
    }
}

static int show(const struct grip *grip)
{
    struct run_holder holder;
    bool read = run_holder_read(&holder, &grip->answer.snapshot);
    if (read && !grip->request->quiet) {
        (grip->request->json ? show_json : show_text)(grip, &holder);
    }
    run_holder_done(&holder);
    return !read                   ? run_say_why(grip->request, NULL, CAU_EXIT_INTERNAL)
           : grip_is_foreign(grip) ? CAU_EXIT_LOCKED
                                   : 0;
}

/* ---- the whole ------------------------------------------------------------------------------ */

static int act(struct grip *grip)
{
    const struct run_request *request = grip->request;
    if (strcmp(request->word, "show") == 0) {
        return show(grip);
    }
    if (strcmp(request->word, "release") == 0) {
        return grip_release(grip);
    }
    run_hold_catch_signals();
    return request->rest != NULL ? run_hold(grip, request->rest) : grip_take(grip);
}

int run_cmd_lock(struct run_request *request)
{
    struct grip grip = {.request = request, .why = request->options.reason};
    bool is_take = strcmp(request->word, "take") == 0;
    if (!is_take && strcmp(request->word, "show") != 0 && strcmp(request->word, "release") != 0) {
        run_say(request, "%s: must be show, take or release", request->word);
        return CAU_EXIT_USAGE;
    }
    if (request->rest != NULL && (!is_take || request->rest[0] == NULL)) {
        run_say(request, is_take ? "--: expected a command" : "--: works only with take");
        return CAU_EXIT_USAGE;
    }
    if (request->wait_ms > 0 && !is_take) {
        run_say(request, "--wait: works only with take");
        return CAU_EXIT_USAGE;
    }
    int code = run_reach(request, &grip.cluster, &grip.answer);
    if (code != 0) {
        return code;
    }
    grip.lock = grip.answer.snapshot.lock;
    grip.lock_text = xstrdup(grip.answer.snapshot.lock_text);
    grip.self = run_hold_self(&grip.lock);
    code = grip.lock_text != NULL ? act(&grip) : run_say_why(request, NULL, CAU_EXIT_INTERNAL);
    free(grip.lock_text);
    real_answer_done(&grip.answer);
    real_cluster_done(&grip.cluster);
    return code;
}
