/* See services.h. */
#include "tests/swarm/services.h"

#include "tests/swarm/dice.h"

/* What all parts have to agree on. */
struct choice {
    bool any, elects_late;
    unsigned pair; /* the first of the two nodes that "pair" may run on */
};

static struct dice dice_for(uint64_t seed, unsigned part)
{
    return (struct dice){.state = seed * 0x8EBC6AF09C88C6E3u + 7 + ((uint64_t)part << 32)};
}

static struct choice choose(uint64_t seed)
{
    struct dice dice = dice_for(seed, 0);
    struct choice choice;

    choice.any = chance(&dice, 67);
    choice.elects_late = chance(&dice, 20);
    choice.pair = between(&dice, 1, 7);
    return choice;
}

static void print_database(FILE *file, struct dice *dice, bool elects_late)
{
    unsigned first = between(dice, 0, 7), count = between(dice, 2, 3),
             monitor = between(dice, 0, 40);
    bool probed = chance(dice, 50), rejoins = chance(dice, 90), all_promoted = chance(dice, 10);

    for (unsigned i = 0; i < count; i++) {
        unsigned score = between(dice, 0, 3) * 50, catch_up = between(dice, 0, 300);

        fprintf(file,
                ",{\"name\":\"db%u\",\"service\":\"db\",\"node\":\"n%u\",\"promotable\":true,"
                "\"promoted\":%s,\"score\":%u,\"monitor\":\"%us\",\"probed\":%s,\"rejoins\":%s,"
                "\"elects_late\":%s,",
                i, (first + 3 * i) % 8 + 1, truth(i == 0 || (all_promoted && !elects_late)), score,
                monitor, truth(probed), truth(rejoins), truth(elects_late));
        fprintf(file, "\"in_sync\":%s,", truth(i == 0 || chance(dice, 85)));
        if (chance(dice, 7)) {
            fputs("\"catch_up\":\"never\"}", file);
        } else {
            fprintf(file, "\"catch_up\":\"%us\"}", catch_up);
        }
    }
    fprintf(file, ",{\"name\":\"address\",\"node\":\"n%u\",\"with_promoted\":true}", first + 1);
}

void services_print_roles(FILE *file, uint64_t seed)
{
    struct choice choice = choose(seed);
    struct dice dice = dice_for(seed, 1);

    if (!choice.any) {
        return;
    }
    print_database(file, &dice, choice.elects_late);
    unsigned first = between(&dice, 0, 7), count = between(&dice, 2, 5),
             start = between(&dice, 1, 60);
    bool clone = chance(&dice, 75);
    for (unsigned i = 0; i < count; i++) {
        fprintf(file,
                ",{\"name\":\"web%u\",\"service\":\"web\",\"node\":\"n%u\",\"clone\":%s,"
                "\"start\":\"%us\"}",
                i, (first + i) % 8 + 1, truth(clone), start);
    }
    fprintf(file, ",{\"name\":\"pair\",\"node\":\"n%u\",\"nodes\":[\"n%u\",\"n%u\"]}", choice.pair,
            choice.pair, choice.pair + 1);
    fprintf(file, ",{\"name\":\"vm\",\"migrate\":\"20s\",\"node\":\"n%u\"}", between(&dice, 1, 8));
    fprintf(file, ",{\"name\":\"bound\",\"movable\":%s,", truth(chance(&dice, 80)));
    fprintf(file, "\"managed\":%s,", truth(chance(&dice, 90)));
    fprintf(file, "\"node\":\"n%u\"}", between(&dice, 1, 8));
}

void services_print_updates(FILE *file, uint64_t seed)
{
    static const char *const services[] = {"db", "web", "pair", "vm", "r1"};
    struct dice dice = dice_for(seed, 2);

    if (!choose(seed).any) {
        return;
    }
    if (chance(&dice, 25)) {
        fprintf(file, ",{\"id\":\"bad\",\"install\":\"10s\",\"breaks\":[\"%s\"]}",
                services[between(&dice, 0, 4)]);
    }
    if (chance(&dice, 40)) {
        unsigned seconds = between(&dice, 5, 120), failure = between(&dice, 0, 30);

        fprintf(file,
                ",{\"id\":\"corosync\",\"install\":\"%us\",\"cluster_stack\":true,"
                "\"failure\":0.%02u}",
                seconds, failure);
    }
}

void services_print_options(FILE *file, uint64_t seed)
{
    static const char *const failbacks[] = {"Immediate", "NoFailback", "Policy"};
    static const char *const pauses[] = {"and_drain", "no_drain", "drain_and_reboot"};
    struct choice choice = choose(seed);
    struct dice dice = dice_for(seed, 3);

    if (!choice.any) {
        return;
    }
    if (choice.elects_late && chance(&dice, 80)) {
        fputs(",\"elects_late\":[\"db\"]", file);
    }
    if (chance(&dice, 25)) {
        fputs(chance(&dice, 70) ? ",\"may_stop\":[\"bound\"]"
                                : ",\"may_stop\":[\"db\",\"address\",\"pair\"]",
              file);
    }
    if (chance(&dice, 40)) {
        fprintf(file, ",\"recover_limit\":%u", between(&dice, 0, 10));
    }
    bool forced = chance(&dice, 8);
    if (!forced && chance(&dice, 25)) {
        fprintf(file, ",\"stop_cluster_stack\":\"%s\"", chance(&dice, 70) ? "Always" : "Never");
    }
    if (chance(&dice, 30)) {
        fprintf(file, ",\"failback_mode\":\"%s\"", failbacks[between(&dice, 0, 2)]);
    }
    if (forced) {
        fprintf(file, ",\"force_pause_%s\":true", pauses[between(&dice, 0, 2)]);
    }
}

/* The peer dies just when it is needed; the coordinator, in the waits of the guard. */
void services_print_faults(FILE *file, uint64_t seed)
{
    static const char *const states[] = {"Suspending", "Installing", "Resuming"};
    struct choice choice = choose(seed);
    struct dice dice = dice_for(seed, 4);

    if (choice.any && chance(&dice, 30)) {
        unsigned held = between(&dice, 0, 1), state = between(&dice, 0, 2),
                 after = between(&dice, 0, 8);

        fprintf(file,
                ",{\"kind\":\"%s\",\"nodes\":[\"n%u\"],\"repair\":\"20m\","
                "\"when\":{\"node\":\"n%u\",\"state\":\"%s\",\"after\":\"%us\"}}",
                chance(&dice, 70) ? "crash" : "power_off", choice.pair + 1 - held,
                choice.pair + held, states[state], after);
    }
    if (choice.any && chance(&dice, 20)) {
        unsigned node = between(&dice, 1, 8), state = between(&dice, 0, 2);

        fprintf(file,
                ",{\"kind\":\"coordinator_death\",\"coordinator\":\"c1\","
                "\"when\":{\"node\":\"n%u\",\"state\":\"%s\",\"after\":\"%us\"}}",
                node, states[state], between(&dice, 1, 40));
    }
}
