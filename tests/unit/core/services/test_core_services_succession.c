/* Which changes of primary are proven [SPEC 9.25], and which services a run refuses [SPEC 9.26]. */
#include "core/services/succession.h"
#include "tests/lib/unit.h"

enum { REPLICA = CAU_INSTANCE_RUNNING, PRIMARY = REPLICA | CAU_INSTANCE_PROMOTED, WAIT_MS = 30000 };
enum verdict { PROVEN, AWAITED, UNPROVEN };

#define UP(...)     ((struct cau_copy){.online = true, .in_service = true, __VA_ARGS__})
#define LEADS(n)    UP(.instance = PRIMARY, .term = (n))
#define FOLLOWS     UP(.instance = REPLICA)
#define SYNCHRONOUS UP(.instance = REPLICA, .is_synchronous = true)
#define BANNED      UP(.instance = REPLICA, .ban = CAU_BAN_PROMOTION)
#define DRAINED     ((struct cau_copy){.online = true, .suspended = true, .drained = true})
#define DOWN        ((struct cau_copy){0})

static struct cau_service service;
static struct cau_succession succession;
static cau_msec now = 1000;

static enum verdict see(struct cau_copy first, struct cau_copy second, struct cau_copy third)
{
    const struct cau_copy list[] = {first, second, third};
    struct cau_node_facts facts = {0};
    cau_succession_update(&succession, &(struct cau_copies){&service, list, 3}, ++now);
    if (cau_succession_subject(&succession) != 0) {
        cau_facts_add_succession(&facts, 1, &succession);
    }
    return facts.unproven_change != 0 ? UNPROVEN : facts.awaits_proof != 0 ? AWAITED : PROVEN;
}

/* The first copy is the primary, in its term 1. */
static void begin(struct cau_copy second, struct cau_copy third)
{
    service = (struct cau_service){.serves = true, .promotable = true, .configured = 3};
    succession = (struct cau_succession){0};
    CU_ASSERT_EQUAL(see(LEADS(1), second, third), PROVEN);
}

static void replace_coordinator(void)
{
    succession = (struct cau_succession){.primary = succession.primary};
}

static void a_change_without_proof_stays_unproven(void)
{
    begin(FOLLOWS, FOLLOWS);
    CU_ASSERT_EQUAL(see(DOWN, FOLLOWS, FOLLOWS), PROVEN);
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), AWAITED);
    now += WAIT_MS;
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), UNPROVEN);
    CU_ASSERT_EQUAL(cau_succession_subject(&succession), 1);
    CU_ASSERT_EQUAL(see(LEADS(3), FOLLOWS, FOLLOWS), UNPROVEN);

    begin(FOLLOWS, FOLLOWS); /* its proof is gone with it */
    see(DRAINED, LEADS(2), FOLLOWS);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN, FOLLOWS), UNPROVEN);
}

static void a_handover_proves_only_its_own_term(void)
{
    begin(FOLLOWS, FOLLOWS);
    CU_ASSERT_EQUAL(see(DRAINED, UP(.instance = PRIMARY, .term = 2, .follows = 7), FOLLOWS),
                    AWAITED);
    CU_ASSERT_EQUAL(see(DRAINED, UP(.instance = PRIMARY, .term = 2, .follows = 1), FOLLOWS),
                    PROVEN);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN, UP(.instance = PRIMARY, .term = 3, .follows = 1)), AWAITED);
}

static void a_shutdown_proves_only_the_next_primary(void)
{
    const struct cau_copy successor =
        UP(.instance = PRIMARY, .term = 2, .follows = 1, .follows_shutdown = true);
    begin(FOLLOWS, FOLLOWS);
    replace_coordinator();
    CU_ASSERT_EQUAL(see(DRAINED, successor, FOLLOWS), PROVEN);
    CU_ASSERT_EQUAL(see(DRAINED, FOLLOWS, successor), AWAITED); /* it has stalled since */
    begin(FOLLOWS, FOLLOWS);                                    /* its node is shut down */
    see(FOLLOWS, FOLLOWS, FOLLOWS);
    CU_ASSERT_EQUAL(see(DOWN, successor, FOLLOWS), PROVEN);
    begin(FOLLOWS, FOLLOWS); /* the first may have restarted before its crash */
    CU_ASSERT_EQUAL(see(DOWN, successor, FOLLOWS), AWAITED);
}

static void replication_must_be_synchronous_to_that_very_copy(void)
{
    const struct cau_copy silent = UP(.instance = REPLICA | CAU_INSTANCE_UNANSWERED);
    begin(SYNCHRONOUS, FOLLOWS);
    see(LEADS(1), silent, silent);
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), PROVEN);
    begin(SYNCHRONOUS, FOLLOWS);
    CU_ASSERT_EQUAL(see(DOWN, FOLLOWS, LEADS(2)), AWAITED);
    begin(SYNCHRONOUS, FOLLOWS);
    see(LEADS(1), FOLLOWS, SYNCHRONOUS);
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), AWAITED);
    begin(SYNCHRONOUS, FOLLOWS);
    cau_succession_set_sight(&succession, false, now);
    cau_succession_set_sight(&succession, true, ++now);
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), PROVEN);
    begin(SYNCHRONOUS, FOLLOWS);
    cau_succession_set_sight(&succession, false, now);
    cau_succession_set_sight(&succession, true, now += WAIT_MS);
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), AWAITED);
}

static void a_successor_notices_what_nobody_has_seen(void)
{
    begin(FOLLOWS, FOLLOWS);
    replace_coordinator();
    CU_ASSERT_EQUAL(see(LEADS(1), FOLLOWS, FOLLOWS), PROVEN);
    replace_coordinator();
    CU_ASSERT_EQUAL(see(LEADS(3), BANNED, BANNED), PROVEN);
    replace_coordinator();
    CU_ASSERT_EQUAL(see(LEADS(5), FOLLOWS, BANNED), AWAITED);
}

/* The banned copies may include the last primary, which an earlier run has lost. */
static void a_run_that_begins_without_a_primary_has_no_proof(void)
{
    begin(FOLLOWS, FOLLOWS);
    succession = (struct cau_succession){0};
    CU_ASSERT_EQUAL(see(BANNED, FOLLOWS, BANNED), PROVEN);
    CU_ASSERT_EQUAL(see(BANNED, LEADS(2), BANNED), AWAITED);
}

static void a_waiver_is_no_proof(void)
{
    begin(SYNCHRONOUS, FOLLOWS);
    CU_ASSERT_EQUAL(see(DOWN, UP(.instance = PRIMARY, .ban = CAU_BAN_WAIVED), DOWN), UNPROVEN);
}

static void a_guarantee_or_the_option_needs_no_other_proof(void)
{
    begin(FOLLOWS, FOLLOWS);
    service.score_proves_sync = true;
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), PROVEN);
    begin(FOLLOWS, FOLLOWS);
    service.may_lose_writes = true;
    CU_ASSERT_EQUAL(see(DOWN, LEADS(2), FOLLOWS), PROVEN);
}

#define HAZARD(own, ...)                                                                           \
    cau_service_hazard(&(struct cau_service){.serves = true, .configured = 2, __VA_ARGS__}, own)

static void what_cannot_be_protected_is_a_hazard(void)
{
    CU_ASSERT_EQUAL(HAZARD(PRIMARY, .promotable = true), CAU_HAZARD_NONE);
    CU_ASSERT_EQUAL(HAZARD(PRIMARY, .promotable = true, .unmeasured = true), CAU_HAZARD_UNMEASURED);
    CU_ASSERT_EQUAL(HAZARD(REPLICA, .promotable = true, .unmeasured = true), CAU_HAZARD_NONE);
    CU_ASSERT_EQUAL(HAZARD(REPLICA, .promotable = true, .in_bundle = true), CAU_HAZARD_BUNDLE);
    CU_ASSERT_EQUAL(HAZARD(REPLICA, .starts_alone = true), CAU_HAZARD_STARTS_ALONE);
    CU_ASSERT_EQUAL(HAZARD(REPLICA, .starts_alone = true, .stateless = true), CAU_HAZARD_NONE);
    CU_ASSERT_EQUAL(HAZARD(REPLICA, .starts_alone = true, .may_lose_writes = true),
                    CAU_HAZARD_NONE);
    CU_ASSERT_EQUAL(HAZARD(0, .starts_alone = true), CAU_HAZARD_NONE);
}

static const struct unit_test tests[] = {
    {"a change without proof stays unproven", a_change_without_proof_stays_unproven},
    {"a handover proves only its own term", a_handover_proves_only_its_own_term},
    {"a shutdown proves only the next primary", a_shutdown_proves_only_the_next_primary},
    {"synchronous to that very copy", replication_must_be_synchronous_to_that_very_copy},
    {"a successor notices what nobody has seen", a_successor_notices_what_nobody_has_seen},
    {"a run that begins without a primary", a_run_that_begins_without_a_primary_has_no_proof},
    {"a waiver is no proof", a_waiver_is_no_proof},
    {"a guarantee, or the option", a_guarantee_or_the_option_needs_no_other_proof},
    {"what cannot be protected", what_cannot_be_protected_is_a_hazard},
};

int main(void)
{
    return UNIT_MAIN("core: changes of primary", tests);
}
