/* The scan of the plug-in apt: what apt would do, less what the arguments leave out, at the
 * versions the run is pinned to. It changes nothing but apt's lists and the record of missing
 * versions. See apt.h.
 *
 *     apt-get update ─► apt-get -s dist-upgrade ─► choose ─► apt-get -s install CHOSEN ─► offer
 *
 * The second simulation closes the set: an update may need others, and packages that are new here.
 * A package that dpkg left unfinished is offered again in the version it has, whatever the
 * arguments select; see pkg_skips_repair() for the exception. */
#include "real-backend/node/apt/apt.h"

#include "real-backend/node/apt/changelog.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/apt/inventory.h"
#include "real-backend/node/apt/old_kernels.h"
#include "real-backend/node/apt/policy.h"
#include "real-backend/node/apt/undo.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/essential.h"
#include "real-backend/node/packages/facts.h"
#include "real-backend/node/packages/missing.h"
#include "real-backend/node/packages/proxy.h"
#include "real-backend/node/packages/restart.h"
#include "real-backend/node/packages/room.h"
#include "real-backend/protocol/deb_version.h"

#include <stdlib.h>
#include <string.h>

#define CLOSING_ROUNDS 4 /* pins of what is needed may need others again */

struct scan {
    const struct plugin_request *request;
    struct apt_options options;
    struct apt_state state;
    struct apt_policy policy;
    struct apt_changes upgrade; /* all that apt would do */
    struct apt_changes changes; /* what is offered */
    struct strv chosen;         /* NAME=VERSION */
    struct strv repairs;        /* names of what dpkg has begun and not finished */
    struct pkg_drift drift;
    struct strv frozen; /* names that apt would change in a way that the arguments reject */
    bool narrowed;      /* `chosen` is not simply all of `upgrade` */
};

static bool is_selected(const struct scan *scan, const struct apt_change *change)
{
    return pkg_is_queried(&scan->options.common, change->name) &&
           (!scan->options.common.security || apt_origin_is_security(change->origins));
}

/* The run has another version of it than apt would take, or apt would leave it alone. */
static void choose_pinned(struct scan *scan, const char *name, const char *pin)
{
    const struct apt_package *package = apt_state_find(&scan->state, name);
    const char *here = package == NULL ? "" : package->version;
    if (strcmp(here, pin) == 0 || !pkg_allows(&scan->options.common, name, pin)) {
        return;
    }
    if (*here != '\0' && !apt_older(here, pin)) {
        pkg_drift_add(&scan->drift, name, here, pin);
    } else if ((*here != '\0' && strcmp(package->want, "hold") == 0) ||
               apt_policy_rejects(&scan->policy, name, pin) ||
               apt_policy_withholds(&scan->policy, name, pin)) {
        strv_add_once(&scan->drift.held, name);
    } else if (apt_policy_permits(&scan->policy, name, pin)) {
        strv_addf(&scan->chosen, "%s=%s", name, pin);
        scan->narrowed = true;
    } else {
        pkg_missing_add(&scan->drift, name, pin);
    }
}

static bool is_behind(const void *context, const char *name, const char *version)
{
    const struct scan *scan = context;
    const struct apt_package *package = apt_state_find(&scan->state, name);
    /* In this form, a comparison that fails keeps the record. */
    return apt_is_present(package) && !streq(package->version, version) &&
           !apt_older(version, package->version);
}

static bool is_offered_or_held(const void *context, const char *name, const char *version)
{
    const struct scan *scan = context;
    const struct apt_package *package = apt_state_find(&scan->state, name);
    return (package != NULL && streq(package->want, "hold")) ||
           apt_policy_reaches(&scan->policy, name, version);
}

static const struct apt_change *find_change(const struct apt_changes *changes, const char *name)
{
    for (uint32_t i = 0; i < changes->count; i++) {
        if (strcmp(changes->list[i].name, name) == 0) {
            return &changes->list[i];
        }
    }
    return NULL;
}

static bool is_older(const void *context, const char *name, const char *version, bool planned)
{
    const struct scan *scan = context;
    const struct apt_package *package = apt_state_find(&scan->state, name);
    const struct apt_change *change = planned ? find_change(&scan->changes, name) : NULL;
    return apt_is_present(package) &&
           deb_version_compare(change != NULL ? change->version : package->version, version) < 0;
}

static void choose(struct scan *scan)
{
    scan->narrowed = scan->options.common.security || scan->options.common.query.count > 0 ||
                     scan->options.common.only_required;
    for (uint32_t i = 0; i < scan->upgrade.count; i++) {
        const struct apt_change *change = &scan->upgrade.list[i];
        const char *pin = pkg_pin(scan->request, change->name);
        bool differs = pin != NULL && strcmp(pin, change->version) != 0;
        scan->narrowed = scan->narrowed || differs;
        if (*change->old == '\0' || !is_selected(scan, change)) {
            continue; /* what is new here is taken when something chosen needs it */
        }
        if (differs) {
            choose_pinned(scan, change->name, pin);
        } else {
            strv_addf(&scan->chosen, "%s=%s", change->name, change->version);
        }
    }
    for (uint32_t i = 0; i < scan->request->pin_count; i++) {
        const struct wire_pair *pin = &scan->request->pins[i];
        const struct apt_package *package = apt_state_find(&scan->state, pin->name);
        if (package != NULL && strcmp(package->status, "installed") == 0 &&
            find_change(&scan->upgrade, pin->name) == NULL) {
            choose_pinned(scan, pin->name, wire_text(pin->value));
        }
    }
}

static bool breaks_pin(const struct scan *scan, const struct apt_change *change)
{
    const char *pin = pkg_pin(scan->request, change->name);
    return pin != NULL && strcmp(pin, change->version) != 0;
}

/* Adds the pinned version of what the set needs besides; false when nothing was to be added. */
static bool pin_needed(struct scan *scan)
{
    bool added = false;
    for (uint32_t i = 0; i < scan->changes.count; i++) {
        const struct apt_change *change = &scan->changes.list[i];
        if (!breaks_pin(scan, change)) {
            continue;
        }
        const char *pin = pkg_pin(scan->request, change->name);
        CAU_OWNED char *id = xasprintf("%s=%s", change->name, pin);
        if (!strv_contains(&scan->chosen, id) &&
            apt_policy_permits(&scan->policy, change->name, pin)) {
            strv_add(&scan->chosen, id);
            added = true;
        }
    }
    return added;
}

/* Adds the argument that makes apt keep a package as it is. */
static void add_frozen(struct strv *frozen, const struct apt_state *state, const char *name)
{
    const struct apt_package *package = apt_state_find(state, name);
    if (!apt_is_present(package)) {
        strv_addf(frozen, "%s-", name);
    } else {
        strv_addf(frozen, "%s=%s", name, package->version);
    }
}

static char *simulate_chosen(struct scan *scan)
{
    char *why = NULL;
    bool more = true;
    apt_changes_done(&scan->changes);
    for (int round = 0; more && scan->chosen.count > 0 && round < CLOSING_ROUNDS; round++) {
        apt_changes_done(&scan->changes);
        why = apt_simulate(&scan->changes, &scan->options, "install", &scan->chosen, false);
        uint32_t choices = scan->options.preferences.count;
        if (why == NULL) {
            why = apt_policy_extend(&scan->policy, &scan->options, &scan->changes);
        }
        more = why == NULL && (pin_needed(scan) || scan->options.preferences.count > choices);
    }
    return why;
}

/* Drops the chosen packages that need another version of something than the run's: they are what
 * apt keeps back when that is frozen. If the chosen ones `conflict`, any package with a newer
 * version than its pin may be the cause, and only unpinned ones are dropped. Returns true if any
 * were dropped. */
static bool drop_dependents(struct scan *scan, bool conflict)
{
    const struct apt_changes *suspects = conflict ? &scan->upgrade : &scan->changes;
    STRV frozen = {0}, all = {0};
    CAU_AT_END(apt_changes_done) struct apt_changes possible = {0};
    strv_add_all(&frozen, &scan->options.frozen);
    for (uint32_t i = 0; i < suspects->count; i++) {
        if (breaks_pin(scan, &suspects->list[i])) {
            add_frozen(&frozen, &scan->state, suspects->list[i].name);
        }
    }
    if (frozen.count == scan->options.frozen.count) {
        return false;
    }
    struct apt_options options = scan->options;
    options.frozen = frozen;
    CAU_OWNED char *why = apt_simulate(&possible, &options, "dist-upgrade", NULL, false);
    if (why != NULL) {
        return false;
    }
    all = scan->chosen;
    scan->chosen = (struct strv){0};
    for (uint32_t i = 0; i < all.count; i++) {
        CAU_OWNED char *name = xasprintf("%.*s", (int)strcspn(all.list[i], "="), all.list[i]);
        if (find_change(&scan->upgrade, name) != NULL && find_change(&possible, name) == NULL &&
            !(conflict && pkg_pin(scan->request, name) != NULL)) {
            strv_add_once(&scan->drift.dependents, name);
        } else {
            strv_add(&scan->chosen, all.list[i]);
        }
    }
    return scan->chosen.count < all.count;
}

/* From what was chosen to all that belongs to it. NULL, or a sentence. */
static char *close_set(struct scan *scan)
{
    if (!scan->narrowed) {
        scan->changes = scan->upgrade;
        scan->upgrade = (struct apt_changes){0};
        return NULL;
    }
    char *why = simulate_chosen(scan);
    if (drop_dependents(scan, why != NULL)) {
        cau_replace(&why, simulate_chosen(scan));
    }
    for (uint32_t i = 0; i < scan->changes.count; i++) {
        const struct apt_change *change = &scan->changes.list[i];
        if (breaks_pin(scan, change)) {
            pkg_drift_add(&scan->drift, change->name, change->version,
                          pkg_pin(scan->request, change->name));
        }
    }
    return why;
}

static void say_unknown(const struct scan *scan)
{
    STRV known = {0};
    for (uint32_t i = 0; i < scan->state.count; i++) {
        strv_add(&known, scan->state.list[i].name);
    }
    strv_add_all(&known, &scan->frozen);
    for (uint32_t i = 0; i < scan->policy.count; i++) {
        const struct apt_version_table *table = &scan->policy.tables[i];
        if (!pkg_has_version_pattern(&scan->options.common, table->name)) {
            continue;
        }
        for (uint32_t k = 0; k < table->count; k++) {
            strv_addf(&known, "%s=%s", table->name, table->versions[k].version);
        }
    }
    pkg_note_unmatched(&scan->options.common, &known);
}

static void report_missing_versions(const struct scan *scan)
{
    STRV ids = {0};
    for (uint32_t i = 0; i < scan->state.count; i++) {
        if (apt_is_present(&scan->state.list[i])) {
            strv_addf(&ids, "%s=%s", scan->state.list[i].name, scan->state.list[i].version);
        }
    }
    for (uint32_t i = 0; i < scan->changes.count; i++) {
        strv_addf(&ids, "%s=%s", scan->changes.list[i].name, scan->changes.list[i].version);
    }
    pkg_report_missing_versions(&scan->options.common, &ids);
}

static void say_held(const struct scan *scan)
{
    const struct pkg_options *options = &scan->options.common;
    STRV held = {0}, kept = {0}, excluded = {0}, pinned = {0}, unapproved = {0};
    for (uint32_t i = 0; i < scan->upgrade.kept.count; i++) {
        const char *name = scan->upgrade.kept.list[i];
        const struct apt_package *package = apt_state_find(&scan->state, name);
        bool hold = package != NULL && strcmp(package->want, "hold") == 0;
        if (pkg_is_queried(options, name) && !strv_contains(&scan->frozen, name)) {
            strv_add(hold ? &held : &kept, name);
        }
    }
    for (uint32_t i = 0; i < scan->frozen.count; i++) {
        if (pkg_is_excluded(options, scan->frozen.list[i])) {
            strv_add(&excluded, scan->frozen.list[i]);
        }
    }
    apt_policy_find_omissions(&scan->policy, options, &excluded, &pinned, &unapproved);
    pkg_say_names("unapproved", "not approved", &unapproved);
    pkg_say_names("held", "on hold, not updated", &held);
    pkg_say_names("held", "apt's preferences keep a security fix away (see `apt-cache policy`)",
                  &pinned);
    pkg_say_names("kept", "apt keeps these back", &kept);
    pkg_say_names("excluded", "excluded from this run", &excluded);
}

static void report_withheld(const struct scan *scan)
{
    STRV halted = {0}, phasing = {0};
    apt_policy_find_withheld(&scan->policy, &scan->options.common, APT_HALTED, &halted);
    apt_policy_find_withheld(&scan->policy, &scan->options.common, APT_PHASING, &phasing);
    pkg_say_names("held", "the distribution has halted these updates (phased at 0%)", &halted);
    pkg_say_names("held", "still being phased in, and the node has Never-Include-Phased-Updates",
                  &phasing);
}

/* The policy has no table for a suspect that was new on the node, so this asks apt itself. */
static void report_withdrawn(const struct scan *scan)
{
    const struct wire_packages *packages = &scan->request->packages;
    CAU_AT_END(apt_policy_clear) struct apt_policy policy = {0};
    STRV names = {0}, withdrawn = {0};
    for (uint32_t i = 0; i < packages->suspect_count; i++) {
        CAU_OWNED char *name = NULL, *version = NULL;
        if (apt_id_scan(packages->suspects[i], &name, &version)) {
            strv_add_once(&names, name);
        }
    }
    CAU_OWNED char *output = NULL;
    CAU_OWNED char *why =
        names.count > 0 ? apt_cache_query(&output, &scan->options, "policy", &names) : NULL;
    apt_parse_version_tables(&policy, wire_text(output));
    for (uint32_t i = 0; why == NULL && i < packages->suspect_count; i++) {
        CAU_OWNED char *name = NULL, *version = NULL;
        if (apt_id_scan(packages->suspects[i], &name, &version) &&
            !apt_policy_has(&policy, name, version)) {
            strv_add(&withdrawn, packages->suspects[i]);
        }
    }
    pkg_say_names(WIRE_NOTE_WITHDRAWN, "withdrawn", &withdrawn);
}

/* The policy has a table for each package that is installed or that the upgrade would add. So a
 * new kernel counts, whatever the name of the metapackage that needs it. */
static void report_essentials(const struct scan *scan)
{
    CAU_AT_END(pkg_essentials_clear) struct pkg_essentials essentials = {0};
    STRV available = {0};
    for (uint32_t i = 0; i < scan->policy.count; i++) {
        const struct apt_version_table *table = &scan->policy.tables[i];
        pkg_essentials_add(&essentials, table->name,
                           apt_is_kernel(table->name) || starts_with(table->name, "linux-image-"));
        if (table->available) {
            strv_add(&available, table->name);
        }
    }
    pkg_essentials_report(&essentials, &available, &scan->options.common);
}

/* Does the installed version have a kernel image? Vendors name such packages as they like. */
static bool has_kernel_image(const struct apt_package *package)
{
    CAU_OWNED char *files =
        package == NULL ? NULL : node_read("/var/lib/dpkg/info/%s.list", package->full);
    return strstr(wire_text(files), "\n/boot/vmlinu") != NULL;
}

static void offer_change(const struct scan *scan, const struct apt_change *change, const char *cves,
                         const char *no_space, const struct strv *predicted)
{
    const struct apt_package *package = apt_state_find(&scan->state, change->name);
    bool restart = scan->options.release != NULL || apt_wants_restart(change->name) ||
                   has_kernel_image(package);
    CAU_OWNED char *id = xasprintf("%s=%s", change->name, change->version);
    CAU_OWNED char *title = xasprintf("%s %s", change->name, change->version);
    CAU_OWNED char *description =
        *change->old == '\0'
            ? xasprintf("new on this node, from %s", change->origins)
            : xasprintf("%s; now %s, from %s", package == NULL ? change->name : package->summary,
                        change->old, change->origins);
    CAU_OWNED char *advisories = pkg_join_advisories(scan->request, change->name, change->version,
                                                     deb_version_compare, cves);
    CAU_OWNED char *obstacle = apt_undo_predict(scan->request, &scan->options, change);
    plugin_say_update(&(struct wire_update){
        .id = id,
        .name = change->name,
        .version = change->version,
        .title = title,
        .description = description,
        .previous = change->old,
        .undo_obstacle = no_space != NULL ? no_space : obstacle,
        .security = apt_origin_is_security(change->origins),
        .advisories = advisories,
        .size = change->size,
        .restart = restart || pkg_is_restart_predicted(predicted, change->name, change->old),
        .long_restart_hint = restart && change->size > PKG_LONG_RESTART,
        .feature_set = pkg_changes_feature_set(change->name, change->old, change->version),
        .cluster_stack = pkg_replaces_stack(change->name, change->old),
    });
}

static void offer_changes(const struct scan *scan)
{
    STRV ids = {0}, cves = {0};
    for (uint32_t i = 0; i < scan->changes.count; i++) {
        strv_addf(&ids, "%s=%s", scan->changes.list[i].name, scan->changes.list[i].version);
    }
    apt_find_new_cves(&cves, &scan->options, &ids, NULL);
    CAU_OWNED char *no_space = apt_undo_predict_space(scan->request, &scan->state, &scan->changes);
    STRV predicted = pkg_predict_restarts(&scan->options.common, ids.count, apt_list_owners);
    for (uint32_t i = 0; i < scan->changes.count; i++) {
        offer_change(scan, &scan->changes.list[i], cves.list[i], no_space, &predicted);
    }
}

/* Packages that dpkg has begun and not finished, but for those that are updated anyhow. */
static void find_repairs(struct scan *scan)
{
    for (uint32_t i = 0; i < scan->state.count; i++) {
        const struct apt_package *package = &scan->state.list[i];
        CAU_OWNED char *id = xasprintf("%s=%s", package->name, package->version);
        if (*package->version != '\0' && dpkg_unfinished(package->status) &&
            !pkg_skips_repair(&scan->options.common, scan->request, package->name, id) &&
            find_change(&scan->changes, package->name) == NULL) {
            strv_add(&scan->repairs, package->name);
        }
    }
}

static void offer_repair(const struct apt_package *package)
{
    CAU_OWNED char *id = xasprintf("%s=%s", package->name, package->version);
    CAU_OWNED char *title = xasprintf("%s %s: repair", package->name, package->version);
    CAU_OWNED char *description = xasprintf("dpkg left this package %s; it must be finished before "
                                            "anything else can be installed",
                                            package->status);
    plugin_say_update(&(struct wire_update){
        .id = id,
        .name = package->name,
        .version = package->version,
        .previous = package->version,
        .title = title,
        .description = description,
        .restart = apt_wants_restart(package->name),
        .cluster_stack = pkg_replaces_stack(package->name, package->version),
        .unfinished = true,
    });
}

char *apt_refresh(const struct apt_options *options)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    apt_get(&argv, options);
    strv_split(&argv, "-q -o APT::Update::Error-Mode=any update", " ");
    apt_call(&run, &argv, options, NULL, NULL);
    return run.status == 0 ? NULL : apt_sentence("apt-get update", &run);
}

/* Keeps a package as it is from now on. */
static void freeze(struct scan *scan, const char *name)
{
    if (!strv_contains(&scan->frozen, name)) {
        add_frozen(&scan->options.frozen, &scan->state, name);
        strv_add(&scan->frozen, name);
    }
}

/* Freezes the packages whose change the arguments or phasing reject. A package is not removed for
 * lack of a rejected version either. True if one was not yet frozen. */
static bool freeze_rejected(struct scan *scan, const struct apt_changes *changes)
{
    const struct pkg_options *options = &scan->options.common;
    uint32_t before = scan->frozen.count;
    for (uint32_t i = 0; i < changes->count; i++) {
        const struct apt_change *change = &changes->list[i];
        if (!pkg_allows(options, change->name, change->version) ||
            apt_policy_withholds(&scan->policy, change->name, change->version)) {
            freeze(scan, change->name);
        }
    }
    for (uint32_t i = 0; i < changes->removed.count; i++) {
        const char *name = changes->removed.list[i];
        if (pkg_is_excluded(options, name) ||
            apt_policy_is_restricted(&scan->policy, options, name)) {
            freeze(scan, name);
        }
    }
    return scan->frozen.count > before;
}

/* Simulates the upgrade until it respects the arguments. apt itself keeps back what needs a frozen
 * package, or finds another way, which is checked again. */
static char *simulate_upgrade(struct scan *scan)
{
    char *why = apt_policy_read(&scan->policy, &scan->options, &scan->state);
    if (why != NULL) {
        return why;
    }
    if (scan->options.common.security && scan->policy.security_sources.count == 0) {
        plugin_say_note("security", "none of apt's sources is an archive called *-security");
        plugin_say_note("source", "apt has no source of security updates");
    }
    uint32_t choices;
    do {
        choices = scan->options.preferences.count;
        apt_changes_done(&scan->upgrade);
        why = apt_simulate(&scan->upgrade, &scan->options, "dist-upgrade", NULL, false);
        if (why == NULL) {
            why = apt_policy_extend(&scan->policy, &scan->options, &scan->upgrade);
        }
    } while (why == NULL &&
             (scan->options.preferences.count > choices || freeze_rejected(scan, &scan->upgrade)));
    return why;
}

/* An older, pinned version may need what the newest does not. */
static char *check_excluded(const struct scan *scan)
{
    for (uint32_t i = 0; i < scan->changes.count; i++) {
        const struct apt_change *change = &scan->changes.list[i];
        char *why = pkg_check_allowed(&scan->options.common, change->name, change->version);
        if (why != NULL) {
            return why;
        }
        if (apt_policy_withholds(&scan->policy, change->name, change->version)) {
            return xasprintf("the updates need %s=%s, a phased update that is halted or that the "
                             "node refuses",
                             change->name, change->version);
        }
    }
    return NULL;
}

/* Lists the packages that apt would keep back even if everything were approved. */
static char *find_always_kept(const struct scan *scan, struct strv *ret)
{
    if (scan->options.common.approved.count == 0 || scan->upgrade.kept.count == 0) {
        return NULL;
    }
    CAU_AT_END(apt_changes_done) struct apt_changes all = {0};
    STRV excluded = {0};
    for (uint32_t i = 0; i < scan->frozen.count; i++) {
        const char *name = scan->frozen.list[i];
        if (pkg_is_excluded(&scan->options.common, name) ||
            apt_policy_is_restricted(&scan->policy, &(struct pkg_options){0}, name)) {
            add_frozen(&excluded, &scan->state, name);
        }
    }
    struct apt_options options = scan->options;
    options.frozen = excluded;
    options.preferences = (struct strv){0};
    char *why = apt_simulate(&all, &options, "dist-upgrade", NULL, false);
    strv_add_all(ret, &all.kept);
    return why;
}

/* Each approved update of an installed package must be offered, unless the node holds, pins or
 * keeps back the package, or the arguments or phasing leave it out. */
static char *check_approved(const struct scan *scan)
{
    const struct pkg_options *options = &scan->options.common;
    STRV missing = {0}, pinned = {0}, kept = {0}, withheld = {0};
    char *why = find_always_kept(scan, &kept);
    if (why != NULL) {
        return why;
    }
    for (uint32_t i = 0; i < options->approved.count; i++) {
        CAU_OWNED char *name = NULL, *version = NULL;
        if (!apt_id_scan(options->approved.list[i], &name, &version) ||
            !pkg_is_queried(options, name) || !pkg_allows(options, name, version)) {
            continue;
        }
        const struct apt_package *package = apt_state_find(&scan->state, name);
        if (apt_is_present(package) && !streq(package->want, "hold") &&
            !pkg_is_approved(options, name, package->version) &&
            find_change(&scan->upgrade, name) == NULL &&
            !strv_contains(&scan->upgrade.removed, name) && apt_older(package->version, version)) {
            if (apt_policy_withholds(&scan->policy, name, version)) {
                strv_add(&withheld, options->approved.list[i]);
            } else if (apt_policy_rejects(&scan->policy, name, version)) {
                strv_add_once(&pinned, name);
            } else if (!strv_contains(&kept, name)) {
                strv_add(&missing, options->approved.list[i]);
            }
        }
    }
    pkg_say_names("held",
                  "apt's preferences keep an approved version away (see `apt-cache policy`)",
                  &pinned);
    pkg_say_names("held", "phasing keeps an approved version away", &withheld);
    return pkg_check_missing_approved(options, &missing);
}

/* All but the offer. NULL, or a sentence. */
static char *look(struct scan *scan)
{
    char *why = apt_refresh(&scan->options);
    why = why != NULL ? why : apt_state_read(&scan->state);
    pkg_find_lacking(&scan->options.common, is_older, scan);
    /* A kernel that a full /boot kept from being unpacked has left its meta-package broken. */
    scan->options.fix_broken = apt_interrupted(&scan->state) && !room_fits_kernel();
    why = why != NULL ? why : simulate_upgrade(scan);
    why = why != NULL ? why : check_approved(scan);
    if (why == NULL && scan->options.release != NULL) {
        why = scan->options.release->arrives(scan->request, &scan->upgrade);
    }
    if (why != NULL) {
        return why;
    }
    choose(scan);
    say_held(scan);
    report_withheld(scan);
    report_withdrawn(scan);
    report_essentials(scan);
    say_unknown(scan);
    why = close_set(scan);
    pkg_drift_report(&scan->drift);
    const struct pkg_versions versions = {"apt", scan, apt_older, is_behind, is_offered_or_held};
    pkg_missing_track(&scan->drift, &versions, scan->request, &scan->options.common);
    report_missing_versions(scan);
    pkg_report_lacking(&scan->options.common, is_older, scan);
    facts_report_old_indexes(APT_INDEXES);
    why = why != NULL ? why : check_excluded(scan);
    why = why != NULL ? why : pkg_check_removals(&scan->changes.removed, &scan->options.common);
    if (why == NULL && scan->changes.count > 0) {
        STRV ids = {0}, files = {0};
        bool in_place;
        for (uint32_t i = 0; i < scan->changes.count; i++) {
            strv_addf(&ids, "%s=%s", scan->changes.list[i].name, scan->changes.list[i].version);
        }
        why = apt_missing(&files, &in_place, &scan->changes, &scan->options, &ids);
        apt_read_sizes(&scan->changes, &scan->options);
    }
    find_repairs(scan);
    return why;
}

/* Chooses the old kernels to remove. Returns a message if the updates do not fit even then. */
static char *check_space(const struct scan *scan)
{
    STRV installs = {0};
    apt_changes_list_names(&scan->changes, &installs);
    CAU_OWNED char *obstacle = NULL;
    uint64_t freed = old_kernels_choose(scan->request, &scan->options, &scan->state, &installs,
                                        &scan->repairs, &obstacle);
    if (scan->request->skip_checks) {
        return NULL;
    }
    char *why = apt_room_lacks(&scan->state, &scan->changes, &scan->repairs, freed, scan->request);
    if (why != NULL && obstacle != NULL) {
        cau_replace(&why, xasprintf("%s; %s", why, obstacle));
    }
    return why;
}

void apt_scan(const struct plugin_request *request, const struct apt_options *options)
{
    struct scan scan = {.request = request, .options = *options};
    apt_undo_report_removals(request, options);
    edits_report(request->run, apt_list_conffiles);
    proxy_report_unused_scripts();
    CAU_OWNED char *why = look(&scan), *unfit = NULL;
    if (why == NULL) {
        old_kernels_report(request, &scan.state);
        unfit = check_space(&scan);
    }
    if (why != NULL) {
        plugin_say_failed(100, "%s", why);
    } else if (unfit != NULL) {
        plugin_say_unfit(unfit);
    } else {
        offer_changes(&scan);
        for (uint32_t i = 0; i < scan.repairs.count; i++) {
            offer_repair(apt_state_find(&scan.state, scan.repairs.list[i]));
        }
        if (scan.changes.count == 0 && scan.repairs.count == 0) {
            apt_offer_restart(request, options);
        }
        plugin_say_ok();
    }
    apt_state_done(&scan.state);
    apt_changes_done(&scan.upgrade);
    apt_changes_done(&scan.changes);
    strv_clear(&scan.chosen);
    strv_clear(&scan.repairs);
    pkg_drift_clear(&scan.drift);
    apt_policy_clear(&scan.policy);
    strv_clear(&scan.frozen);
    strv_clear(&scan.options.common.lacking);
    strv_clear(&scan.options.preferences);
    strv_clear(&scan.options.frozen);
}
