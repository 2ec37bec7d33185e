/* core/quorum at its boundaries, as tables of exact answers: options, the predictor, the witnesses
 * [SPEC 5.2]. */
#include "core/quorum/hear.h"
#include "tests/lib/unit.h"

#define FFSPLIT .device = CAU_QUORUM_DEVICE_FFSPLIT
#define LMS     .device = CAU_QUORUM_DEVICE_LMS
#define WINDOWS .family = CAU_QUORUM_WINDOWS
#define DISK    .device = CAU_QUORUM_DEVICE_ARBITRATION
#define WAITS   .wait_for_all = CAU_QUORUM_ON
#define UNSET   CAU_QUORUM_NONE

static struct cau_quorum_node nodes[10];

/* A digit per node. Behind them stands one with many votes, which nobody may look at. */
static size_t set_votes(const char *digits)
{
    size_t n = strlen(digits);
    for (size_t i = 0; i <= n; i++) {
        nodes[i] = (struct cau_quorum_node){.votes = i < n ? (uint32_t)(digits[i] - '0') : 7,
                                            .expected = 99};
    }
    return n;
}

static void compare(size_t row, const char *expected, const char *actual)
{
    if (strcmp(expected, actual) != 0) {
        printf("\nrow %zu: expected \"%s\", actual \"%s\"\n", row + 1, expected, actual);
        CU_FAIL("another answer");
    }
}

static void options(void)
{
    static const char corosync[] = "options of corosync.conf are not available under Windows rules";
    static const struct {
        const char *votes;
        uint32_t device_votes;
        struct cau_quorum_options options;
        const char *refusal;
    } rows[] = {
        {"11",
         UNSET,
         {.dynamic_witness = true},
         "dynamic quorum, dynamic witness and arbitration are only available under Windows rules"},
        {"11", UNSET, {WINDOWS}, ""},
        {"11", UNSET, {WINDOWS, .expected_votes = 2}, corosync},
        {"11", UNSET, {WINDOWS, WAITS}, corosync},
        {"11", UNSET, {WINDOWS, .last_man_standing = true}, corosync},
        {"11", UNSET, {WINDOWS, .auto_tie_breaker = true}, corosync},
        {"11", UNSET, {WINDOWS, .allow_downscale = true}, corosync},
        {"11", UNSET, {WINDOWS, .expected_votes_tracking = true}, corosync},
        {"11", 1, {WINDOWS}, corosync},
        {"21", 2, {LMS}, ""},
        {"11", 1, {FFSPLIT, .expected_votes = 3}, ""},
        {"11",
         1,
         {FFSPLIT, .expected_votes = 2},
         "expected_votes must exceed device.votes by 2 at least"},
        {"1", 0, {LMS, .expected_votes = 1}, ""},
        {"21", 1, {FFSPLIT}, ""},
        {"1111", 1, {FFSPLIT}, ""},
        {"11", UNSET, {FFSPLIT}, ""},
        {"11", 2, {FFSPLIT}, ""},
        {"1111", 1, {FFSPLIT, .expected_votes = 3}, ""},
        {"1111", 1, {FFSPLIT, WAITS, .expected_votes = 5}, ""},
        {"111", UNSET, {.expected_votes = 5}, ""},
        {"211", UNSET, {.expected_votes = 0}, ""},
        {"111", UNSET, {.allow_downscale = true}, ""},
        {"111", UNSET, {.allow_downscale = true, .expected_votes = 3}, ""},
        {"11", UNSET, {.two_node = true}, ""},
        {"21", UNSET, {.two_node = true}, ""},
        {"110", UNSET, {.two_node = true}, ""},
        {"11", UNSET, {.auto_tie_breaker = true}, ""},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_quorum_options given = rows[i].options;
        given.device_votes = rows[i].device_votes;
        const char *why = cau_quorum_refused(&given, nodes, set_votes(rows[i].votes));
        compare(i, rows[i].refusal, why != NULL ? why : "");
    }
}

static struct cau_quorum_rules rules_of(const char *votes, struct cau_quorum_options given)
{
    struct cau_quorum_rules rules;
    size_t n = set_votes(votes);
    given.device_votes = UNSET;
    cau_quorum_init(&given, nodes, n, &rules);
    CU_ASSERT_EQUAL(nodes[n - 1].deadline, CAU_NEVER);
    CU_ASSERT_EQUAL(nodes[n].expected, 99);
    return rules;
}

#define RULES(votes, ...) rules_of(votes, (struct cau_quorum_options){__VA_ARGS__})

static void rules_follow_from_options(void)
{
    CU_ASSERT_TRUE(RULES("11", .two_node = true).two_node);
    CU_ASSERT_FALSE(RULES("11", .two_node = true, .auto_tie_breaker = true).two_node);
    CU_ASSERT_TRUE(RULES("11", WAITS).equal_votes);
    CU_ASSERT_FALSE(RULES("21", WAITS).equal_votes);
    CU_ASSERT_TRUE(RULES("11", WINDOWS).equal_votes);
    CU_ASSERT_FALSE(RULES("10", WINDOWS).equal_votes);
    CU_ASSERT_EQUAL(RULES("11", WINDOWS, DISK).expected, 3);
}

static void a_node_reports_quorum_only_while_it_is_up(void)
{
    struct cau_quorum_facts facts;
    for (unsigned bits = 0; bits < 16; bits++) {
        struct cau_quorum_rules rules = {.family = bits & 1, .auto_tie_breaker = true};
        struct cau_quorum_node node = {
            .up = bits >> 1 & 1, .quorate = bits >> 2 & 1, .highest = bits >> 3};
        cau_quorum_report(&rules, CAU_QUORUM_DEVICE_NONE, &node, &facts);
        CU_ASSERT_EQUAL(facts.quorate, (bits & 6) == 6);
        CU_ASSERT_EQUAL(facts.auto_tie_breaker, (bits & 9) == 0);
    }
}

static void reports_differ_by_each_member(void)
{
    static const struct cau_quorum_node none,
        others[] = {{.expected = 1}, {.highest = 1}, {.quorum = 1},      {.total = 1},
                    {.members = 1},  {.up = 1},      {.quorate = 1},     {.shrinks = 1},
                    {.present = 1},  {.barrier = 1}, {.witness_here = 1}};
    CU_ASSERT_TRUE(cau_quorum_report_the_same(&none, &(struct cau_quorum_node){.ring = 1}));
    for (size_t i = 0; i < COUNT(others); i++) {
        CU_ASSERT_FALSE(cau_quorum_report_the_same(&none, &others[i]));
    }
}

/* Of another member, only a message that says quorate and not waiting ends wait_for_all. */
static void one_message(void)
{
    for (unsigned bits = 0; bits < 16; bits++) {
        struct cau_quorum_rules rules = {.wait_for_all = bits & 4, .tracking = bits & 8};
        struct cau_quorum_node self = {
            .expected = 5, .waiting = 1, .flags = CAU_QUORUM_FLAG_WAITING};
        struct cau_quorum_view view = {.self = &self, .votes = 1, .count = 1};
        struct cau_quorum_message message = {
            .expected = 5, .expected_before = 5, .flags = bits & 3};
        cau_quorum_hear(&rules, &view, &message);
        CU_ASSERT_EQUAL(self.waiting, (bits & 7) != (4 | CAU_QUORUM_FLAG_QUORATE));
        CU_ASSERT_EQUAL(self.flags, self.waiting ? CAU_QUORUM_FLAG_WAITING : 0);
        CU_ASSERT_EQUAL(view.idle_seen, (bits & (8 | CAU_QUORUM_FLAG_QUORATE)) == 0 ? 5 : 0);
    }
}

/* With allow_downscale the expected votes fall for a member that leaves cleanly, and for no other.
 */
static void clean_leaving(void)
{
    static const uint32_t all[] = {0, 1, 2}, stranger = 3;
    struct cau_quorum_rules rules = RULES("1111", .allow_downscale = true);
    for (uint32_t i = 0; i < 4; i++) {
        cau_quorum_start(&rules, nodes, i, 0);
    }
    cau_quorum_change(&rules, nodes, all, 3, NULL, 0, NULL, 0);
    cau_quorum_stop(nodes, stranger);
    cau_quorum_change(&rules, nodes, all, 3, &stranger, 1, NULL, 0);
    CU_ASSERT(nodes[0].expected == 4 && nodes[0].total == 3 && nodes[0].quorate);
    cau_quorum_stop(nodes, 2);
    cau_quorum_change(&rules, nodes, all, 2, &all[2], 1, NULL, 0);
    CU_ASSERT(nodes[0].expected == 2 && nodes[0].total == 2);
}

/* Of an even number the highest node with a weight goes without a vote, in any order of members. */
static void windows_shares(void)
{
    static const uint32_t members[] = {2, 1, 0};
    static const uint8_t reaches[] = {1, 0, 0};
    struct cau_quorum_rules rules = RULES("110", WINDOWS, .dynamic_quorum = true);
    cau_quorum_change(&rules, nodes, NULL, 0, NULL, 0, NULL, 0);
    cau_quorum_change(&rules, nodes, members, 3, NULL, 0, reaches, 0);
    CU_ASSERT(nodes[0].granted && !nodes[1].granted && !nodes[2].granted);
    CU_ASSERT(nodes[0].expected == 1 && !nodes[0].witness_counts);
    CU_ASSERT(nodes[2].witness_here && !nodes[0].witness_here);
    rules = RULES("111", WINDOWS, DISK); /* only a node that is no member reaches the witness */
    cau_quorum_change(&rules, nodes, members, 2, NULL, 0, (const uint8_t[]){0, 0, 1}, 0);
    CU_ASSERT_EQUAL(nodes[2].total, 2);
}

/* A node that was away while votes were shared out has none, and counts by the newest shares. */
static void windows_sleeper(void)
{
    static const uint32_t all[] = {0, 1, 2, 3, 4}, pair[] = {2, 4};
    struct cau_quorum_rules rules = RULES("11111", WINDOWS, .dynamic_quorum = true);
    cau_quorum_change(&rules, nodes, all, 5, NULL, 0, NULL, 0);
    cau_quorum_change(&rules, nodes, all, 3, NULL, 0, NULL, 0);
    cau_quorum_change(&rules, nodes, pair, 2, NULL, 0, NULL, 0);
    for (size_t k = 0; k < COUNT(pair); k++) {
        const struct cau_quorum_node *node = &nodes[pair[k]];
        CU_ASSERT(node->expected == 3 && node->total == 1 && !node->quorate);
    }
}

static void a_tick_leaves_other_memory_alone(void)
{
    struct cau_quorum_rules rules = RULES("11", .last_man_standing = true);
    cau_quorum_tick(&rules, nodes, 2, 1);
    CU_ASSERT_EQUAL(nodes[2].deadline, 0);
}

static struct cau_quorum_facts uniform(bool flag, uint32_t expected, uint32_t needed)
{
    return (struct cau_quorum_facts){.expected = expected,
                                     .total = expected,
                                     .needed = needed,
                                     .quorate = flag,
                                     .two_node = flag,
                                     .auto_tie_breaker = flag,
                                     .equal_votes = flag,
                                     .last_man_standing = flag,
                                     .allow_downscale = flag};
}

static void merged_facts_are_the_stricter_ones(void)
{
    for (unsigned bits = 0; bits < 16; bits++) {
        bool a = bits & 1, b = bits & 2;
        uint32_t more = bits >> 2 & 1, needs_more = bits >> 3;
        struct cau_quorum_facts one = uniform(a, 4, 3 + needs_more),
                                other = uniform(b, 4 + more, 3);
        cau_quorum_facts_merge(&one, &other);
        CU_ASSERT_EQUAL(one.auto_tie_breaker, bits == 3);
        CU_ASSERT(one.quorate == (a && b) && one.two_node == (a && b));
        CU_ASSERT_EQUAL(one.equal_votes, a && b);
        CU_ASSERT(one.last_man_standing == (a || b) && one.allow_downscale == (a || b));
        CU_ASSERT(one.expected == 4 + more && one.needed == 3 + needs_more && one.total == 4);
    }
}

#define VOTES(all, there, quorum) .expected = (all), .total = (there), .needed = (quorum)
#define OF(present, all)          .members = (present), .nodes = (all)
#define UP                        .quorate = true
#define EQUAL                     .quorate = true, .equal_votes = true
#define TIE                       .auto_tie_breaker = true
#define DYNAMIC                   WINDOWS, .dynamic_quorum = true

static void the_predictor(void)
{
    static const struct {
        const char *survives;
        uint32_t leaves, lost;
        struct cau_quorum_facts facts;
    } rows[] = {
        {"yes", 1, 0, {UP, VOTES(3, 3, 2), OF(3, 3)}},
        {"no", 1, 0, {VOTES(3, 3, 2), OF(3, 3)}},
        {"no", 1, 3, {UP, VOTES(3, 3, 2), OF(3, 3)}},
        {"no", 1, 0, {UP, VOTES(3, 3, 3), OF(3, 3)}},
        {"no", 1, 0, {UP, VOTES(5, 3, 2), OF(3, 3)}},
        {"no", 1, 1, {UP, VOTES(3, 3, 2), OF(3, 3), .two_node = true}},
        /* a recount by nodes may raise the quorum */
        {"yes", 1, 0, {UP, VOTES(3, 3, 2), OF(5, 5)}},
        {"no", 1, 0, {UP, VOTES(3, 3, 2), OF(5, 5), .last_man_standing = true}},
        {"no", 1, 0, {UP, VOTES(3, 3, 2), OF(5, 5), .allow_downscale = true}},
        {"no", 1, 0, {UP, VOTES(3, 3, 2), OF(3, 5), .allow_downscale = true, .configured = 5}},
        /* the witness counts only where it cannot vote for others */
        {"yes", 1, 0, {EQUAL, FFSPLIT, VOTES(3, 3, 2), OF(2, 2), .witness_votes = 1}},
        {"no", 1, 0, {UP, FFSPLIT, VOTES(3, 3, 2), OF(2, 2), .witness_votes = 1}},
        {"no", 1, 0, {EQUAL, FFSPLIT, VOTES(3, 3, 2), OF(2, 1), .witness_votes = 1}},
        {"no", 1, 0, {EQUAL, FFSPLIT, VOTES(3, 3, 2), OF(2, 3), .witness_votes = 1}},
        {"yes", 1, 0, {EQUAL, LMS, VOTES(7, 6, 4), OF(3, 4), .witness_votes = 3}},
        {"no", 1, 1, {EQUAL, LMS, VOTES(7, 6, 4), OF(3, 4), .witness_votes = 3}},
        {"no", 1, 0, {EQUAL, LMS, VOTES(3, 4, 2), OF(3, 3), .witness_votes = 3}},
        /* ties */
        {"yes", 1, 0, {EQUAL, TIE, VOTES(4, 3, 3), OF(3, 4)}},
        {"no", 1, 0, {UP, TIE, VOTES(4, 3, 3), OF(3, 4)}},
        {"no", 1, 0, {EQUAL, TIE, FFSPLIT, VOTES(4, 3, 3), OF(3, 4)}},
        {"no", 1, 0, {EQUAL, TIE, VOTES(4, 3, 3), OF(3, 4), .allow_downscale = true}},
        {"no", 1, 0, {EQUAL, TIE, VOTES(4, 3, 4), OF(3, 4)}},
        {"no", 1, 0, {EQUAL, TIE, VOTES(4, 2, 2), OF(2, 4)}},
        {"no", 0, 0, {EQUAL, TIE, VOTES(1, 0, 1), OF(1, 1)}},
        /* Windows */
        {"yes", 1, 0, {UP, WINDOWS, .expected = 3, .weights = 3}},
        {"no", 1, 0, {WINDOWS, .expected = 3, .weights = 3}},
        {"yes", 1, 0, {UP, WINDOWS, DISK, .expected = 3, .weights = 2, .witness_votes = 1}},
        {"no", 1, 0, {UP, WINDOWS, DISK, .expected = 3, .weights = 2}},
        {"yes", 1, 0, {UP, DYNAMIC, .weights = 2}},
        {"no", 1, 0, {UP, DYNAMIC, DISK, .weights = 2}},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct cau_quorum_going going = {.leaves = rows[i].leaves, .lost = rows[i].lost};
        compare(i, rows[i].survives, cau_quorum_survives(&rows[i].facts, &going) ? "yes" : "no");
    }
}

/* A character per node: its partition or '-', whether it reaches the witness, whether it asks, the
 * witness's memory; then its vote and the memory afterwards. */
struct witness_row {
    const char *partition, *reaches, *asks, *last, *expected;
};

static void check_witness(const struct witness_row *rows, size_t count,
                          void (*decide)(struct cau_quorum_witness *, size_t))
{
    for (size_t r = 0; r < count; r++) {
        const struct witness_row *row = &rows[r];
        struct cau_quorum_witness witness[10];
        size_t n = strlen(row->partition);
        for (size_t i = 0; i < n; i++) {
            witness[i] = (struct cau_quorum_witness){
                .partition = row->partition[i] == '-' ? UNSET : (uint32_t)(row->partition[i] - '0'),
                .reaches = row->reaches[i] == '1',
                .asks = row->asks[i] == '1',
                .last = (uint8_t)(row->last[i] - '0'),
                .vote = row->last[i] == '1'};
        }
        /* behind the last node, three that would change the answer if they were looked at */
        for (uint32_t own = 0; own < 3; own++) {
            struct cau_quorum_witness all[10];
            const struct cau_quorum_witness beyond = {
                own == 1 ? (uint32_t)n : 0, 1, 1, 7, own > 0, 9, 9};
            char actual[24] = "";
            memcpy(all, witness, n * sizeof *all);
            all[n] = beyond;
            decide(all, n);
            for (size_t i = 0; i < n; i++) {
                actual[i] = (char)('0' + all[i].vote);
                actual[n + 1 + i] = (char)('0' + all[i].last);
            }
            actual[n] = ' ';
            compare(r, row->expected, actual);
            CU_ASSERT_EQUAL(memcmp(&all[n], &beyond, sizeof beyond), 0);
        }
    }
}

static void qnetd_ffsplit(void)
{
    static const struct witness_row rows[] = {
        {"0022", "1111", "1111", "0000", "1100 1100"}, /* halves: the one with node 0 */
        {"0022", "1111", "1111", "0011", "0011 0011"}, /* before that, who had the vote */
        {"0022", "1111", "1111", "1100", "1100 1100"},
        {"0022", "1111", "1111", "0110", "1100 1100"},
        {"0022", "1011", "1111", "1100", "0011 0011"}, /* before that, most connections */
        {"0022", "1110", "1111", "0011", "1100 1100"},
        {"0111", "1011", "1111", "1000", "0011 0111"},
        {"0---", "1000", "1111", "1000", "0000 0000"},
        {"000-", "0000", "1111", "1110", "0000 0000"},
    };
    check_witness(rows, COUNT(rows), cau_quorum_qnetd_ffsplit);
}

/* Its memory: 0 a new connection, 1 it has the vote, 2 it was refused. */
static void qnetd_lms(void)
{
    static const struct witness_row rows[] = {
        {"0022", "1111", "1111", "2211", "1100 1122"}, /* equals: the lowest connected node */
        {"0110", "0111", "1111", "2222", "0110 0112"},
        {"0120", "0101", "1111", "2222", "0100 0102"},
        {"-12", "111", "111", "122", "010 012"},
        {"01133", "11111", "11111", "22222", "10000 12222"}, /* wherever that one is */
        {"0122", "1111", "1111", "2222", "0011 2211"},
        {"011", "111", "111", "222", "011 211"},
        {"01123", "11111", "11111", "22222", "01100 21122"},
        {"011335", "111111", "111111", "222222", "100000 122222"},
        {"0122", "0011", "1111", "1111", "0011 0011"},
        {"01", "00", "11", "00", "00 00"},
        {"0112", "1110", "1111", "2222", "0110 2110"},
        {"01114", "11111", "11111", "22222", "01110 21112"},
        {"0111444", "1111110", "1111111", "2222222", "0111000 2111220"},
        {"0-", "11", "11", "00", "10 10"},
        {"00", "11", "10", "00", "10 10"},       /* only who asks is answered */
        {"011", "111", "011", "100", "100 100"}, /* a newcomer, against the vote elsewhere */
        {"011", "111", "011", "122", "111 111"}, /* only a newcomer is held back by that */
        {"011", "111", "011", "200", "011 211"},
        {"011", "111", "001", "210", "011 211"},
        {"011", "111", "111", "000", "011 211"},
        {"001", "110", "111", "000", "110 110"},
    };
    check_witness(rows, COUNT(rows), cau_quorum_qnetd_lms);
}

static void arbitrate(struct cau_quorum_witness *witness, size_t n)
{
    cau_quorum_arbitrate(nodes, witness, n);
}

/* Of five nodes the first four know the newest shares: one vote each, and one for the witness. */
static void windows_witness(void)
{
    static const struct witness_row rows[] = {
        {"00224", "11111", "11111", "00000", "11000 11000"},
        {"00224", "11111", "11111", "00110", "00110 00110"},
        {"01114", "11011", "11111", "10000", "01010 01110"},
        {"00224", "00111", "11111", "11000", "00110 00110"},
        {"00-3-", "00010", "11111", "00000", "00010 00010"},
        {"----4", "00001", "11111", "00001", "00000 00000"},
        {"01130", "11111", "11111", "10001", "01100 01100"},
    };
    for (size_t i = 0; i < 6; i++) {
        nodes[i] = (struct cau_quorum_node){.epoch = i == 4   ? 1
                                                     : i == 5 ? 3
                                                              : 2,
                                            .expected = 5,
                                            .granted = 1,
                                            .witness_counts = 1};
    }
    check_witness(rows, COUNT(rows), arbitrate);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"options", options},
        {"rules", rules_follow_from_options},
        {"reports", a_node_reports_quorum_only_while_it_is_up},
        {"equal reports", reports_differ_by_each_member},
        {"one message", one_message},
        {"clean leaving", clean_leaving},
        {"Windows shares", windows_shares},
        {"Windows sleeper", windows_sleeper},
        {"tick", a_tick_leaves_other_memory_alone},
        {"merged facts", merged_facts_are_the_stricter_ones},
        {"predictor", the_predictor},
        {"qnetd ffsplit", qnetd_ffsplit},
        {"qnetd lms", qnetd_lms},
        {"Windows witness", windows_witness},
    };
    return UNIT_MAIN("quorum tables", tests);
}
