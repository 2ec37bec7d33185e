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
#define DAY    86400u /* seconds */
#define MONTH  (30 * DAY)

const char *const year_series_names[YEAR_SERIES] = {"noise", "bad", "rollback", "typical",
                                                    "spread"};

enum package { KERNEL, APP, TLS, LIBRARY, PACKAGES };
static const struct {
    const char *name;
    unsigned percent; /* of the months in which it has a new version */
} packages[PACKAGES] = {{"kernel", 50}, {"app", 40}, {"tls", 70}, {"library", 20}};

/* In `text`, ' stands for ". */
struct draft {
    struct cau_text text;
    struct dice dice;
    enum year_series series;
    unsigned nodes, months;
    const char *services[5];
    unsigned service_count;
    bool released[MONTHS][PACKAGES];
    enum year_defect defects[MONTHS][PACKAGES];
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
    if (d->series != YEAR_SPREAD && chance(&d->dice, 30)) {
        cau_text_printf(&keys, ",'migration_threshold':%u", chance(&d->dice, 40) ? 1 : 3);
    }
    if (d->series != YEAR_SPREAD && chance(&d->dice, 30)) {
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

/* The version is replaced in one of the next two months, and not before. */
static void add_defect(struct draft *d, unsigned month, enum year_defect defect)
{
    enum package package = defect == YEAR_FALLS_BACK || defect == YEAR_KILLS ? KERNEL : APP;
    unsigned fixed = month + between(&d->dice, 1, 2);

    for (unsigned i = month; i <= fixed && i < MONTHS; i++) {
        d->released[i][package] = i == month || i == fixed;
    }
    d->defects[month][package] = defect;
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
    static const enum year_defect older[] = {YEAR_FAILS, YEAR_BREAKS, YEAR_FALLS_BACK, YEAR_KILLS,
                                             YEAR_CRASHES};

    if (d->series == YEAR_BAD || d->series == YEAR_ROLLBACK) {
        for (unsigned month = between(&d->dice, 0, 4); month < 9;
             month += between(&d->dice, 4, 9)) {
            add_defect(d, month, undoable[roll(&d->dice) % ARRAY_SIZE(undoable)]);
        }
    } else if (d->series == YEAR_SPREAD) {
        add_defect(d, 0, older[roll(&d->dice) % ARRAY_SIZE(older)]);
    }
    for (unsigned month = 0; d->series == YEAR_TYPICAL && month < MONTHS; month++) {
        enum year_defect defect = draw_typical_defect(d);

        if (defect != YEAR_GOOD) {
            add_defect(d, month, defect);
        }
    }
}

static void put_defect(struct draft *d, enum year_defect defect)
{
    if (defect == YEAR_BREAKS) {
        PUT(",'breaks':['%s']", draw_service(d));
    } else if (defect == YEAR_DESTABILIZES) {
        PUT(",'destabilizes':['%s']", draw_service(d));
        PUT(",'failure_interval':'%us'", between(&d->dice, 15, 240));
    } else if (defect != YEAR_GOOD) {
        PUT(",'fate':'%s'", year_defect_names[defect]);
    }
}

static void put_update(struct draft *d, unsigned month, enum package package)
{
    separate(d);
    PUT("{'id':'%s-%u','appears':'%ud','restart':%s,'replaces':[", packages[package].name,
        month + 1, month * MONTH / DAY, truth(package == KERNEL));
    for (unsigned earlier = 0; earlier < month; earlier++) {
        if (d->released[earlier][package]) {
            separate(d);
            PUT("'%s-%u'", packages[package].name, earlier + 1);
        }
    }
    PUT("]");
    if (d->series == YEAR_TYPICAL) {
        PUT(",'failure':0.005"); /* 1 % for the two updates of an average month */
    }
    put_defect(d, d->defects[month][package]);
    PUT("}");
}

static void put_updates(struct draft *d)
{
    for (unsigned month = 0; month < MONTHS; month++) {
        for (enum package package = 0; package < PACKAGES; package++) {
            d->released[month][package] = chance(&d->dice, packages[package].percent);
        }
    }
    draw_defects(d);
    PUT(",'updates':[");
    for (unsigned month = 0; month < d->months; month++) {
        bool *released = d->released[month];

        released[TLS] |= !released[KERNEL] && !released[APP] && !released[LIBRARY];
        for (enum package package = 0; package < PACKAGES; package++) {
            if (released[package]) {
                put_update(d, month, package);
            }
        }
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
        PUT("'kind':'ban','services':['%s'],", draw_service(d));
        PUT("'lasts':'%u%c'}", between(&d->dice, 5, 45), chance(&d->dice, 60) ? 'm' : 'd');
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
           (in_run ? between(&d->dice, 0, 150 * d->nodes) : between(&d->dice, 5 * DAY, 25 * DAY));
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
    static const unsigned sizes[] = {2, 2, 2, 3, 3, 3, 3, 4, 5, 5, 6, 8};
    struct draft draft = {.dice = {.state = number * 0xD1342543DE82EF95u + 1},
                          .series = series,
                          .months = series == YEAR_SPREAD ? 1 : MONTHS};
    struct draft *d = &draft;

    cau_text_init(&d->text);
    d->nodes = sizes[roll(&d->dice) % ARRAY_SIZE(sizes)];
    PUT("{'caucus':1,'name':'year','seed':%u", (unsigned)(number % 1000000));
    put_cluster(d);
    put_roles(d);
    put_updates(d);
    if (series == YEAR_TYPICAL) {
        PUT(",'bad_updates':{}"); /* they are drawn here, for each month */
    } else if (series != YEAR_SPREAD) {
        put_noise(d);
    }
    PUT("%s,'coordinators':[", series == YEAR_ROLLBACK ? ",'policy':{'auto_rollback':true}" : "");
    for (unsigned month = 0; month < d->months; month++) {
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
