/* Scripts for the puppet cluster: rules that wait for an entry of the trace, and the trace itself.
 */
#include "tests/lib/script.h"

#include "core/driver/words.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RULES_MAX 16
#define WORDS_MAX 48
#define DUE_MAX   256
#define SECOND    ((cau_msec)1000)
#define HORIZON   (4 * 3600 * SECOND)

/* Short limits keep traces short. */
#define DEFAULTS                                                                                   \
    "max_retries_per_node=1 suspend_retries_per_node=1 reboot_timeout=5m suspend_timeout=1m "      \
    "storage_repair_timeout=2m quorum_wait=3m not_now_limit=2m install_limit=10m drain_limit=4m "  \
    "resume_limit=4m recover_limit=3m refused_service=7"

struct rule {
    const char *entry;
    uint32_t nth; /* 0: every time */
    uint32_t seen;
    cau_msec delay; /* negative: applies to the operation itself */
    char *words[WORDS_MAX];
    uint32_t word_count;
};

static struct script_world world;
static struct puppet *const p = &world.puppet;

static struct {
    char text[2048];
    struct rule rules[RULES_MAX];
    uint32_t rule_count;
    struct {
        cau_msec at;
        const struct rule *rule;
    } due[DUE_MAX];
    uint32_t due_count;
    uint64_t requests;
    struct cau_mark_change marks[PUPPET_NODES]; /* as last printed */
    cau_msec printed_at;
    size_t size, line_start;
} script;

static char trace[16384];

/* ---- the trace ---- */

__attribute__((format(printf, 2, 3))) static void append(char entry[static 200], const char *format,
                                                         ...)
{
    size_t size = strlen(entry);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(entry + size, 200 - size, format, arguments);
    va_end(arguments);
}

static void append_time(char entry[static 200], const char *label, cau_msec ms)
{
    if (ms == CAU_NEVER) {
        append(entry, "%snever", label);
    } else {
        append(entry, "%s%.10g", label, (double)ms / SECOND);
    }
}

static cau_msec relative(cau_msec at)
{
    return at == CAU_NEVER || at == 0 ? at : at - world.start;
}

static void append_reason(char entry[static 200], uint8_t why, uint32_t service)
{
    if (why != CAU_WHY_NONE) {
        append(entry, ",%s", cau_word_reason(why));
    }
    if (service != 0) {
        append(entry, ",service=%u", service);
    }
}

static void append_notes(char entry[static 200], uint32_t notes)
{
    for (uint32_t bit = 1; bit != 0; bit <<= 1) {
        if ((notes & bit) != 0) {
            append(entry, "+%s", cau_word_note(bit));
        }
    }
}

static void print(const char *entry)
{
    char text[200] = "";
    if (p->now != script.printed_at) {
        append_time(text, "@", p->now - world.start);
        append(text, " ");
        script.printed_at = p->now;
    }
    append(text, "%s", entry);
    size_t size = strlen(text);
    if (script.size + size + 2 > sizeof trace) {
        return; /* differs from any expected trace by now */
    }
    if (script.size > 0) {
        bool wraps = script.size - script.line_start + 1 + size > 100;
        trace[script.size++] = wraps ? '\n' : ' ';
        script.line_start = wraps ? script.size : script.line_start;
    }
    memcpy(trace + script.size, text, size + 1);
    script.size += size;
}

static void print_status(void)
{
    struct cau_status_run run;
    char entry[200] = "";
    cau_status_of_run(p->core, &run);
    append(entry, "run?%s", cau_word(&cau_words_run_state, run.state));
    append_reason(entry, run.why, 0);
    if (run.rests_until != 0) {
        append_time(entry, ",until=", relative(run.rests_until));
        append(entry, ",for=%s,lost=%u", cau_word_reason(run.rests_for), run.windows_lost);
    }
    print(entry);
    for (uint32_t i = 0; i < p->plan.node_count; i++) {
        struct cau_status_node node;
        cau_status_of_node(p->core, i, &node);
        entry[0] = '\0';
        append(entry, "%u?%s", i, cau_word_node_state(node.state));
        append_reason(entry, node.why, node.service);
        if (node.gone_since != 0 || node.gone_until != CAU_NEVER) {
            append_time(entry, ",gone=", relative(node.gone_since));
            append_time(entry, "..", relative(node.gone_until));
        }
        if (!p->plan_nodes[i].excluded) {
            print(entry);
        }
    }
}

/* ---- what a rule does ---- */

static void drop_operations(void)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < p->pending_count; i++) {
        if (p->pending[i].op == 0) {
            p->pending[kept++] = p->pending[i];
        }
    }
    p->pending_count = kept;
}

static bool node_command(const char *word)
{
    if (word[0] != 'n' || word[1] < '0' || word[1] > '9' || word[2] != '.') {
        return false;
    }
    struct cau_node_facts *facts = &p->facts[word[1] - '0'];
    bool fence = strcmp(word + 3, "fence") == 0, boot = strcmp(word + 3, "boot") == 0;
    if (fence || strcmp(word + 3, "down") == 0) {
        facts->reachable = facts->member = facts->startup_done = false;
        facts->fenced_at = fence ? p->now : facts->fenced_at;
    } else if (boot || strcmp(word + 3, "back") == 0) {
        facts->reachable = facts->member = facts->startup_done = facts->clean = true;
        facts->boot_id += boot ? 1000 : 0;
        facts->restart_needed &= !boot;
    } else if (strcmp(word + 3, "suspect") == 0) {
        p->updates[facts->node][0].installed = p->updates[facts->node][0].suspect = true;
    } else {
        return false;
    }
    return true;
}

static bool coordinator_command(const char *word)
{
    if (strcmp(word, "replay") == 0) {
        print(word);
        drop_operations();
        puppet_event(p, CAU_EV_TAKEOVER);
    } else if (strcmp(word, "successor") == 0 || strcmp(word, "another") == 0) {
        print(word);
        drop_operations();
        puppet_done(p);
        p->plan.orchestrator.lo++;
        p->plan.run.lo++;
        p->plan.takeover = word[0] == 's' ? CAU_TAKEOVER_NOW : p->plan.takeover;
        puppet_init(p);
        puppet_event(p, CAU_EV_START);
    } else if (strcmp(word, "backend_lost") == 0) {
        puppet_event(p, CAU_EV_LOST);
    } else if (strcmp(word, "status") == 0) {
        print_status();
    } else if (strcmp(word, "tick") == 0) {
        puppet_event(p, CAU_EV_TICK);
    } else {
        return false;
    }
    return true;
}

static const char *value_of(const char *word, const char *name)
{
    return strncmp(word, name, strlen(name)) == 0 ? word + strlen(name) : NULL;
}

static void add_window(const char *value)
{
    char opens[32], closes[32];
    if (sscanf(value, "%31[^.]..%31s", opens, closes) != 2) {
        script_fail(value, "OPENS..CLOSES");
    }
    p->plan.windows[p->plan.window_count++] = (struct cau_window){
        world.start + script_number(opens), world.start + script_number(closes)};
}

static bool cluster_command(const char *word)
{
    const char *value;
    if ((value = value_of(word, "request=")) != NULL) {
        int kind = cau_word_value(&cau_words_request, value);
        p->request = (struct cau_request){++script.requests, (uint8_t)kind};
        return kind >= 0;
    }
    if ((value = value_of(word, "foreign_lock=")) != NULL) {
        p->lock = (struct cau_lock){
            {9, 9}, {8, 8}, p->lock.epoch + 1, p->now + script_number(value), CAU_LOCK_HELD};
    } else if (strcmp(word, "unlock") == 0) {
        p->lock.owner = (struct cau_guid){0, 0};
        p->lock.phase = CAU_LOCK_FREE;
    } else if ((value = value_of(word, "window=")) != NULL) {
        add_window(value);
    } else if ((value = value_of(word, "outdated=")) != NULL) {
        for (uint32_t i = 0; i < p->plan.node_count; i++) {
            p->plan_nodes[i].excluded = i >= script_number(value);
        }
    } else {
        return strcmp(word, "view") == 0 || value_of(word, "nodes=") != NULL; /* see prepare() */
    }
    return true;
}

static void apply(const struct rule *rule)
{
    bool changed = false;
    for (uint32_t i = 0; i < rule->word_count; i++) {
        const char *word = rule->words[i];
        if (script_set(&world, word) || node_command(word) || cluster_command(word)) {
            changed = true;
        } else if (rule->delay < 0 || !coordinator_command(word)) {
            script_fail(word, "a setting, or a command that is allowed here");
        }
    }
    if (changed && rule->delay >= 0) {
        puppet_view(p);
    }
}

static void trigger(const char *entry)
{
    for (uint32_t i = 0; i < script.rule_count; i++) {
        struct rule *rule = &script.rules[i];
        if (strcmp(rule->entry, entry) != 0 || (++rule->seen != rule->nth && rule->nth != 0)) {
            continue;
        }
        if (rule->delay < 0) {
            apply(rule);
        } else {
            assert(script.due_count < DUE_MAX);
            script.due[script.due_count].at = p->now + rule->delay;
            script.due[script.due_count++].rule = rule;
        }
    }
}

/* ---- what the core does ---- */

static void on_result(const struct cau_record *record)
{
    char entry[200] = "";
    bool of_node = record->type == CAU_REC_NODE_RESULT;
    if (of_node) {
        append(entry, "%u%s%s", record->node, record->revised ? "=>" : "=",
               cau_word_status(record->status));
    } else {
        append(entry, "run=%s", cau_word_status(record->status));
    }
    append_reason(entry, record->why, record->service);
    append_notes(entry, record->notes);
    if (record->attempt > 1) {
        append(entry, ",attempts=%u", record->attempt);
    }
    append(entry, "%s%s", record->restart_pending ? ",owes_restart" : "",
           record->left_suspended ? ",left_suspended" : "");
    if (world.show_details && of_node) {
        append(entry, "(attempt=%u,ok=%u,failed=%u,restarts=%u%s", record->attempt,
               record->succeeded, record->failed, record->restarts,
               record->details_missing ? ",no_details" : "");
        append_time(entry, ",out=", relative(record->suspended_at));
        append_time(entry, "+", record->suspended_ms);
        append(entry, "%s)", record->restarted ? ",proved" : "");
    } else if (world.show_details) {
        append(entry, "(ok=%u,failed=%u,id=%u)", record->succeeded, record->failed,
               (unsigned)record->run.lo);
    }
    print(entry);
    if (world.show_account && record->cause != CAU_WHY_NONE) {
        snprintf(entry, sizeof entry, "cause");
        if (record->cause_node != CAU_NO_NODE) {
            append(entry, "%u", record->cause_node);
        }
        append_reason(entry, record->cause, record->cause_service);
        print(entry);
    }
}

static void on_conditions(const struct cau_record *record)
{
    char entry[200] = "";
    append(entry, "found%u", record->node);
    for (uint32_t i = 0; i < cau_words_condition.count; i++) {
        if (record->conditions & 1u << i) {
            append(entry, ",%s", cau_word(&cau_words_condition, i));
        }
    }
    if (world.show_account) {
        print(entry);
    }
}

static void on_record(const struct cau_record *record)
{
    char entry[200] = "";
    if (record->conditions != 0) {
        on_conditions(record);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        append(entry, "%u:%s", record->node, cau_word_node_state(record->state));
        trigger(entry);
        if (!world.show_states) {
            entry[strcspn(entry, ":")] = '\0';
        }
        append_reason(entry, record->why, record->service);
        if (record->why == CAU_WHY_SITE_ORDER || record->waits_for != 0) {
            append(entry, ">%u", record->waits_for);
        }
        append(entry, "%s%s", record->transient ? "!" : "",
               record->retry && world.show_retries ? ",retry" : "");
        if (record->why != CAU_WHY_NONE || world.show_states) {
            print(entry);
        }
    } else if (record->type == CAU_REC_NODE_RESULT || record->type == CAU_REC_CLUSTER_RESULT) {
        if (record->why != CAU_WHY_EXCLUDED) {
            on_result(record);
        }
    } else if (record->type != CAU_REC_ACTIVITY_ID_MAP && world.show_updates &&
               record->type != CAU_REC_UPDATE_STAGING_RESULT &&
               record->type != CAU_REC_NODE_FACTS) {
        append(entry, "%u:update%u=%s", record->node, (unsigned)record->update,
               cau_word(&cau_words_outcome, record->outcome));
        print(entry);
    }
}

/* Every later write repeats a change, so only the first one is printed. */
static void on_mark(const struct cau_mark_change *change)
{
    struct cau_mark_change *last = &script.marks[change->node];
    if (last->run.lo == change->run.lo && last->why == change->why &&
        last->service == change->service && last->checks == change->checks &&
        last->op == change->op && last->doubtful == change->doubtful) {
        return;
    }
    *last = *change;
    char entry[200] = "";
    append(entry, "%s%u", change->why == CAU_WHY_NONE ? "unmark" : "mark", change->node);
    trigger(entry);
    append_reason(entry, change->why, change->service);
    append(entry, "%s", change->op == CAU_MARK_ACQUIT ? ",acquits" : "");
    bool keeps_cause = change->op == CAU_MARK_SET && cau_mark_names_cause(change->why);
    append(entry, "%s", keeps_cause ? ",no_blame" : "");
    append(entry, "%s", change->doubtful ? ",doubtful" : "");
    append(entry, "%s", change->op == CAU_MARK_UNDO_REFUSED ? ",undo_refused" : "");
    if (change->checks != 0) {
        append(entry, ",checks=%u", change->checks);
    }
    if (change->run.lo != p->lock.run.lo) {
        append(entry, ",run=%u", (unsigned)change->run.lo);
    }
    print(entry);
}

static void print_action(const struct cau_action *action, char entry[static 200])
{
    uint8_t kind = action->kind;
    bool of_plugin = kind == CAU_ACT_SCAN || kind == CAU_ACT_STAGE || kind == CAU_ACT_INSTALL;
    if (of_plugin && action->plugin > 0) {
        append(entry, "/%u", action->plugin);
    }
    if (kind == CAU_ACT_INSTALL && action->mode == CAU_INSTALL_STACK_STOPPED) {
        append(entry, "(stack stopped)");
    } else if (kind == CAU_ACT_RESUME && action->mode != CAU_FAILBACK_IMMEDIATE) {
        append(entry, "(%s)", cau_word(&cau_words_failback, action->mode));
    } else if (kind == CAU_ACT_BAN) {
        append(entry, "(%s)", cau_word(&cau_words_ban, action->mode));
    } else if (kind == CAU_ACT_LOCK_WRITE) {
        append(entry, "(%s)", cau_word(&cau_words_lock_phase, action->lock_want.phase));
    }
    if (action->clear_failures) {
        append(entry, "+%s", "cleanup");
    }
    if (kind == CAU_ACT_SUSPEND && action->target != 0) {
        append(entry, "(trial=%u)", (uint32_t)action->target - 1);
    }
    if (action->excused != 0) {
        append(entry, "(excused=%u)", action->excused);
    }
    if (world.show_spare && action->others_out) {
        append(entry, "+%s", "spare");
    }
    bool of_lock = kind == CAU_ACT_LOCK_READ || kind == CAU_ACT_LOCK_WRITE || kind == CAU_ACT_ACK;
    if (of_lock ? world.show_lock : kind != CAU_ACT_OBSERVE || world.show_looks) {
        print(entry);
    }
}

static bool on_action(struct puppet *puppet, const struct cau_action *action, uint8_t *code,
                      cau_msec *delay)
{
    static const char *const names[CAU_ACT_KINDS] = {[CAU_ACT_OBSERVE] = "look",
                                                     [CAU_ACT_ACK] = "ack",
                                                     [CAU_ACT_CANCEL] = "cancel",
                                                     [CAU_ACT_LOCK_READ] = "read",
                                                     [CAU_ACT_LOCK_WRITE] = "write",
                                                     [CAU_ACT_SCAN] = "scan",
                                                     [CAU_ACT_STAGE] = "stage",
                                                     [CAU_ACT_INSTALL] = "install",
                                                     [CAU_ACT_PRE_SCRIPT] = "pre",
                                                     [CAU_ACT_POST_SCRIPT] = "post",
                                                     [CAU_ACT_SUSPEND] = "suspend",
                                                     [CAU_ACT_RESTART] = "restart",
                                                     [CAU_ACT_RESUME] = "resume",
                                                     [CAU_ACT_SAVE_REPORT] = "save",
                                                     [CAU_ACT_RAISE_LEVEL] = "raise",
                                                     [CAU_ACT_GATE] = "gate",
                                                     [CAU_ACT_BAN] = "ban"};
    char entry[200] = "";
    append(entry, "%s", names[action->kind]);
    if (action->node != CAU_NO_NODE) {
        append(entry, "%u", action->node);
    }
    bool quick = action->kind == CAU_ACT_OBSERVE || action->kind == CAU_ACT_LOCK_READ ||
                 action->kind == CAU_ACT_LOCK_WRITE;
    world.takes = quick ? world.latency : cau_msec_max(*delay, SECOND);
    world.answer = world.no_spare && action->others_out ? CAU_RC_REFUSED : CAU_RC_OK;
    puppet->unheard = puppet->no_effects = false;
    trigger(entry);
    print_action(action, entry);
    *code = world.answer;
    *delay = world.takes;
    bool moves_roles = action->mode != CAU_FAILBACK_LATER && action->mode != CAU_FAILBACK_NONE;
    if (action->kind == CAU_ACT_RESUME && !moves_roles && *code == CAU_RC_OK &&
        !puppet->no_effects) {
        puppet->facts[action->node].standby = CAU_STANDBY_NO;
        puppet->facts[action->node].roles_away *= action->mode == CAU_FAILBACK_LATER;
        puppet->no_effects = true;
        puppet_later(puppet, SECOND, PUPPET_TELL, 0);
    }
    return true;
}

/* ---- the run ---- */

/* "ENTRY[#N|*] [+DELAY]: WORD..." */
static void parse_rule(char *line, struct rule *rule)
{
    char *words = strstr(line, ": "), *rest;
    if (words == NULL) {
        script_fail(line, "ENTRY[#N|*] [+DELAY]: WORD...");
    }
    *words++ = '\0';
    char *delay = strstr(line, " +"), *mark = line + strcspn(line, "#* ");
    if (delay != NULL) {
        *delay = '\0';
    }
    *rule = (struct rule){.entry = line, .nth = *mark == '*' ? 0 : 1, .delay = -1};
    rule->delay = delay != NULL ? script_number(delay + 2) : -1;
    rule->nth = *mark == '#' ? (uint32_t)script_number(mark + 1) : rule->nth;
    *mark = '\0';
    for (char *word = strtok_r(words, " ", &rest); word != NULL;
         word = strtok_r(NULL, " ", &rest)) {
        assert(rule->word_count < WORDS_MAX);
        rule->words[rule->word_count++] = word;
    }
}

static void prepare(const char *text)
{
    char *rest;
    const char *nodes = strstr(text, " nodes=");
    memset(&script, 0, sizeof script);
    memset(&world, 0, sizeof world);
    trace[0] = '\0';
    puppet_default(p, nodes != NULL ? (uint32_t)(nodes[7] - '0') : 3);
    p->plan.policy.max_failed_nodes = p->plan.node_count - 1;
    p->pull = on_action;
    p->on_record = on_record;
    p->on_mark = on_mark;
    world.start = script.printed_at = p->now;
    snprintf(script.text, sizeof script.text, "given: outdated=1 " DEFAULTS "\n%s", text);
    for (char *line = strtok_r(script.text, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        assert(script.rule_count < RULES_MAX);
        parse_rule(line, &script.rules[script.rule_count++]);
    }
    trigger("given");
}

/* Applies the next rule that is due, or else lets the cluster go on to its next moment. */
static void advance(void)
{
    cau_msec next = cau_msec_min(cau_deadline(p->core), world.start + HORIZON);
    for (uint32_t i = 0; i < p->pending_count; i++) {
        next = cau_msec_min(next, p->pending[i].at);
    }
    uint32_t first = 0;
    for (uint32_t i = 1; i < script.due_count; i++) {
        first = script.due[i].at < script.due[first].at ? i : first;
    }
    if (script.due_count == 0 || script.due[first].at >= next) {
        puppet_run(p, cau_msec_max(next, p->now));
        return;
    }
    const struct rule *rule = script.due[first].rule;
    p->now = script.due[first].at;
    memmove(&script.due[first], &script.due[first + 1],
            (--script.due_count - first) * sizeof script.due[0]);
    apply(rule);
}

const char *script_run(const char *text)
{
    prepare(text);
    puppet_init(p);
    trigger("start");
    puppet_event(p, CAU_EV_START);
    while (!puppet_ended(p) && p->now < world.start + HORIZON) {
        advance();
        if (puppet_ended(p) && world.runs > 1) {
            world.runs--;
            trigger("end");
            coordinator_command("another");
        }
    }
    struct cau_status_run run;
    char entry[200] = "";
    cau_status_of_run(p->core, &run);
    const char *waits = run.state == CAU_RUN_PAUSED ? "paused" : "ENDLESS";
    append(entry, "%s", puppet_ended(p) ? "end" : run.rests_until != 0 ? "resting" : waits);
    append_notes(entry, puppet_ended(p) ? run.notes & ~p->cluster.notes : 0);
    append(entry, "%s", p->lock.phase != CAU_LOCK_FREE ? ",locked" : "");
    print(entry);
    puppet_done(p);
    return trace;
}
