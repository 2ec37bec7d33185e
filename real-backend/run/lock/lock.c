/* `caucus lock`: the cluster's lock in a person's hands, or in those of another updater.
 *
 * Like every lock it expires after an hour of silence: `take` again renews it, `take ... --
 * COMMAND` does so by itself. */
#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/lock/hold.h"

#include <inttypes.h>

/* ---- show ----------------------------------------------------------------------------------- */

static void show_json(const struct grip *grip, const struct run_holder *holder)
{
    const struct cau_lock *lock = &grip->answer.snapshot.lock;
    char guid[37], when[32];
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "ClusterName", capture_name(&grip->answer));
    json_put_string(&json, "Phase", cau_word(&cau_words_lock_phase, lock->phase));
    json_put_uint(&json, "Epoch", lock->epoch);
    if (lock->phase != CAU_LOCK_FREE) {
        json_put_string(&json, "OrchestratorGuid", cau_word_guid(lock->owner, guid));
        json_put_string(&json, "RunId", cau_word_guid(lock->run, guid));
        json_put_string(&json, "Timestamp", cau_word_time(lock->stamp, when));
        json_put_bool(&json, "Expired", run_lock_has_expired(lock));
        json_put_bool(&json, "Own", grip_is_ours(grip));
        run_holder_put(holder, &json);
    }
    json_end(&json);
    puts(text.data);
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
    if (run_lock_is_run(lock)) {
        printf("RunId             %s\n", cau_word_guid(lock->run, guid));
    }
    if (holder->since > 0) {
        printf("Since             %s\n", cau_word_time(holder->since, when));
    }
    printf("Last seen         %s ago%s\n", run_ago(run_now() - lock->stamp, age),
           run_lock_has_expired(lock) ? "; expired" : "");
    if (*holder->who != '\0') {
        printf("By                %s\nReason            %s\n", holder->who,
               *holder->why != '\0' ? holder->why : "no reason given");
    }
}

static int show(const struct grip *grip)
{
    RUN_HOLDER holder = run_holder_read(&grip->answer.snapshot);
    if (!grip->request->quiet) {
        (grip->request->json ? show_json : show_text)(grip, &holder);
    }
    return grip_is_foreign(grip) ? CAU_EXIT_LOCKED : 0;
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
    grip_read_lock(&grip);
    grip.self = run_hold_self(&grip.lock);
    code = act(&grip);
    free(grip.lock_text);
    real_answer_done(&grip.answer);
    real_cluster_done(&grip.cluster);
    return code;
}
