/* A scenario in memory: letting go of it, its updates' ids, who restarts, can flows meet, who rolls
 * back. */
#include "core/auto_rollback.h"
#include "core/util/owned.h"
#include "core/util/sort.h"
#include "core/util/strv.h"
#include "scenarios/format/format.h"

#include <stdlib.h>
#include <string.h>

void scn_texts_done(char ***texts, uint32_t *count)
{
    while (*count > 0) {
        free((*texts)[--*count]);
    }
    free(*texts);
    *texts = NULL;
}

uint32_t scn_place_of(char *const *names, uint32_t count, const char *name)
{
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(names[i], name) == 0) {
            return i;
        }
    }
    return CAU_NO_NODE;
}

const char *scn_name(const struct scenario *scenario, enum scn_ref ref, uint32_t index)
{
    switch (ref) {
    case SCN_REF_SITE:
        return scenario->sites[index].name;
    case SCN_REF_NODE:
        return scenario->nodes[index].name;
    case SCN_REF_ROLE:
        return scenario->roles[index].name;
    case SCN_REF_SERVICE:
        return scenario->services[index].name;
    case SCN_REF_PLUGIN:
        return scenario->plugins[index].name;
    case SCN_REF_UPDATE:
        return scenario->updates[index].id;
    case SCN_REF_COORDINATOR:
        return scenario->coordinators[index].name;
    case SCN_REF_NONE:
    case SCN_REFS:
        break;
    }
    return "";
}

uint32_t scn_traits(const struct scn_table *table, const void *element)
{
    return table->traits ? table->traits[*(const uint32_t *)(const void *)((const char *)element +
                                                                           table->rows[0].offset)]
                         : UINT32_MAX;
}

static void free_row(const struct scn_row *row, void *base)
{
    void *place = (char *)base + row->offset, *array = NULL;
    uint32_t *count = scn_count(row, base);

    if (row->type == SCN_OBJECT) {
        scn_free_rows(row->table, place);
    } else if (row->type == SCN_POLICY) {
        cau_options_done(place);
    } else if (row->type == SCN_TEXTS) {
        scn_texts_done(place, count);
    } else if (row->type == SCN_NAME || row->type == SCN_TEXT || row->type == SCN_JSON ||
               row->type == SCN_SITES || row->type == SCN_NODES || row->type == SCN_UPDATES ||
               row->type == SCN_ROLES || row->type == SCN_SERVICES || row->type == SCN_LIST ||
               row->type == SCN_RESULTS) {
        array = *(void **)place;
    }
    for (uint32_t i = 0; row->type == SCN_LIST && i < *count; i++) { /* others have no count */
        scn_free_rows(row->table, (char *)array + (size_t)i * row->table->size);
    }
    free(array);
}

void scn_free_rows(const struct scn_table *table, void *base)
{
    for (size_t i = 0; i < table->count; i++) {
        free_row(&table->rows[i], base);
    }
}

void scenario_free(struct scenario *scenario)
{
    if (!scenario) {
        return;
    }
    scn_free_rows(&scn_root, scenario);
    for (uint32_t i = 0; i < scenario->value_list_count; i++) {
        free(scenario->value_lists[i]);
    }
    free(scenario->value_lists);
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        free(scenario->services[i].name);
    }
    free(scenario->services);
    free(scenario->service_roles);
    free(scenario->place_nodes);
    free(scenario->tied_roles);
    free(scenario->roles_by_name);
    free(scenario->trace.all.list);
    free(scenario->platform.source);
    free(scenario->platform.loaded);
    free(scenario->platform.ignored);
    free(scenario->platform.traced);
    free(scenario);
}

uint32_t scenario_listed_faults(const struct scenario *scenario)
{
    uint32_t count = scenario->fault_count;

    return count - (count > 0 && scenario->faults[count - 1].recorded);
}

const struct scenario_plugin *scenario_restarter(const struct scenario *scenario,
                                                 const struct cau_options *options)
{
    for (uint32_t i = 0; i < scenario->plugin_count; i++) {
        const struct scenario_plugin *plugin = &scenario->plugins[i];

        if (plugin->reboot.a != SIM_NEVER &&
            (options->plugin_name_count == 0 ||
             scn_place_of(options->plugin_names, options->plugin_name_count, plugin->name) !=
                 CAU_NO_NODE)) {
            return plugin;
        }
    }
    return NULL;
}

uint64_t scenario_hash(uint64_t hash, const char *text)
{
    for (; *text; text++) {
        hash = (hash ^ (unsigned char)*text) * UINT64_C(1099511628211);
    }
    return hash;
}

uint64_t scenario_update_id(const char *id)
{
    uint64_t hash = scenario_hash(SCENARIO_HASH, id);

    return hash ? hash : 1;
}

/* Plug-ins that may download something for some node at the same time, counted up to 2. */
static uint32_t downloads(const struct scenario *scenario)
{
    const struct scenario_update *one = NULL;
    uint32_t n = 0;

    for (uint32_t i = 0; i < scenario->update_count && n < 2; i++) {
        const struct scenario_update *update = &scenario->updates[i];
        uint32_t nodes = update->node_count ? update->node_count : scenario->node_count;

        if (update->size == 0) {
            continue;
        }
        if (nodes > 1 || (one && (one->plugin != update->plugin || one->node_count != 1 ||
                                  one->nodes[0] != update->nodes[0]))) {
            n = 2;
        } else {
            n = 1;
        }
        one = update;
    }
    return n;
}

bool scenario_contended(const struct scenario *scenario, const char **ret_why)
{
    uint32_t loads = downloads(scenario), moves = 0;
    bool others = scenario->coordinator_count > 1;

    for (uint32_t i = 0; i < scenario->role_count; i++) {
        moves += scenario->roles[i].size > 0 && scenario->roles[i].movable;
    }
    if (scenario->platform.given) {
        *ret_why = "the platform has its own routes, links and host speeds";
        return true;
    }
    *ret_why = !scenario->sharing              ? "links are not shared"
               : loads > 1                     ? "several downloads share links"
               : moves > 1                     ? "several roles move over shared links"
               : loads + moves > 1             ? "a download and a moving role may share a link"
               : loads + moves == 0 || !others ? "at most one transfer is in progress at any time"
                                               : "transfers of different coordinators may overlap";
    return scenario->sharing && (loads + moves > 1 || (loads + moves == 1 && others));
}

void sim_sort_times(int64_t *times, size_t count)
{
    qsort(times, count, sizeof *times, compare_int64);
}

void scenario_set_values(struct scenario *scenario, struct scenario_dist *dist,
                         const sim_nsec *values, uint32_t count)
{
    sim_nsec *copy = xmemdup(values, count, sizeof *copy);

    *ARRAY_APPEND(scenario->value_lists, scenario->value_list_count) = copy;
    *dist = (struct scenario_dist){.law = LAW_EMPIRICAL, .values = copy, .count = count};
}

/* ---- automatic rollbacks [SPEC 10.7] ---- */

uint32_t scenario_rollback_of(const struct scenario *scenario, uint32_t coordinator)
{
    while (scenario->coordinators[coordinator].resumes) {
        coordinator = scenario->coordinators[coordinator].predecessor;
    }
    for (uint32_t i = coordinator + 1; i < scenario->coordinator_count; i++) {
        if (scenario->coordinators[i].automatic &&
            scenario->coordinators[i].undoes == coordinator) {
            return i;
        }
    }
    return CAU_NO_NODE;
}

bool scenario_lacks_rollback(const struct scenario *scenario, uint32_t coordinator)
{
    const struct cau_options *options = &scenario->coordinators[coordinator].options;
    return options->policy.auto_rollback && !options->policy.rollback && !options->what_if &&
           !options->force_recovery && !scenario->coordinators[coordinator].resumes &&
           scenario_rollback_of(scenario, coordinator) == CAU_NO_NODE;
}

struct scenario_coordinator scenario_rollback_after(const struct scenario *scenario,
                                                    uint32_t coordinator)
{
    const struct scenario_coordinator *update = &scenario->coordinators[coordinator];
    struct scenario_coordinator ret = {.name = update->name,
                                       .node = CAU_NO_NODE,
                                       .site = update->site,
                                       .start = SIM_NEVER,
                                       .when = {.at = SIM_NEVER, .node = CAU_NO_NODE},
                                       .predecessor = CAU_NO_NODE,
                                       .automatic = true,
                                       .undoes = coordinator,
                                       .clock_skew = update->clock_skew,
                                       .plugins_outdated = update->plugins_outdated,
                                       .options = update->options};
    cau_auto_rollback_policy(&ret.options.policy);
    ret.options.keep_suspect_count = 0;
    return ret;
}

static bool is_taken(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        if (streq(scenario->coordinators[i].name, name)) {
            return true;
        }
    }
    return false;
}

/* "c1-rollback", short enough for a name of the format. */
static char *make_name(const struct scenario *scenario, const char *update)
{
    char *name = xasprintf("%.40s-rollback", update);
    for (unsigned n = 2; is_taken(scenario, name); n++) {
        cau_replace(&name, xasprintf("%.40s-rollback-%u", update, n));
    }
    return name;
}

void scenario_add_rollbacks(struct scenario *scenario)
{
    for (uint32_t i = 0, given = scenario->coordinator_count; i < given; i++) {
        if (!scenario_lacks_rollback(scenario, i)) {
            continue;
        }
        const struct scenario_coordinator borrowed = scenario_rollback_after(scenario, i);
        struct scenario_coordinator owned = borrowed;
        owned.name = make_name(scenario, borrowed.name);
        cau_options_copy(&owned.options, &borrowed.options);
        scenario->coordinators =
            xreallocarray(scenario->coordinators, scenario->coordinator_count + 1, sizeof owned);
        scenario->coordinators[scenario->coordinator_count++] = owned;
    }
}

bool scenario_update_has_name(const struct scenario_update *update, const char *name)
{
    size_t size = strlen(name);

    return strncmp(update->id, name, size) == 0 &&
           (update->id[size] == '\0' || update->id[size] == ':');
}
