/* See generate.h. The swarm's clusters do not serve here: many of them have a lasting defect, such
 * as a node that is off, and can never be patched without an administrator. */
#include "tests/year/generate.h"

#include "core/util/owned.h"
#include "core/util/strv.h"
#include "tests/swarm/dice.h"
#include "tests/year/judge.h"

#include <stdio.h>
#include <string.h>

#define MONTHS 12u
#define HOUR   3600u /* seconds */
#define DAY    (24 * HOUR)
/* A service that fails every minute for months takes most of the time to simulate, so the idle
 * weeks are left out. Six days are enough for every timeout of the cluster and of Caucus to pass.
 */
#define MONTH  (6 * DAY)

const char *const year_series_names[YEAR_SERIES] = {"noise",  "bad",     "rollback",
                                                    "canary", "typical", YEAR_WITH_ADMIN};

/* The pool of packages: the kernel, the shared libraries, one for each service, and the rest. */
#define KERNEL         0u
#define FIRST_LIBRARY  1u
#define LIBRARIES      8u
#define FIRST_OWN      (FIRST_LIBRARY + LIBRARIES)
#define SERVICES       5u
#define FIRST_OTHER    (FIRST_OWN + SERVICES)
#define PACKAGES       160u
#define LIBRARIES_USED 3u /* by each service */

/* What becomes of a package in one month. */
struct version {
    bool released;
    bool frozen; /* a bad version waits for its fix */
    enum year_defect defect;
    unsigned service;   /* that the defect harms */
    unsigned withdrawn; /* the month, or 0 */
};

/* In `text`, ' stands for ". */
struct draft {
    struct cau_text text;
    struct dice dice;
    enum year_series series;
    unsigned nodes;
    const char *services[SERVICES];
    unsigned service_count;
    unsigned first_library[SERVICES];
    bool has_used_by;
    struct version versions[MONTHS][PACKAGES];
};

#define PUT(...) cau_text_printf(&d->text, __VA_ARGS__)

/* Appends a comma unless a list has just begun. */
static void separate(struct draft *d)
{
    PUT("%s", d->text.data[d->text.size - 1] == '[' ? "" : ",");
}

static unsigned draw_node(struct draft *d)
{
    return between(&d->dice, 1, d->nodes);
}

static const char *draw_service(struct draft *d)
{
    return d->services[between(&d->dice, 0, d->service_count - 1)];
}

/* The updates of a month appear one day before its run. */
static unsigned run_start(unsigned month)
{
    return month * MONTH + DAY;
}

/* ---- the cluster ---- */

static void put_cluster(struct draft *d)
{
    const char *pair =
        chance(&d->dice, 50) ? "'two_node':true" : "'witness':{'algorithm':'ffsplit'}";

    PUT(",'cluster':{'name':'year','quorum':{%s}}", d->nodes == 2 ? pair : "");
    PUT(",'nodes':%u,'node_defaults':{'boot':'%us'}", d->nodes, between(&d->dice, 30, 150));
}

/* Adds a service, and returns the keys that all its instances have (malloc'd). */
static char *add_service(struct draft *d, const char *name)
{
    CAU_TEXT(keys);

    d->services[d->service_count++] = name;
    cau_text_printf(&keys, "'service':'%s','start':'%us'", name, between(&d->dice, 1, 20));
    if (chance(&d->dice, 30)) {
        cau_text_printf(&keys, ",'migration_threshold':%u", chance(&d->dice, 40) ? 1 : 3);
    }
    if (chance(&d->dice, 30)) {
        cau_text_printf(&keys, ",'failure_timeout':'%s'", chance(&d->dice, 50) ? "10m" : "1d");
    }
    return cau_text_take(&keys);
}

static void put_single(struct draft *d, const char *name)
{
    CAU_OWNED char *keys = add_service(d, name);

    separate(d);
    PUT("{'name':'%s','node':'node%u',%s}", name, draw_node(d), keys);
}

static void put_database(struct draft *d)
{
    CAU_OWNED char *keys = add_service(d, "db");
    unsigned first = draw_node(d), replicas = between(&d->dice, 2, d->nodes > 2 ? 3 : 2);
    unsigned catch_up = between(&d->dice, 0, 60);

    for (unsigned i = 0; i < replicas; i++) {
        PUT(",{'name':'db%u','node':'node%u','promotable':true,'promoted':%s,'probed':true,"
            "'catch_up':'%us',%s}",
            i + 1, (first + i - 1) % d->nodes + 1, truth(i == 0), catch_up, keys);
    }
    PUT(",{'name':'address','node':'node%u','with_promoted':true}", first);
    d->services[d->service_count++] = "address";
}

static void put_roles(struct draft *d)
{
    PUT(",'roles':[");
    put_single(d, "mail");
    if (chance(&d->dice, 50)) {
        put_single(d, "files");
    }
    if (chance(&d->dice, 60)) {
        CAU_OWNED char *keys = add_service(d, "web");

        PUT(",{'count':%u,'name':'web%%','node':'node%%','clone':true,%s}", d->nodes, keys);
    }
    if (chance(&d->dice, 40)) {
        put_database(d);
    }
    PUT("]");
}

/* ---- updates ---- */

static unsigned library_of(const struct draft *d, unsigned service, unsigned index)
{
    return FIRST_LIBRARY + (d->first_library[service] + index) % LIBRARIES;
}

static bool uses_package(const struct draft *d, unsigned service, unsigned package)
{
    for (unsigned i = 0; i < LIBRARIES_USED; i++) {
        if (package == library_of(d, service, i)) {
            return true;
        }
    }
    return package == FIRST_OWN + service;
}

static unsigned draw_culprit(struct draft *d, enum year_defect defect, unsigned service)
{
    if (defect == YEAR_FALLS_BACK || defect == YEAR_KILLS) {
        return KERNEL;
    }
    if (defect != YEAR_BREAKS && defect != YEAR_DESTABILIZES) {
        return between(&d->dice, FIRST_LIBRARY, PACKAGES - 1);
    }
    unsigned share = between(&d->dice, 0, 99);

    return share < 50   ? FIRST_OWN + service
           : share < 85 ? library_of(d, service, between(&d->dice, 0, LIBRARIES_USED - 1))
           : share < 97 ? between(&d->dice, FIRST_OTHER, PACKAGES - 1)
                        : KERNEL;
}

/* Releases a bad version, unless its package still has one. The package gets no other version until
 * the vendor replaces or withdraws that one. */
static void add_defect(struct draft *d, unsigned month, enum year_defect defect)
{
    unsigned service = between(&d->dice, 0, d->service_count - 1);
    unsigned package = draw_culprit(d, defect, service);
    unsigned share = between(&d->dice, 0, 99), end = month + between(&d->dice, 1, 6);
    bool replaced = share < 70, withdrawn = !replaced && share < 85;

    if (d->versions[month][package].frozen) {
        return;
    }
    end = replaced || withdrawn ? end : MONTHS;
    d->versions[month][package] = (struct version){
        .released = true, .defect = defect, .service = service, .withdrawn = withdrawn ? end : 0};
    for (unsigned i = month + 1; i < end && i < MONTHS; i++) {
        d->versions[i][package].frozen = true;
    }
    if (replaced && end < MONTHS) {
        d->versions[end][package].released = true;
    }
}

/* The shares of --assume typical; half as many as break a service destabilize one. */
static enum year_defect draw_typical_defect(struct draft *d)
{
    unsigned share = between(&d->dice, 0, 4999);

    return share < 50    ? YEAR_FAILS
           : share < 75  ? YEAR_BREAKS
           : share < 90  ? YEAR_KILLS
           : share < 100 ? YEAR_CRASHES
           : share < 112 ? YEAR_DESTABILIZES
                         : YEAR_GOOD;
}

static void draw_defects(struct draft *d)
{
    static const enum year_defect undoable[] = {YEAR_FAILS,        YEAR_BREAKS,
                                                YEAR_BREAKS,       YEAR_DESTABILIZES,
                                                YEAR_DESTABILIZES, YEAR_FALLS_BACK};

    if (d->series >= YEAR_BAD && d->series <= YEAR_CANARY) {
        for (unsigned month = between(&d->dice, 0, 4); month < 9;
             month += between(&d->dice, 4, 9)) {
            add_defect(d, month, undoable[roll(&d->dice) % ARRAY_SIZE(undoable)]);
        }
    }
    for (unsigned month = 0; d->series == YEAR_TYPICAL && month < MONTHS; month++) {
        enum year_defect defect = draw_typical_defect(d);

        if (defect != YEAR_GOOD) {
            add_defect(d, month, defect);
        }
    }
}

/* Adds good versions to the month's bad ones and fixes, until it has 20 to 60. */
static void draw_month(struct draft *d, unsigned month)
{
    struct version *versions = d->versions[month];
    unsigned wanted = between(&d->dice, 20, 60), count = 0;

    versions[KERNEL].released |= chance(&d->dice, 75) && !versions[KERNEL].frozen;
    for (unsigned package = 0; package < PACKAGES; package++) {
        count += versions[package].released;
    }
    while (count < wanted) {
        struct version *version = &versions[between(&d->dice, FIRST_LIBRARY, PACKAGES - 1)];

        if (!version->released && !version->frozen) {
            version->released = true;
            count++;
        }
    }
}

static void put_id(struct draft *d, unsigned month, unsigned package)
{
    if (package == KERNEL) {
        PUT("'kernel-%u'", month + 1);
    } else if (package >= FIRST_OWN && package < FIRST_OWN + d->service_count) {
        PUT("'%s-%u'", d->services[package - FIRST_OWN], month + 1);
    } else {
        PUT("'%s%u-%u'", package < FIRST_OWN ? "lib" : "package", package, month + 1);
    }
}

static void put_defect(struct draft *d, const struct version *version)
{
    if (version->defect == YEAR_BREAKS) {
        PUT(",'breaks':['%s']", d->services[version->service]);
    } else if (version->defect == YEAR_DESTABILIZES) {
        PUT(",'destabilizes':['%s']", d->services[version->service]);
        PUT(",'failure_interval':'%us'", between(&d->dice, 15, 240));
    } else if (version->defect != YEAR_GOOD) {
        PUT(",'fate':'%s'", year_defect_names[version->defect]);
    }
    if (version->withdrawn != 0) {
        PUT(",'withdrawn':'%ud'", version->withdrawn * MONTH / DAY);
    }
}

static void put_replaces(struct draft *d, unsigned month, unsigned package)
{
    unsigned count = 0;

    for (unsigned earlier = 0; earlier < month; earlier++) {
        if (d->versions[earlier][package].released) {
            PUT("%s", count++ == 0 ? ",'replaces':[" : ",");
            put_id(d, earlier, package);
        }
    }
    PUT("%s", count > 0 ? "]" : "");
}

static void put_used_by(struct draft *d, unsigned package)
{
    unsigned count = 0;

    for (unsigned i = 0; d->has_used_by && i < d->service_count; i++) {
        if (uses_package(d, i, package)) {
            PUT("%s'%s'", count++ == 0 ? ",'used_by':[" : ",", d->services[i]);
        }
    }
    PUT("%s", count > 0 ? "]" : "");
}

/* `required` is a package of the same month, or PACKAGES for none. */
static void put_update(struct draft *d, unsigned month, unsigned package, unsigned required)
{
    const struct version *version = &d->versions[month][package];

    separate(d);
    PUT("{'id':");
    put_id(d, month, package);
    PUT(",'appears':'%ud','install':'%us'", month * MONTH / DAY, package == KERNEL ? 20 : 1);
    if (package == KERNEL) {
        PUT(",'restart':true%s", version->defect != YEAR_FALLS_BACK ? ",'undo':'unavailable'" : "");
    }
    if (required != PACKAGES) {
        PUT(",'requires':[");
        put_id(d, month, required);
        PUT("]");
    }
    put_replaces(d, month, package);
    put_used_by(d, package);
    if (d->series == YEAR_TYPICAL) {
        PUT(",'failure':0.00025"); /* 1 % for the 40 updates of an average month */
    }
    put_defect(d, version);
    PUT("}");
}

/* An update requires only an earlier one in the pool, so the libraries are required most often. */
static void put_month(struct draft *d, unsigned month)
{
    unsigned independent[PACKAGES], count = 0;

    for (unsigned package = 0; package < PACKAGES; package++) {
        if (!d->versions[month][package].released) {
            continue;
        }
        if (count > 0 && chance(&d->dice, 20)) {
            put_update(d, month, package, independent[between(&d->dice, 0, count - 1)]);
            continue;
        }
        put_update(d, month, package, PACKAGES);
        if (package != KERNEL) {
            independent[count++] = package;
        }
    }
}

static void put_updates(struct draft *d)
{
    d->has_used_by = chance(&d->dice, 90);
    for (unsigned i = 0; i < d->service_count; i++) {
        d->first_library[i] = between(&d->dice, 0, LIBRARIES - 1);
    }
    draw_defects(d);
    PUT(",'updates':[");
    for (unsigned month = 0; month < MONTHS; month++) {
        draw_month(d, month);
        put_month(d, month);
    }
    PUT("]");
}

/* ---- noise ---- */

static void put_fault(struct draft *d, unsigned at)
{
    unsigned share = between(&d->dice, 0, 99), node = draw_node(d);

    separate(d);
    PUT("{'at':'%us','nodes':['node%u'],", at, node);
    if (share < 55) {
        PUT("'kind':'failed_monitor','services':['%s']}", draw_service(d));
    } else if (share < 75) {
        unsigned unit = chance(&d->dice, 60) ? 60 : MONTH / 30; /* a minute or a "day" */

        PUT("'kind':'ban','services':['%s'],", draw_service(d));
        PUT("'lasts':'%us'}", between(&d->dice, 5, 45) * unit);
    } else if (share < 90) {
        PUT("'kind':'crash','repair':'%um'}", between(&d->dice, 1, 120));
    } else {
        PUT("'kind':'%s',", chance(&d->dice, 50) ? "isolate" : "standby");
        PUT("'lasts':'%us'}", between(&d->dice, 1, 1800));
    }
}

static unsigned draw_time(struct draft *d, unsigned month, bool in_run)
{
    return run_start(month) +
           (in_run ? between(&d->dice, 0, 150 * d->nodes) : between(&d->dice, 49 * HOUR, 4 * DAY));
}

static void put_resource_change(struct draft *d, const char *kind, unsigned first, unsigned last)
{
    unsigned month = between(&d->dice, first, last);
    unsigned at = draw_time(d, month, chance(&d->dice, 50));

    if (chance(&d->dice, 25)) {
        const char *service = draw_service(d);

        separate(d);
        PUT("{'at':'%us','kind':'%s','services':['%s'%s]}", at, kind, service,
            streq(service, "db") ? ",'address'" : "");
    }
}

static void put_noise(struct draft *d)
{
    if (chance(&d->dice, 40)) {
        PUT(",'fail_counts':[{'services':['%s']", draw_service(d));
        PUT(",'nodes':['node%u'],'age':'20d'}]", draw_node(d));
    }
    PUT(",'faults':[");
    for (unsigned month = 0; month < MONTHS; month++) {
        while (chance(&d->dice, 25)) {
            put_fault(d, draw_time(d, month, true));
        }
        while (chance(&d->dice, 35)) {
            put_fault(d, draw_time(d, month, false));
        }
    }
    put_resource_change(d, "add_resource", 0, 3);
    put_resource_change(d, "delete_resource", 4, 9);
    PUT("]");
}

/* ---- the whole ---- */

static char *assume_typical(const char *text)
{
    char *why = NULL;
    struct scenario *scenario =
        scenario_read(text, strlen(text), &(struct scenario_over){.assume = "typical"}, &why);

    if (scenario == NULL) {
        fprintf(stderr, "the generated year is refused: %s\n", why);
        abort();
    }
    char *assumed = scenario_write_brief(scenario);
    scenario_free(scenario);
    return assumed;
}

char *year_generate(enum year_series series, uint64_t number)
{
    static const unsigned sizes[] = {2, 2, 2, 2, 2, 2, 3, 3, 3, 4, 5, 8};
    const char *name = series == YEAR_OBEDIENT ? YEAR_WITH_ADMIN : "year";
    if (series == YEAR_OBEDIENT) {
        series = number % 2 == 0 ? YEAR_BAD : YEAR_ROLLBACK;
    }
    struct draft draft = {.dice = {.state = number * 0xD1342543DE82EF95u + 1}, .series = series};
    struct draft *d = &draft;

    cau_text_init(&d->text);
    d->nodes = sizes[roll(&d->dice) % ARRAY_SIZE(sizes)];
    PUT("{'caucus':1,'name':'%s','seed':%u", name, (unsigned)(number % 1000000));
    put_cluster(d);
    put_roles(d);
    put_updates(d);
    if (series == YEAR_TYPICAL) {
        PUT(",'bad_updates':{}"); /* they are drawn here, for each month */
    } else {
        put_noise(d);
    }
    PUT("%s,'coordinators':[",
        series == YEAR_ROLLBACK ? ",'policy':{'auto_rollback':true}"
        : series == YEAR_CANARY
            ? ",'policy':{'auto_rollback':true,'canary':'auto','canary_soak':'6m'}"
            : "");
    for (unsigned month = 0; month < MONTHS; month++) {
        separate(d);
        PUT("{'name':'month%u','start':'%ud'}", month + 1, run_start(month) / DAY);
    }
    PUT("]}");

    CAU_OWNED char *text = cau_text_take(&d->text);
    for (char *c = text; (c = strchr(c, '\'')) != NULL;) {
        *c = '"';
    }
    return series == YEAR_TYPICAL ? assume_typical(text) : xstrdup(text);
}
