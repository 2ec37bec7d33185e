/* Faults: from the scenario's words to the supervisor's orders, and by hand.
 *
 *     caucus testbed fault WHOM KIND [DELAY]    WHOM: a node, sites apart by commas, or cluster
 *     caucus testbed heal [NODE]                ends everything that lasts, on NODE or everywhere
 *
 * The killed coordinator is not in the supervisor's hands: whoever started it kills it (play.c). */
#include "real-backend/testbed/fault.h"

#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/units.h"
#include "real-backend/testbed/testbed.h"
#include "real-backend/testbed/up.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define FAULT(kind, word, whom, until, more, effect, begin, end)                                   \
    {begin, end, TB_WHOM_##whom, TB_UNTIL_##until},
const struct tb_fault tb_faults[SCENARIO_FAULT_KINDS] = {
#include "scenarios/format/faults.def"
};

char *tb_fault_order(enum scenario_fault_kind kind, bool begin, const char *whom, sim_nsec delay,
                     const char *operation)
{
    const struct tb_fault *fault = &tb_faults[kind];
    const char *order = begin ? fault->begin : fault->end;
    if (order == NULL) {
        return NULL;
    }
    CAU_TEXT(text);
    for (; *order != '\0'; order++) {
        if (*order == '#') {
            cau_text_printf(&text, "%" PRId64, delay / 1000000);
        } else if (*order == '$') {
            cau_text_say(&text, operation);
        } else if (*order != '%') {
            cau_text_add(&text, order, 1);
        }
        for (const char *p = whom; *order == '%' && *p != '\0'; p++) {
            bool between = fault->whom == TB_WHOM_PAIR && *p == ',';
            cau_text_add(&text, between ? " " : p, 1);
        }
    }
    return cau_text_take(&text);
}

/* ---- by hand ------------------------------------------------------------------------------ */

static const char fault_usage[] =
    "usage: caucus testbed fault WHOM KIND [DELAY]\n"
    "\n"
    "WHOM is a node, except for these kinds: sites separated by commas for partition and\n"
    "slow_link; `cluster` for witness_lost and repository_broken; `outside` for coordinator_cut.\n"
    "Only slow_boot and slow_link have a DELAY. KIND is one of these, as in scenarios:\n";

static void help_fault(void)
{
    fputs(fault_usage, stderr);
    for (uint32_t i = 0; i < SCENARIO_FAULT_KINDS; i++) {
        if (tb_faults[i].begin != NULL) {
            fprintf(stderr, "  %s\n", cau_word(&scenario_fault_words, i));
        }
    }
}

/* Gives one order; well done is silence. */
static int give(const char *command, const char *state, const char *order)
{
    char *why = NULL;
    CAU_OWNED char *answer = tb_order(state, &why, "%s", order);
    return answer != NULL ? 0 : cau_say_why(command, why, CAU_EXIT_FAILED);
}

int tb_cmd_fault(int argc, char **argv)
{
    if (argc < 3 || argc > 4) {
        help_fault();
        return CAU_EXIT_USAGE;
    }
    int kind = cau_word_value(&scenario_fault_words, argv[2]);
    if (kind < 0 || tb_faults[kind].begin == NULL) {
        cau_say("testbed fault", "%s: unknown kind of fault; `caucus testbed fault` lists them",
                argv[2]);
        return CAU_EXIT_USAGE;
    }
    int64_t delay = 0;
    bool wants = strchr(tb_faults[kind].begin, '#') != NULL;
    if (wants != (argc == 4) || (wants && cau_duration_read(argv[3], false, &delay) < 0)) {
        cau_say("testbed fault", "%s: %s", argv[2],
                wants ? "needs a DELAY like 500ms or 3s" : "takes no DELAY");
        return CAU_EXIT_USAGE;
    }
    char *why = NULL;
    CAU_OWNED char *state = tb_state(&why);
    if (state == NULL) {
        return cau_say_why("testbed fault", why, CAU_EXIT_UNREACHABLE);
    }
    CAU_OWNED char *order =
        tb_fault_order((enum scenario_fault_kind)kind, true, argv[1], delay, "* never");
    return give("testbed fault", state, order);
}

/* ---- healing ------------------------------------------------------------------------------ */

/* Can this kind be under way on a testbed of this scenario, and on a node whose power is this? What
 * hangs is woken; what is off is switched on, and boots without whatever else it had. */
static bool heals(const struct scenario *s, enum scenario_fault_kind kind, const char *power)
{
    bool off = strcmp(power, "off") == 0;
    if (kind == FAULT_HANG) {
        return strcmp(power, "hung") == 0;
    }
    if (kind == FAULT_POWER_OFF || kind == FAULT_FAILED_MIGRATION ||
        kind == FAULT_STORAGE_DEGRADED) { /* a crash ends as the former */
        return off == (kind == FAULT_POWER_OFF);
    }
    if (kind == FAULT_WITNESS_LOST) {
        return s->quorum.device != CAU_QUORUM_DEVICE_NONE;
    }
    return tb_faults[kind].until == TB_UNTIL_LASTS && tb_faults[kind].end != NULL &&
           (s->site_count > 1 || !(scenario_fault_traits[kind] & (HITS_SIDE | HITS_PAIR)));
}

/* Ends all kinds that are about a node (this one, whose power is given), or (NULL) all others. */
static int heal(const char *state, const struct scenario *s, const char *node, const char *power)
{
    int code = 0;
    for (uint32_t i = 0; i < SCENARIO_FAULT_KINDS; i++) {
        enum scenario_fault_kind kind = (enum scenario_fault_kind)i;
        bool single = tb_faults[i].whom == TB_WHOM_NODE;
        if (single != (node != NULL) || !heals(s, kind, power)) {
            continue;
        }
        CAU_OWNED char *order = tb_fault_order(kind, false, node != NULL ? node : "", 0, "");
        int one = give("testbed heal", state, order);
        code = one != 0 ? one : code;
    }
    return code;
}

/* On the node of this name, or (NULL) everywhere. */
static int heal_all(const char *state, const struct scenario *s, const cJSON *status,
                    const char *only)
{
    int code = only == NULL ? heal(state, s, NULL, "") : 0;
    bool found = only == NULL;
    JSON_FOR_EACH (n, json_get(status, "nodes")) {
        const char *name = tb_text(n, "name");
        if (only == NULL || strcmp(only, name) == 0) {
            found = true;
            int one = heal(state, s, name, tb_text(n, "power"));
            code = one != 0 ? one : code;
        }
    }
    if (!found) {
        cau_say("testbed heal", "%s: there is no such node", only);
        return CAU_EXIT_USAGE;
    }
    return code;
}

int tb_cmd_heal(int argc, char **argv)
{
    char *why = NULL;
    CAU_OWNED char *state = tb_state(&why);
    if (state == NULL) {
        return cau_say_why("testbed heal", why, CAU_EXIT_UNREACHABLE);
    }
    CAU_OWNED char *path = xasprintf("%s/scenario.json", state);
    struct scenario *s = scenario_read_file(path, NULL, &why);
    JSON_OWNED *json = s != NULL ? tb_status(state, &why) : NULL;
    int code = json == NULL ? cau_say_why("testbed heal", why, CAU_EXIT_FAILED)
                            : heal_all(state, s, json, argc == 2 ? argv[1] : NULL);
    scenario_free(s);
    return code;
}
