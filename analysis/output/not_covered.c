/* Puts into words what a fault search has not covered. See output.h. */
#include "analysis/output/output.h"

#include "core/util/owned.h"
#include "core/util/text.h"

#include <string.h>

#define PHRASES_WIDTH 115u /* with the rest of the sentence, two lines of 80 columns */

/* The most important come first. The kinds are separated, and enclosed, by blanks. */
static const struct {
    const char *phrase, *kinds;
} groups[] = {
    {"faults that were not selected", NULL},
    {"failures of etcd or Patroni alone", " etcd_or_patroni_failure "},
    {"commits that wait for a lost standby", " stalled_commits "},
    {"failed fencing", " failed_fencing "},
    {"longer timeouts", " longer_timeouts "},
    {"fence races gone wrong", " mutual_fencing isolated_node_fences late_fencing early_return "},
    {"some constraints", " ignored_constraints "},
    {"slow monitors", " slow_monitor "},
    {"degraded storage", " storage_degraded "},
    {"replication lag", " replication_lag "},
    {"broken fence devices", " broken_fence_device "},
    {"failed monitors or migrations", " failed_monitor failed_migration "},
    {"late crashes", " update_crashes "},
    {"failures of Pacemaker", " cluster_software_failure "},
    {"boot problems", " slow_boot startup_fail old_kernel update_falls_back "},
    {"administrators' changes",
     " power_off standby maintenance ineligible inhibitor ban add_resource delete_resource "},
    {"slow nodes or links", " high_load slow_link slow_membership repository_broken "},
};

static size_t find_group(const char *kind)
{
    CAU_OWNED char *word = xasprintf(" %s ", kind);
    for (size_t i = 1; i < ARRAY_SIZE(groups); i++) {
        if (strstr(groups[i].kinds, word) != NULL) {
            return i;
        }
    }
    return 0;
}

static char *summarize(const struct strv *kinds)
{
    bool present[ARRAY_SIZE(groups)] = {false}, is_cut = false;
    CAU_TEXT(text);
    for (uint32_t i = 0; i < kinds->count; i++) {
        present[find_group(kinds->list[i])] = true;
    }
    for (size_t i = 0; i < ARRAY_SIZE(groups) && !is_cut; i++) {
        is_cut = present[i] &&
                 text.size + strlen(groups[i].phrase) > PHRASES_WIDTH - strlen(" and more");
        if (present[i] && !is_cut) {
            cau_text_item(&text, ", ", "%s", groups[i].phrase);
        }
    }
    cau_text_say(&text, is_cut ? " and more" : "");
    return cau_text_take(&text);
}

void output_not_covered(struct output *out, const struct strv *kinds)
{
    if (kinds == NULL || kinds->count == 0) {
        return;
    }
    CAU_OWNED char *summary = summarize(kinds);
    CAU_OWNED char *list = strv_join(kinds, ", ");
    output_paragraph(out, "Not covered: %s. The JSON lists all.", summary);
    enum output_target target = output_select(out, OUTPUT_PAGE);
    if (target & OUTPUT_PAGE) {
        output_paragraph(out, "Not covered by the fault search: %s", list);
    }
    output_select(out, target);
}
