/* See open_findings.h. */
#include "tests/swarm/open_findings.h"

#include "core/util/alloc.h"
#include "sim/checker/checker.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool is_crash(const char *finding)
{
    return strstr(finding, "wait status ") != nullptr ||
           strstr(finding, "it does not start") != nullptr;
}

bool finding_is_harm(const char *finding)
{
    return sim_checker_names_harm(finding) || is_crash(finding);
}

const char *finding_next_rule(const char *text, char ret[static 8])
{
    for (const char *p = strpbrk(text, "SL"); p != nullptr; p = strpbrk(p + 1, "SL")) {
        int digits = (int)strspn(p + 1, "0123456789");
        if (digits > 0 && digits < 7 && p[1 + digits] == ':') {
            snprintf(ret, 8, "%.*s", 1 + digits, p);
            return p + 1 + digits;
        }
    }
    return nullptr;
}

/* Returns what is wrong with a line, or NULL. */
static const char *parse_line(const char *line, struct open_finding *ret)
{
    char label[sizeof ret->rule + 1];
    int cause = 0;
    if (sscanf(line, "%47s %7s %15s %n", ret->seed, ret->rule, ret->where, &cause) != 3 ||
        line[cause] == '\0') {
        return "expected a seed, a rule, where the fault lies, and its cause";
    }
    if (strcmp(ret->where, "model") == 0 || strcmp(ret->where, "checker") == 0) {
        return nullptr;
    }
    if (strcmp(ret->where, "core") != 0) {
        return "the fault must lie in the core, the model or the checker";
    }
    snprintf(label, sizeof label, "%s:", ret->rule);
    return finding_is_harm(label) ? "a fault of the core about harm must be fixed" : nullptr;
}

bool open_findings_read(const char *path, struct open_findings *ret)
{
    *ret = (struct open_findings){};
    FILE *file = fopen(path, "r");
    if (file == nullptr) {
        perror(path);
        return false;
    }
    char *line = nullptr;
    size_t size = 0;
    const char *problem = nullptr;
    while (problem == nullptr && getline(&line, &size, file) > 0) {
        if (line[0] != '#' && line[0] != '\n') {
            ret->list = array_grow(ret->list, ret->count, sizeof *ret->list);
            problem = parse_line(line, &ret->list[ret->count++]);
        }
    }
    if (problem != nullptr) {
        printf("FAILED: %s: %s: %s", path, problem, line);
    }
    free(line);
    fclose(file);
    return problem == nullptr;
}

static bool is_listed(const struct open_findings *open, uint64_t cluster, const char *rule)
{
    for (size_t i = 0; i < open->count; i++) {
        if (strtoull(open->list[i].seed, nullptr, 10) == cluster &&
            strcmp(open->list[i].rule, rule) == 0) {
            return true;
        }
    }
    return false;
}

bool open_findings_cover(const struct open_findings *open, uint64_t cluster, const char *finding)
{
    char rule[8];
    const char *rest = finding_next_rule(finding, rule);
    if (rest == nullptr || is_crash(finding)) {
        return false;
    }
    while (rest != nullptr && is_listed(open, cluster, rule)) {
        rest = finding_next_rule(rest, rule);
    }
    return rest == nullptr;
}
