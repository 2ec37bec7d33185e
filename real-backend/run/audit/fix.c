/* See fix.h. */
#include "real-backend/run/audit/fix.h"

#include "real-backend/node/rpm/rpm.h"
#include "real-backend/protocol/deb_version.h"
#include "real-backend/run/audit/mention.h"

#include <fnmatch.h>

const char *const fix_state_names[FIX_STATES] = {
    [FIX_NOT_INSTALLED] = "NotInstalled",     [FIX_FIXED] = "Fixed",     [FIX_UNKNOWN] = "Unknown",
    [FIX_RESTART_PENDING] = "RestartPending", [FIX_MISSING] = "Missing",
};

/* One package under one of its names. */
struct subject {
    const struct fix_list *list;
    const struct fix_node *node;
    const struct fix_question *question;
    struct fix_package *package;
    const char *name;
    bool by_source; /* the evidence has the versions of the source */
};

/* Returns the subject's next evidence of a kind, or with `previous` NULL the first; or NULL. */
static const struct fix_evidence *next_evidence(const struct subject *subject, enum fix_kind kind,
                                                const struct fix_evidence *previous)
{
    const struct fix_list *list = subject->list;
    uint32_t at = previous != NULL ? (uint32_t)(previous - list->items) + 1 : 0;
    for (uint32_t end = previous != NULL ? at : list->count; at < end;) {
        uint32_t middle = at + (end - at) / 2;
        if (strcmp(list->items[middle].name, subject->name) < 0) {
            at = middle + 1;
        } else {
            end = middle;
        }
    }
    for (; at < list->count && streq(list->items[at].name, subject->name); at++) {
        if (list->items[at].kind == kind && fix_covers(&list->items[at], subject->node->release)) {
            return &list->items[at];
        }
    }
    return NULL;
}

#define FOR_EACH_EVIDENCE(item, subject, kind)                                                     \
    for (const struct fix_evidence *item = NULL;                                                   \
         (item = next_evidence(subject, kind, item)) != NULL;)

/* ---- versions ---- */

bool fix_has_flag(const struct fix_package *package, const char *flag)
{
    return strstr(package->facts[FACT_FLAGS], flag) != NULL;
}

static bool has_source_version(const struct fix_package *package)
{
    return streq(rpm_without_epoch(package->facts[FACT_VERSION]),
                 rpm_without_epoch(package->facts[FACT_SOURCE_VERSION]));
}

static const char *version_of(const struct subject *subject)
{
    return subject->package->facts[subject->by_source ? FACT_SOURCE_VERSION : FACT_VERSION];
}

/* Compares the installed version with another. rpm does not record the epoch of a source, and a
 * subpackage may have one of its own, so that must be new enough with and without it. */
static int compare_with(const struct subject *subject, const char *other)
{
    if (!subject->node->uses_rpm || !subject->by_source) {
        return fix_compare(subject->node->uses_rpm, version_of(subject), other);
    }
    int plain = rpm_compare(version_of(subject), rpm_without_epoch(other));
    int whole = has_source_version(subject->package)
                    ? rpm_compare(subject->package->facts[FACT_VERSION], other)
                    : plain;
    return plain < whole ? plain : whole;
}

static void keep_newer(const struct subject *subject, const struct fix_evidence **kept,
                       const struct fix_evidence *item)
{
    if (*kept == NULL || (*kept)->fixed == NULL ||
        (item->fixed != NULL &&
         fix_compare(subject->node->uses_rpm, item->fixed, (*kept)->fixed) > 0)) {
        *kept = item;
    }
}

/* Where the package's versions are not those of the evidence, any later one must do. */
static void require(const struct subject *subject, const char *fixed)
{
    struct fix_package *package = subject->package;
    const char *installed = package->facts[FACT_VERSION];
    if (fixed == NULL) {
        return;
    }
    bool is_older = compare_with(subject, fixed) < 0;
    if ((!subject->by_source || streq(installed, version_of(subject)) ||
         (subject->node->uses_rpm && has_source_version(package))) &&
        is_older == (fix_compare(subject->node->uses_rpm, installed, fixed) < 0)) {
        cau_replace(&package->required, xstrdup(fixed));
    } else if (is_older) {
        cau_replace(&package->required, xasprintf("%s+0", installed));
    }
}

static void set_verdict(const struct subject *subject, enum fix_state state,
                        const struct fix_evidence *evidence, const char *reason)
{
    struct fix_package *package = subject->package;
    package->state = state;
    package->evidence = evidence;
    package->fixed = evidence != NULL && state != FIX_UNKNOWN ? evidence->fixed : NULL;
    package->reason = reason;
    require(subject, package->fixed);
}

/* ---- advisories ---- */

static bool names_streams(const struct fix_evidence *evidence)
{
    return strchr(wire_text(evidence->series), ':') != NULL;
}

/* Returns whether a record is for another module stream than the package's. If either does not name
 * its stream, the versions must show that. */
static bool is_other_stream(const struct subject *subject, const struct fix_evidence *item)
{
    const char *stream = subject->package->facts[FACT_STREAM];
    bool is_module = strstr(version_of(subject), ".module") != NULL || *stream != '\0';
    STRV streams = {0};
    strv_split(&streams, names_streams(item) ? item->series : "", " ");
    return item->kind == FIX_RECORD && item->fixed != NULL &&
           (is_module != (strstr(item->fixed, ".module") != NULL) ||
            (*stream != '\0' && streams.count > 0 && !strv_contains(&streams, stream)));
}

/* Returns whether an installed version above the fixed one descends from it. */
static bool is_same_series(const struct subject *subject, const struct fix_evidence *item)
{
    const char *version = rpm_without_epoch(version_of(subject)), *series = wire_text(item->series);
    const char *tag = strstr(version, series);
    if (is_other_stream(subject, item) ||
        (strstr(version, "~bpo") != NULL && strstr(wire_text(item->fixed), "~bpo") == NULL)) {
        return false;
    }
    if (names_streams(item)) {
        CAU_OWNED char *branch = fix_find_branch(item->fixed);
        return *subject->package->facts[FACT_STREAM] != '\0' || starts_with(version, branch);
    }
    return *series == '.' ? tag != NULL && strchr(".", tag[strlen(series)]) != NULL
                          : starts_with(version, series);
}

/* Only the records of the highest rank count. A minor release's own fix replaces that of the major
 * release, but only if both are for the same flaw. */
static int rank_record(const struct subject *subject, const struct fix_evidence *item)
{
    bool is_minor = *wire_text(item->series) == '.' && is_same_series(subject, item);
    return is_other_stream(subject, item) ? 0 : is_minor && subject->question->is_one_flaw ? 2 : 1;
}

/* Returns false if no evidence of this kind names the subject. */
static bool judge_by_ranges(const struct subject *subject, enum fix_kind kind)
{
    const struct fix_evidence *any = NULL, *affects = NULL, *clears = NULL, *no_fix = NULL;
    int best = 0;
    FOR_EACH_EVIDENCE (item, subject, kind) {
        int rank = rank_record(subject, item);
        best = rank > best ? rank : best;
        any = item;
    }
    FOR_EACH_EVIDENCE (item, subject, kind) {
        if (rank_record(subject, item) != best) {
            continue;
        }
        bool is_before = item->introduced != NULL && compare_with(subject, item->introduced) < 0;
        bool is_after = item->fixed != NULL
                            ? compare_with(subject, item->fixed) >= 0
                            : item->last != NULL && compare_with(subject, item->last) > 0;
        if (!is_before && !is_after) {
            keep_newer(subject, &affects, item);
        } else if (item->last != NULL) {
            no_fix = streq(item->last, item->introduced) ? no_fix : item;
        } else if (is_same_series(subject, item) && (clears == NULL || !is_before)) {
            keep_newer(subject, &clears, item);
        }
    }
    if (affects != NULL) {
        set_verdict(subject, FIX_MISSING, affects,
                    affects->fixed == NULL ? "no fix is published for this release" : NULL);
    } else if (no_fix != NULL && (clears == NULL || !subject->question->is_one_flaw)) {
        set_verdict(subject, FIX_UNKNOWN, no_fix, "no fixed version is named");
    } else if (clears != NULL && clears->fixed != NULL &&
               compare_with(subject, clears->fixed) >= 0) {
        set_verdict(subject, FIX_FIXED, clears, NULL);
    } else if (clears != NULL) {
        set_verdict(subject, FIX_FIXED, NULL, "this version was never affected");
    } else if (any != NULL) {
        set_verdict(subject, FIX_UNKNOWN, any, "the fix is for another series of versions");
    }
    return any != NULL;
}

/* Debian's records name sources. Those for rpm name sources or binary packages, and a binary
 * package then also stands for the others of its source. */
static void judge_by_advisories(struct subject subject, enum fix_kind kind)
{
    const struct fix_node *node = subject.node;
    if (node->uses_rpm && judge_by_ranges(&subject, kind)) {
        return;
    }
    const char *source = subject.name = subject.package->facts[FACT_SOURCE];
    subject.by_source = true;
    bool is_judged = judge_by_ranges(&subject, kind);
    for (uint32_t i = 0; !is_judged && node->uses_rpm && i < node->count; i++) {
        const struct fix_package *sibling = &node->packages[i];
        subject.name = sibling->name;
        is_judged = streq(sibling->facts[FACT_SOURCE], source) && has_source_version(sibling) &&
                    judge_by_ranges(&subject, kind);
    }
}

/* ---- changelogs and updates ---- */

/* Only the changelog of the very version shows that it has a fix. */
static void judge_by_changelog(const struct subject *binary)
{
    const struct subject source = {binary->list,
                                   binary->node,
                                   binary->question,
                                   binary->package,
                                   binary->package->facts[FACT_SOURCE],
                                   true};
    const struct fix_evidence *first = NULL, *doubt = NULL, *later = NULL, *update = NULL;
    FOR_EACH_EVIDENCE (item, &source, FIX_CHANGELOG) {
        if (streq(item->last, version_of(&source))) {
            first =
                first == NULL || deb_version_compare(item->fixed, first->fixed) < 0 ? item : first;
        } else if (compare_with(&source, item->fixed) < 0 &&
                   !mention_only_drops_patch(item->text) && is_same_series(&source, item)) {
            keep_newer(&source, &later, item);
        }
    }
    FOR_EACH_EVIDENCE (item, &source, FIX_CHANGELOG) {
        if (first != NULL && streq(item->last, first->last) &&
            mention_raises_doubt(item->text, streq(item->fixed, first->fixed))) {
            keep_newer(&source, &doubt, item);
        }
    }
    FOR_EACH_EVIDENCE (item, binary, FIX_UPDATE) {
        if (compare_with(binary, item->fixed) < 0 && !mention_only_drops_patch(item->text)) {
            keep_newer(binary, &update, item);
        }
    }
    if (first == NULL && later != NULL) {
        set_verdict(&source, FIX_MISSING, later, NULL);
    } else if (first != NULL && (later != NULL || update != NULL)) {
        set_verdict(&source, FIX_UNKNOWN, first, "a newer version names the CVE again");
        require(update != NULL ? binary : &source, update != NULL ? update->fixed : later->fixed);
    } else if (doubt != NULL) {
        set_verdict(&source, FIX_UNKNOWN, doubt, "its changelog leaves doubt about the fix");
    } else if (first != NULL) {
        set_verdict(&source, FIX_FIXED, first, NULL);
    } else if (binary->package->state == FIX_NOT_INSTALLED &&
               next_evidence(&source, FIX_CHANGELOG, NULL) != NULL) {
        set_verdict(&source, FIX_UNKNOWN, NULL, "no changelog of this version names the CVE");
    }
}

/* An update that has named the fix shows no more than which versions lack it. */
static void judge_by_updates(const struct subject *subject)
{
    const struct fix_evidence *any = NULL, *lacks = NULL;
    for (enum fix_kind kind = FIX_UPDATE; kind <= FIX_RUN; kind++) {
        FOR_EACH_EVIDENCE (item, subject, kind) {
            any = item;
            if (item->last != NULL && compare_with(subject, item->last) <= 0) {
                keep_newer(subject, &lacks, item);
            }
        }
    }
    if (lacks != NULL) {
        set_verdict(subject, FIX_MISSING, lacks, NULL);
    } else if (any != NULL && subject->package->state == FIX_NOT_INSTALLED) {
        set_verdict(subject, FIX_UNKNOWN, NULL,
                    "an update has named the fix, but only its advisory can confirm that");
    }
}

/* ---- packages ---- */

static bool has_own_name(const struct fix_package *package, const char *pattern)
{
    return fnmatch(pattern, package->name, 0) == 0 ||
           fnmatch(pattern, package->facts[FACT_KEY], 0) == 0;
}

bool fix_is_named(const struct fix_package *package, const char *pattern)
{
    return has_own_name(package, pattern) || fnmatch(pattern, package->facts[FACT_SOURCE], 0) == 0;
}

/* A version without an epoch stands for any epoch, which would otherwise outrank it. */
static void judge_by_version(struct subject subject)
{
    const struct fix_question *question = subject.question;
    const char *wanted = question->version;
    if (wanted == NULL) {
        const struct fix_evidence *newest = NULL;
        FOR_EACH_EVIDENCE (item, &subject, FIX_VERSION) {
            keep_newer(&subject, &newest, item);
        }
        wanted = newest != NULL ? newest->fixed : version_of(&subject);
    } else {
        subject.by_source = !has_own_name(subject.package, question->package);
    }
    const char *installed = version_of(&subject), *plain = rpm_without_epoch(installed);
    CAU_OWNED char *least = xasprintf(
        "%.*s%s",
        question->version != NULL && strchr(wanted, ':') == NULL ? (int)(plain - installed) : 0,
        installed, wanted);
    subject.package->state = compare_with(&subject, least) < 0 ? FIX_MISSING : FIX_FIXED;
    subject.package->fixed = wanted;
    require(&subject, least);
    if (question->version == NULL && subject.package->state == FIX_FIXED &&
        fix_has_flag(subject.package, FACT_NO_INDEX)) {
        set_verdict(
            &subject, FIX_UNKNOWN, NULL,
            "the node has no repository index that would show a newer one; run `caucus scan`");
    }
}

static bool is_decided(const struct fix_package *package)
{
    return package->state == FIX_FIXED || package->state == FIX_MISSING;
}

/* `has_record`: a record for the node's release says which packages are affected. */
static void judge_package(const struct subject *subject, bool has_record)
{
    const struct fix_question *question = subject->question;
    struct fix_package *package = subject->package;
    if (question->package != NULL) {
        if (fix_is_named(package, question->package) &&
            (!fix_has_flag(package, FACT_SUPERSEDED) || streq(package->name, question->package))) {
            judge_by_version(*subject);
        }
        return;
    }
    if (fix_has_flag(package, FACT_SUPERSEDED)) {
        return;
    }
    judge_by_advisories(*subject, FIX_RECORD);
    if (has_record && package->state == FIX_NOT_INSTALLED && !fix_has_flag(package, FACT_KERNEL)) {
        return;
    }
    if (!is_decided(package)) {
        judge_by_advisories(*subject, FIX_REPOSITORY);
    }
    if (!is_decided(package)) {
        judge_by_changelog(subject);
    }
    if (!is_decided(package) &&
        (package->evidence == NULL || package->evidence->kind != FIX_CHANGELOG)) {
        judge_by_updates(subject);
    }
}

/* ---- nodes ---- */

/* With apt, a new kernel has another name, so a metapackage must bring it. On Ubuntu, that has a
 * source and versions of its own. */
static void require_metapackages(struct fix_node *node, bool wants_newest)
{
    bool lacks_kernel = false, has_metapackage = false;
    for (uint32_t i = 0; i < node->count; i++) {
        const struct fix_package *package = &node->packages[i];
        lacks_kernel |= fix_has_flag(package, FACT_KERNEL) && package->fixed != NULL &&
                        (package->state == FIX_MISSING || wants_newest);
    }
    for (uint32_t i = 0; lacks_kernel && i < node->count; i++) {
        struct fix_package *package = &node->packages[i];
        bool is_waiting = *package->facts[FACT_WAITING] != '\0';
        if (is_waiting && starts_with(package->facts[FACT_SOURCE], FIX_KERNEL_METAPACKAGES)) {
            package->state = FIX_MISSING;
            package->reason = "its update brings the next kernel";
            cau_replace(&package->required, xasprintf("%s+0", package->facts[FACT_VERSION]));
        }
        has_metapackage |= is_waiting && package->state == FIX_MISSING &&
                           starts_with(package->name, "linux-image-");
    }
    for (uint32_t i = 0; has_metapackage && i < node->count; i++) {
        struct fix_package *package = &node->packages[i];
        if (fnmatch(FACTS_KERNEL_PACKAGES, package->name, 0) == 0 &&
            *package->facts[FACT_WAITING] == '\0') {
            cau_replace(&package->required, NULL);
        }
    }
}

enum fix_state fix_judge(struct fix_node *node, const struct fix_question *question,
                         const struct fix_list *list)
{
    bool has_record = fix_has_record(list, node->release);
    bool concerns_kernel = false, rests_on_changelog = false;
    for (uint32_t i = 0; question->package == NULL && !concerns_kernel && i < list->count; i++) {
        const struct fix_evidence *item = &list->items[i];
        concerns_kernel = fix_covers(item, node->release) && fix_is_kernel_source(item->name);
    }
    for (uint32_t i = 0; i < node->count; i++) {
        struct fix_package *package = &node->packages[i];
        judge_package(&(struct subject){list, node, question, package, package->name, false},
                      has_record);
        rests_on_changelog |= !has_record && package->state == FIX_FIXED &&
                              package->evidence != NULL && package->evidence->kind == FIX_CHANGELOG;
    }
    for (uint32_t i = 0; i < node->count; i++) {
        struct fix_package *package = &node->packages[i];
        bool is_judged = package->state != FIX_NOT_INSTALLED;
        if (is_judged && fix_has_flag(package, FACT_UNFINISHED)) {
            package->state = FIX_MISSING;
            package->reason = "its installation is not finished";
        } else if (!is_judged && concerns_kernel && fix_has_flag(package, FACT_KERNEL)) {
            package->state = FIX_UNKNOWN;
            package->reason = "the fix is for another kernel";
        } else if (package->state <= FIX_FIXED && rests_on_changelog &&
                   fix_has_flag(package, FACT_HELD) && !fix_has_flag(package, FACT_DOWNLOADED)) {
            package->state = FIX_UNKNOWN;
            package->reason = "the node holds back an update, whose changelog may name the CVE";
        }
    }
    if (!node->uses_rpm) {
        require_metapackages(node, question->package != NULL && question->version == NULL);
    }
    return question->package != NULL || has_record ? FIX_NOT_INSTALLED : FIX_UNKNOWN;
}
