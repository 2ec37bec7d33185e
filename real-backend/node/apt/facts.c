/* The facts of protocol/facts.h, from dpkg's database and log, apt's lists and the changelogs. */
#include "real-backend/node/packages/facts.h"

#include "core/driver/advisories.h"
#include "real-backend/node/apt/changelog.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/apt/policy.h"
#include "real-backend/protocol/deb_version.h"

#include <fnmatch.h>
#include <glob.h>
#include <time.h>

#define LOG_MS 60000

/* What is known about a package besides dpkg's database. */
struct details {
    const char *waiting; /* borrowed from the policy; or NULL */
    bool is_held, is_downloaded;
    time_t installed_at; /* or 0 */
    char *previous;
};

struct facts {
    struct apt_state state;
    struct apt_policy policy;
    struct details *details;          /* by package of the state */
    const struct apt_package *kernel; /* the newest, or NULL */
    bool has_index;
};

static void clear_facts(struct facts *facts)
{
    for (uint32_t i = 0; i < facts->state.count; i++) {
        free(facts->details[i].previous);
    }
    free(facts->details);
    apt_policy_clear(&facts->policy);
    apt_state_done(&facts->state);
}

/* ---- kernels ---- */

/* A signed kernel has a source such as linux-signed-amd64 or linux-signed-hwe-6.8, but advisories
 * name the source that it was built from. That one has the version of the package itself. */
static bool is_signed(const struct apt_package *package)
{
    return starts_with(package->source, "linux-signed");
}

static char *source_of(const struct apt_package *package)
{
    if (!is_signed(package)) {
        return xstrdup(package->source);
    }
    const char *rest = skip_prefix(package->source, "linux-signed");
    CAU_OWNED char *arch = xasprintf("-%s", package->arch);
    size_t size = strlen(rest) - (ends_with(rest, arch) ? strlen(arch) : 0);
    return xasprintf("linux%.*s", (int)size, rest);
}

static const char *source_version_of(const struct apt_package *package)
{
    return is_signed(package) ? package->version : package->source_version;
}

static const struct apt_package *find_newest_kernel(const struct apt_state *state)
{
    const struct apt_package *newest = NULL;
    for (uint32_t i = 0; i < state->count; i++) {
        const struct apt_package *package = &state->list[i];
        if (apt_is_present(package) && apt_is_kernel(package->name) &&
            (newest == NULL || deb_version_compare(package->version, newest->version) > 0)) {
            newest = package;
        }
    }
    return newest;
}

static bool is_superseded(const struct apt_package *package, const struct apt_package *kernel)
{
    return kernel != NULL && fnmatch(FACTS_KERNEL_PACKAGES, package->name, 0) == 0 &&
           deb_version_compare(package->version, kernel->version) < 0;
}

/* ---- dpkg's log ---- */

/* Reads "2027-01-05 16:01:51 upgrade tls:amd64 1 2", whose time is the node's local one. */
static void parse_log_line(void *context, const char *line, size_t size)
{
    enum { DATE, TIME, ACTION, NAME, OLD, NEW, COLUMNS };
    struct facts *facts = context;
    STRV row = {0};
    if (memmem(line, size, " install ", 9) != NULL || memmem(line, size, " upgrade ", 9) != NULL) {
        strv_split_n(&row, line, size, " ");
    }
    struct tm local = {.tm_isdst = -1};
    if (row.count != COLUMNS || strptime(row.list[DATE], "%F", &local) == NULL ||
        strptime(row.list[TIME], "%T", &local) == NULL) {
        return;
    }
    const struct apt_package *package = apt_state_find(&facts->state, row.list[NAME]);
    if (package == NULL) { /* only a foreign package has the architecture in its name */
        row.list[NAME][strcspn(row.list[NAME], ":")] = '\0';
        package = apt_state_find(&facts->state, row.list[NAME]);
    }
    if (package == NULL || !streq(package->version, row.list[NEW]) ||
        streq(row.list[OLD], row.list[NEW])) {
        return;
    }
    struct details *details = &facts->details[package - facts->state.list];
    time_t at = mktime(&local);
    if (at >= details->installed_at) {
        details->installed_at = at;
        cau_replace(&details->previous, *row.list[OLD] != '<' ? xstrdup(row.list[OLD]) : NULL);
    }
}

static void read_logs(struct facts *facts)
{
    NODE_TOOL tool = {.argv =
                          (const char *const[]){"sh", "-c", "gzip -dcf /var/log/dpkg.log*", NULL},
                      .limit_ms = LOG_MS,
                      .line = parse_log_line,
                      .ctx = facts};
    node_tool_run(&tool);
}

/* ---- waiting updates ---- */

/* Returns apt's candidate if that is newer, or else a security fix that the preferences reject. */
static const char *find_waiting_version(const struct apt_version_table *table)
{
    const char *rejected = NULL;
    for (uint32_t i = 0; i < table->count && table->versions[i].newer; i++) {
        const struct apt_version *version = &table->versions[i];
        if (streq(version->version, table->candidate)) {
            return version->version;
        }
        rejected = rejected == NULL && version->security ? version->version : rejected;
    }
    return rejected;
}

static char *find_waiting(struct facts *facts, const struct apt_options *given)
{
    struct apt_options options = *given;
    char *why = apt_policy_read(&facts->policy, &options, &facts->state);
    strv_clear(&options.preferences);
    for (uint32_t i = 0; i < facts->policy.count; i++) {
        const struct apt_version_table *table = &facts->policy.tables[i];
        const struct apt_package *package = apt_state_find(&facts->state, table->name);
        const char *waiting = apt_is_present(package) ? find_waiting_version(table) : NULL;
        if (waiting != NULL) {
            struct details *details = &facts->details[package - facts->state.list];
            CAU_OWNED char *name = xstrndup(package->name, strcspn(package->name, ":"));
            CAU_OWNED char *download = apt_find_download(name, waiting);
            details->waiting = waiting;
            details->is_downloaded = download != NULL;
            details->is_held = streq(package->want, "hold") || !streq(waiting, table->candidate);
        }
    }
    return why;
}

/* A new kernel has another name, and its changelog also serves the metapackage that needs it. */
static void add_downloaded_kernels(struct strv *ids, const struct apt_package *kernel)
{
    CAU_AT_END(globfree) glob_t files = {0};
    glob(APT_ARCHIVES "/linux-image-[0-9]*.deb", 0, NULL, &files);
    for (size_t i = 0; kernel != NULL && i < files.gl_pathc; i++) {
        STRV parts = {0};
        strv_split(&parts, strrchr(files.gl_pathv[i], '/') + 1, "_");
        if (parts.count == 3 && deb_version_compare(parts.list[1], kernel->version) > 0) {
            strv_addf(ids, "%s=%s", parts.list[0], parts.list[1]);
        }
    }
}

static void report_updates(const struct facts *facts, const struct apt_options *options,
                           const char *cve)
{
    STRV ids = {0}, texts = {0};
    for (uint32_t i = 0; i < facts->state.count; i++) {
        if (facts->details[i].waiting != NULL) {
            strv_addf(&ids, "%s=%s", facts->state.list[i].name, facts->details[i].waiting);
        }
    }
    add_downloaded_kernels(&ids, facts->kernel);
    apt_find_new_cves(&texts, options, &ids, cve);
    for (uint32_t i = 0, next = 0; i < facts->state.count; i++) {
        const struct apt_package *package = &facts->state.list[i];
        const char *waiting = facts->details[i].waiting;
        const char *quote = waiting != NULL ? texts.list[next++] : "";
        if (*quote != '\0') {
            facts_report_evidence((const char *[FACT_EVIDENCE_FIELDS]){
                FACT_UPDATE, package->name, waiting, package->version, quote});
        }
    }
}

/* ---- the answer ---- */

static void report_mention(const struct apt_package *package, const char *version,
                           const char *quote)
{
    CAU_OWNED char *source = source_of(package);
    const char *installed = source_version_of(package);
    facts_report_evidence((const char *[FACT_EVIDENCE_FIELDS]){
        FACT_CHANGELOG, source, streq(version, package->source_version) ? installed : version,
        installed, quote});
}

static void add_row(struct strv *rows, const struct facts *facts, uint32_t index)
{
    const struct apt_package *package = &facts->state.list[index];
    const struct details *details = &facts->details[index];
    char time[32];
    CAU_OWNED char *source = source_of(package);
    CAU_OWNED char *flags =
        xasprintf("%s%s%s%s%s%s", facts->has_index ? "" : FACT_NO_INDEX,
                  dpkg_unfinished(package->status) ? FACT_UNFINISHED : "",
                  package == facts->kernel ? FACT_KERNEL : "",
                  is_superseded(package, facts->kernel) ? FACT_SUPERSEDED : "",
                  details->is_held ? FACT_HELD : "", details->is_downloaded ? FACT_DOWNLOADED : "");
    facts_add_package(
        rows,
        (const char *[FACT_PACKAGE_FIELDS]){
            package->name, package->version, source, source_version_of(package), NULL, flags,
            details->waiting,
            details->installed_at > 0 ? cau_word_time(details->installed_at * 1000LL, time) : NULL,
            details->previous});
}

void apt_report_facts(const struct plugin_request *request, const struct apt_options *options)
{
    const struct wire_packages *asked = &request->packages;
    CAU_AT_END(clear_facts) struct facts facts = {0};
    CAU_OWNED char *why = asked->refresh ? apt_refresh(options) : NULL;
    why = why != NULL ? why : apt_state_read(&facts.state);
    facts.details = xcalloc(facts.state.count, sizeof *facts.details);
    facts.kernel = find_newest_kernel(&facts.state);
    facts.has_index = facts_has_index("/var/lib/apt/lists/*_Packages*");
    bool has_cve = cau_cve_length(wire_text(asked->advisory)) > 0;
    if (why == NULL && (asked->list_waiting || has_cve)) {
        why = find_waiting(&facts, options);
    }
    if (why != NULL) {
        plugin_say_failed(1, "%s", why);
        return;
    }
    if (has_cve) {
        apt_find_mentions(&facts.state, asked->advisory, report_mention);
        report_updates(&facts, options, asked->advisory);
    }
    read_logs(&facts);
    STRV rows = {0};
    for (uint32_t i = 0; i < facts.state.count; i++) {
        if (apt_is_present(&facts.state.list[i])) {
            add_row(&rows, &facts, i);
        }
    }
    if (options->common.need_restart && !node_has("/usr/sbin/needrestart")) {
        plugin_say_note(FACTS_CAVEAT,
                        "without needrestart, services that still run old scripts are not found");
    }
    CAU_OWNED char *reason = apt_pending_restart(options);
    facts_report(&rows, APT_INDEXES, reason);
}
