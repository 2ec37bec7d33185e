/* Journals, and progress records (inputs that begin with "CAUP"). A journal that was read, written
 * and read again is the same, and its replay does not crash. */
#include "core/driver/journal.h"

#include "core/driver/fields.h"
#include "tests/fuzz/fuzz.h"
#include "tests/lib/puppet.h"

#define PLAN_COUNT_MAX 1000000
#define NODES          3 /* as in the seeds */
#define HOUR_MS        3600000

struct entry {
    const struct cau_event *event;
    const char *line;
    size_t size;
    bool torn;
};

static int next_entry(struct cau_journal_reader *reader, struct entry *entry, char **error)
{
    return cau_journal_next(reader, &entry->event, &entry->line, &entry->size, &entry->torn, error);
}

/* The entries up to the first damaged one, as this version writes them; or NULL and an error. */
static char *rewrite(const char *text, size_t size, char **error)
{
    struct cau_journal_reader *reader = cau_journal_open(text, size, error);
    if (reader == NULL) {
        return NULL;
    }
    struct cau_sink_memory out;
    struct entry entry;
    cau_sink_memory_init(&out);
    cau_journal_header(&out.sink, cau_journal_plan(reader), cau_journal_names(reader),
                       cau_journal_label(reader));
    int kind;
    for (uint64_t seq = 1; (kind = next_entry(reader, &entry, error)) > 0; seq++) {
        int rc = kind == CAU_JOURNAL_EVENT
                     ? cau_journal_event(&out.sink, seq, entry.event)
                     : cau_journal_action(&out.sink, seq, cau_journal_action_of(reader));
        assert(rc == 0);
    }
    cau_journal_free(reader);
    return out.data;
}

/* Replay allocates what the plan asks for if the machine has it, which may exceed the fuzzer's
 * limit. */
static bool plan_is_small(const char *journal)
{
    CAU_OWNED char *error = NULL;
    struct cau_journal_reader *reader = cau_journal_open(journal, strlen(journal), &error);
    const struct cau_plan *plan = cau_journal_plan(reader);
    bool small =
        plan->max_actions_per_step <= PLAN_COUNT_MAX && plan->max_updates_total <= PLAN_COUNT_MAX;
    cau_journal_free(reader);
    return small;
}

static void read_journal(const char *data, size_t size)
{
    CAU_OWNED char *error = NULL, *second_error = NULL, *replay_error = NULL;
    CAU_OWNED char *first = rewrite(data, size, &error);
    if (first == NULL) {
        assert(error != NULL);
        return;
    }
    CAU_OWNED char *second = rewrite(first, strlen(first), &second_error);
    fuzz_assert_accepted(second != NULL && second_error == NULL, first, second_error);
    fuzz_assert_equal(first, second);
    struct cau_replayed replayed; /* of the copy, which has this core's version */
    if (plan_is_small(first)) {
        cau_replay(first, strlen(first), NULL, &replayed, &replay_error);
    }
}

/* What the core records goes into its journal, which must stay readable. */
static void check_record(const struct cau_record *record)
{
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    CAU_TEXT(line);
    struct cau_json json;
    struct cau_record again;
    cau_fields_write(&line, &cau_fields_record, record);
    cau_json_init(&json, line.data, line.size);
    bool accepted = cau_fields_read(&json, &cau_fields_record, &again, &pool, NODES);
    fuzz_assert_accepted(accepted, line.data, json.why);
}

/* A coordinator finds the record in the lock of a dead one, and continues that run for an hour. */
static void take_over(const char *record, size_t size)
{
    static struct puppet puppet;
    puppet_default(&puppet, NODES);
    puppet.plan.takeover = CAU_TAKEOVER_NOW;
    puppet.lock = (struct cau_lock){
        .phase = CAU_LOCK_HELD, .epoch = 1, .owner = {3, 3}, .run = {4, 4}, .stamp = puppet.now};
    puppet.progress_size = size < sizeof puppet.progress ? size : sizeof puppet.progress;
    memcpy(puppet.progress, record, puppet.progress_size);
    puppet.on_record = check_record;
    puppet_init(&puppet);
    puppet_event(&puppet, CAU_EV_START);
    puppet_run(&puppet, puppet.now + HOUR_MS);
    puppet_done(&puppet);
}

static void read_progress(const char *record, size_t size)
{
    cau_msec began;
    struct cau_rest rest;
    cau_progress_began(record, size, &began);
    cau_progress_paused(record, size);
    cau_progress_stopping(record, size);
    cau_progress_resting(record, size, &rest);
    take_over(record, size);
}

void fuzz_one(const char *text, size_t size)
{
    CAU_OWNED char *data = fuzz_exact_copy(text, size);
    (strncmp(text, "CAUP", 4) == 0 ? read_progress : read_journal)(data, size);
}
