/* Replays the minimal scenarios of earlier findings, in findings/, with all checks of the swarm.
 *
 * A scenario must break no rule, unless findings/open.txt lists it. Then it must still break the
 * rule that is listed, and a fault of the core must do no harm. */
#include "core/util/file.h"
#include "tests/swarm/gate.h"
#include "tests/swarm/swarm.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FOLDER "tests/swarm/findings/"

struct entry {
    char seed[32], rule[16], part[16];
};

/* Finds the line of a scenario file in open.txt. `ret_count` is the number of all entries. */
static bool find_entry(const char *path, struct entry *ret, size_t *ret_count)
{
    FILE *file = fopen(FOLDER "open.txt", "r");
    char line[512], listed[128];
    struct entry entry;
    bool found = false;
    *ret_count = 0;
    while (file != NULL && fgets(line, sizeof line, file) != NULL) {
        if (line[0] == '#' ||
            sscanf(line, "%31s %15s %15s", entry.seed, entry.rule, entry.part) != 3) {
            continue;
        }
        ++*ret_count;
        snprintf(listed, sizeof listed, FOLDER "%s.json", entry.seed);
        if (strcmp(listed, path) == 0) {
            *ret = entry;
            found = true;
        }
    }
    if (file != NULL) {
        fclose(file);
    }
    return found;
}

/* Returns what is wrong with the entry of a finding, or NULL. */
static const char *check_entry(const struct entry *entry, const char *finding)
{
    char label[sizeof entry->rule + 1];
    snprintf(label, sizeof label, "%s:", entry->rule);
    if (strstr(finding, label) == NULL) {
        return "it no longer breaks the rule that open.txt lists";
    }
    bool is_test_fault = strcmp(entry->part, "model") == 0 || strcmp(entry->part, "checker") == 0;
    return gate_is_harm(finding) && !is_test_fault ? "harm by the core must not stay open" : NULL;
}

int main(void)
{
    glob_t files = {0};
    size_t failures = 0, replayed = 0, listed = 0;
    if (glob(FOLDER "*.json", 0, NULL, &files) != 0) {
        puts("FAILED: no scenarios in " FOLDER);
        return 1;
    }
    for (size_t i = 0; i < files.gl_pathc; i++) {
        const char *path = files.gl_pathv[i], *flaw = NULL;
        char finding[SWARM_FINDING_MAX], *text = cau_read_path(path, 1 << 20, NULL);
        struct entry entry;
        bool is_broken = swarm_try(text != NULL ? text : "", NULL, finding);
        if (find_entry(path, &entry, &listed)) {
            replayed++;
            flaw = check_entry(&entry, finding);
        } else if (is_broken) {
            flaw = "it breaks a rule";
        }
        if (flaw != NULL) {
            printf("FAILED: %s: %s: %s\n", path, flaw, finding);
            failures++;
        }
        free(text);
    }
    if (replayed != listed) {
        puts("FAILED: open.txt lists a seed that has no scenario");
        failures++;
    }
    printf("%zu scenarios, %zu of them open\n", files.gl_pathc, replayed);
    globfree(&files);
    return failures > 0;
}
