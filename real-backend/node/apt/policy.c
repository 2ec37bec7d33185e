/* See policy.h. */
#include "real-backend/node/apt/policy.h"

#define PRIORITY_MAX 32767

/* ---- parsing ---- */

/* The part of "  500 SOURCE" after the priority. */
static const char *source_of(const char *row)
{
    row += strspn(row, " ");
    row += strcspn(row, " ");
    return row + strspn(row, " ");
}

/* `fields` is like "v=12,o=Debian,a=stable-security,l=Debian-Security". */
static bool is_security_release(const char *fields)
{
    STRV list = {0};
    strv_split(&list, fields, ",");
    for (uint32_t i = 0; i < list.count; i++) {
        if (starts_with(list.list[i], "a=") && ends_with(list.list[i], "-security")) {
            return true;
        }
    }
    return strv_contains(&list, "l=Debian-Security");
}

void apt_parse_sources(struct apt_policy *policy, const char *output)
{
    STRV rows = {0};
    strv_split(&rows, output, "\n");
    for (uint32_t i = 1; i < rows.count; i++) {
        const char *fields = skip_prefix(rows.list[i], "     release ");
        if (fields != NULL && is_security_release(fields)) {
            strv_add(&policy->security_sources, source_of(rows.list[i - 1]));
        }
    }
}

static enum apt_phase parse_phase(const char *row)
{
    if (ends_with(row, " (phased 0%)")) {
        return APT_HALTED;
    }
    return strstr(row, " (phased ") != NULL ? APT_PHASING : APT_RELEASED;
}

/*     NAME:
 *       Candidate: 2.0
 *          2.0 500 (phased 10%)
 *             500 SOURCE
 *      *** 1.0 100             the installed version */
static void parse_row(const struct apt_policy *policy, struct apt_version_table *table,
                      const char *row)
{
    const char *candidate = skip_prefix(row, "  Candidate: ");
    size_t indent = strspn(row, " *"), version_indent = strlen(" *** ");
    if (candidate != NULL) {
        cau_replace(&table->candidate, xstrdup(candidate));
    } else if (indent == version_indent) {
        size_t size = strcspn(row + indent, " ");
        table->installed |= row[1] == '*';
        *ARRAY_APPEND(table->versions, table->count) =
            (struct apt_version){.version = xstrndup(row + indent, size),
                                 .priority = strtol(row + indent + size, NULL, 10),
                                 .newer = !table->installed,
                                 .phase = parse_phase(row)};
    } else if (indent > version_indent && table->count > 0) {
        table->available |= *source_of(row) != '/'; /* a path is dpkg's status file */
        table->versions[table->count - 1].security |=
            strv_contains(&policy->security_sources, source_of(row));
    }
}

void apt_parse_version_tables(struct apt_policy *policy, const char *output)
{
    struct apt_version_table *table = NULL;
    const char *line;
    size_t size;
    while (next_line(&output, &line, &size)) {
        CAU_OWNED char *row = xstrndup(line, size);
        if (*row != ' ' && ends_with(row, ":")) {
            table = ARRAY_APPEND(policy->tables, policy->count);
            *table = (struct apt_version_table){.name = xstrndup(row, size - 1)};
        } else if (table != NULL) {
            parse_row(policy, table, row);
        }
    }
}

/* ---- choosing ---- */

static const struct apt_version_table *find_table(const struct apt_policy *policy, const char *name)
{
    for (uint32_t i = 0; i < policy->count; i++) {
        if (streq(policy->tables[i].name, name)) {
            return &policy->tables[i];
        }
    }
    return NULL;
}

static const struct apt_version *find_version(const struct apt_version_table *table,
                                              const char *version)
{
    for (uint32_t i = 0; i < table->count; i++) {
        if (streq(table->versions[i].version, version)) {
            return &table->versions[i];
        }
    }
    return NULL;
}

static bool is_permitted(const struct apt_version_table *table, const struct apt_version *version)
{
    const struct apt_version *candidate = find_version(table, table->candidate);
    return version != NULL && candidate != NULL && version->priority >= candidate->priority;
}

/* As in apt, phasing does not apply to a version from a security archive. */
static bool is_withheld(const struct apt_policy *policy, const struct apt_version *version)
{
    return version != NULL && version->newer && !version->security &&
           (version->phase == APT_HALTED ||
            (version->phase == APT_PHASING && policy->refuses_phased));
}

/* The newest update that the preferences, phasing and the arguments allow, or NULL. With
 * Select=security, a fix goes before newer versions. */
static const struct apt_version *choose_version(const struct apt_policy *policy,
                                                const struct apt_version_table *table,
                                                const struct pkg_options *options)
{
    const struct apt_version *best = NULL;
    for (uint32_t i = 0; i < table->count && table->versions[i].newer; i++) {
        const struct apt_version *version = &table->versions[i];
        if (is_permitted(table, version) && !is_withheld(policy, version) &&
            pkg_allows(options, table->name, version->version) &&
            (best == NULL || (options->security && version->security && !best->security))) {
            best = version;
        }
    }
    return best;
}

static const struct apt_version *choose_without_patterns(const struct apt_policy *policy,
                                                         const struct apt_version_table *table,
                                                         const struct pkg_options *options)
{
    return choose_version(policy, table, &(struct pkg_options){.security = options->security});
}

bool apt_policy_withholds(const struct apt_policy *policy, const char *name, const char *version)
{
    const struct apt_version_table *table = find_table(policy, name);
    return table != NULL && is_withheld(policy, find_version(table, version));
}

bool apt_policy_permits(const struct apt_policy *policy, const char *name, const char *version)
{
    const struct apt_version_table *table = find_table(policy, name);
    return table != NULL && is_permitted(table, find_version(table, version)) &&
           !apt_policy_withholds(policy, name, version);
}

bool apt_policy_rejects(const struct apt_policy *policy, const char *name, const char *version)
{
    const struct apt_version_table *table = find_table(policy, name);
    const struct apt_version *found = table != NULL ? find_version(table, version) : NULL;
    return found != NULL && !is_permitted(table, found);
}

bool apt_policy_has(const struct apt_policy *policy, const char *name, const char *version)
{
    const struct apt_version_table *table = find_table(policy, name);
    return table != NULL && find_version(table, version) != NULL;
}

bool apt_policy_reaches(const struct apt_policy *policy, const char *name, const char *version)
{
    const struct apt_version_table *table = find_table(policy, name);
    for (uint32_t i = 0; table != NULL && i < table->count; i++) {
        const struct apt_version *other = &table->versions[i];
        /* Archives with NotAutomatic have the priority 1 or 100; see apt_preferences(5). */
        bool is_backport = (other->priority == 1 || other->priority == 100) &&
                           !streq(other->version, table->candidate);
        if (streq(other->version, version) ||
            (!is_backport && apt_older(version, other->version))) {
            return true;
        }
    }
    return false;
}

bool apt_policy_is_restricted(const struct apt_policy *policy, const struct pkg_options *options,
                              const char *name)
{
    const struct apt_version_table *table = find_table(policy, name);
    return table != NULL && (apt_policy_withholds(policy, name, table->candidate) ||
                             choose_version(policy, table, options) !=
                                 choose_without_patterns(policy, table, options));
}

/* Is there a fix that is newer than what the package gets, and that the preferences reject? */
static bool has_pinned_fix(const struct apt_policy *policy, const struct apt_version_table *table,
                           const struct pkg_options *options)
{
    const struct apt_version *chosen = choose_version(policy, table, options);
    for (uint32_t i = 0; table->installed && i < table->count && table->versions[i].newer; i++) {
        const struct apt_version *version = &table->versions[i];
        if (version == chosen && (version->security || !options->security)) {
            return false;
        }
        if (version->security && !is_permitted(table, version)) {
            return true;
        }
    }
    return false;
}

void apt_policy_find_omissions(const struct apt_policy *policy, const struct pkg_options *options,
                               struct strv *excluded, struct strv *pinned, struct strv *unapproved)
{
    for (uint32_t i = 0; i < policy->count; i++) {
        const struct apt_version_table *table = &policy->tables[i];
        const struct apt_version *usual = choose_without_patterns(policy, table, options);
        if (usual != NULL && pkg_is_version_excluded(options, table->name, usual->version)) {
            strv_addf(excluded, "%s=%s", table->name, usual->version);
        } else if (usual != NULL && pkg_is_queried(options, table->name) &&
                   (usual->security || !options->security) &&
                   !pkg_is_approved(options, table->name, usual->version)) {
            strv_addf(unapproved, "%s=%s", table->name, usual->version);
        }
        if (pkg_is_queried(options, table->name) && has_pinned_fix(policy, table, options)) {
            strv_add(pinned, table->name);
        }
    }
}

void apt_policy_find_withheld(const struct apt_policy *policy, const struct pkg_options *options,
                              enum apt_phase phase, struct strv *ret)
{
    for (uint32_t i = 0; i < policy->count && !options->security; i++) {
        const struct apt_version_table *table = &policy->tables[i];
        const struct apt_version *candidate = find_version(table, table->candidate);
        if (is_withheld(policy, candidate) && candidate->phase == phase &&
            pkg_is_queried(options, table->name) && !pkg_is_excluded(options, table->name)) {
            strv_addf(ret, "%s=%s", table->name, candidate->version);
        }
    }
}

/* ---- asking apt ---- */

/* Adds the dependencies of these versions that have no table yet. Virtual ones are in <>. */
static char *find_dependencies(struct strv *ret, const struct apt_policy *policy,
                               const struct apt_options *options, const struct strv *ids)
{
    CAU_OWNED char *output = NULL;
    char *why = apt_cache_query(&output, options, "depends --important", ids);
    for (const char *at = output; (at = strstr(at, "Depends: ")) != NULL;) {
        at += strlen("Depends: ");
        CAU_OWNED char *name = xstrndup(at, strcspn(at, " \n"));
        if (*name != '<' && find_table(policy, name) == NULL) {
            strv_add_once(ret, name);
        }
    }
    return why;
}

/* A version other than the candidate may need a new package that is not the candidate either, so
 * this continues with the dependencies of each choice. */
static char *read_tables(struct apt_policy *policy, struct apt_options *options,
                         const struct strv *names)
{
    CAU_OWNED char *output = NULL;
    STRV ids = {0}, dependencies = {0};
    uint32_t first = policy->count;
    if (names->count == 0) {
        return NULL;
    }
    char *why = apt_cache_query(&output, options, "policy", names);
    apt_parse_version_tables(policy, output);
    for (uint32_t i = first; i < policy->count; i++) {
        const struct apt_version_table *table = &policy->tables[i];
        const struct apt_version *chosen = choose_version(policy, table, &options->common);
        if (chosen != NULL && !streq(chosen->version, table->candidate) &&
            find_table(policy, table->name) == table) {
            strv_addf(&ids, "%s=%s", table->name, chosen->version);
            strv_addf(&options->preferences, "Package: %s\nPin: version %s\nPin-Priority: %d\n",
                      table->name, chosen->version, PRIORITY_MAX);
        }
    }
    if (why != NULL || ids.count == 0) {
        return why;
    }
    why = find_dependencies(&dependencies, policy, options, &ids);
    return why != NULL ? why : read_tables(policy, options, &dependencies);
}

char *apt_policy_read(struct apt_policy *policy, struct apt_options *options,
                      const struct apt_state *state)
{
    CAU_OWNED char *output = NULL;
    STRV names = {0};
    char *why = apt_cache_query(&output, options, "policy", NULL);
    if (why != NULL) {
        return why;
    }
    apt_parse_sources(policy, output);
    why = apt_read_phasing(&policy->refuses_phased);
    if (why != NULL) {
        return why;
    }
    for (uint32_t i = 0; i < state->count; i++) {
        if (apt_is_present(&state->list[i])) {
            strv_add(&names, state->list[i].name);
        }
    }
    return read_tables(policy, options, &names);
}

char *apt_policy_extend(struct apt_policy *policy, struct apt_options *options,
                        const struct apt_changes *changes)
{
    STRV names = {0};
    for (uint32_t i = 0; i < changes->count; i++) {
        if (find_table(policy, changes->list[i].name) == NULL) {
            strv_add(&names, changes->list[i].name);
        }
    }
    return read_tables(policy, options, &names);
}

void apt_policy_clear(struct apt_policy *policy)
{
    for (uint32_t i = 0; i < policy->count; i++) {
        struct apt_version_table *table = &policy->tables[i];
        for (uint32_t k = 0; k < table->count; k++) {
            free(table->versions[k].version);
        }
        free(table->versions);
        free(table->name);
        free(table->candidate);
    }
    free(policy->tables);
    strv_clear(&policy->security_sources);
    *policy = (struct apt_policy){0};
}
