/* Single values of a scenario: one function per type of row. */
#include "scenarios/format/read.h"

#include "core/cli/calendar.h"
#include "core/util/strv.h"
#include "core/util/units.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- texts and names --------------------------------------------------------------------- */

static bool good_name(const char *name)
{
    const char *p = name;

    while (isalnum((unsigned char)*p) || (*p && strchr("._-+~:@", *p))) {
        p++;
    }
    return p > name && !*p && p - name <= 255;
}

static void read_text(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    if (!scn_is(reader, at, JSON_STRING, "a string")) {
        return;
    }
    char *text = scn_expand(reader, scn_text_of(at));
    if (to->row->type == SCN_NAME && !good_name(text)) {
        scn_fail(reader, at, "must be a name of letters, digits and ._-+~:@, is \"%s\"", text);
    }
    cau_replace(to->place, text);
}

static void read_json(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    (void)reader;
    cau_replace(to->place, json_print(at->json));
}

static void read_texts(struct scn_reader *reader, const struct scn_at *at,
                       const struct scn_slot *to)
{
    char ***texts = to->place;

    if (!scn_is(reader, at, JSON_ARRAY, "a list of names")) {
        return;
    }
    scn_texts_done(texts, to->count); /* those of node_defaults, say */
    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        if (scn_is(reader, &one, JSON_STRING, "a name")) {
            *ARRAY_APPEND(*texts, *to->count) = xstrdup(scn_text_of(&one));
        }
    }
}

/* ---- numbers ----------------------------------------------------------------------------- */

static void store(const struct scn_slot *to, int64_t value)
{
    switch (to->row->width) {
    case 1:
        *(uint8_t *)to->place = (uint8_t)value;
        break;
    case 2:
        *(uint16_t *)to->place = (uint16_t)value;
        break;
    case 4:
        *(uint32_t *)to->place = (uint32_t)value;
        break;
    default:
        *(int64_t *)to->place = value;
        break;
    }
}

static void read_bool(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    const char *text = scn_text_of(at);
    bool yes = strcasecmp(text, "true") == 0;

    if (yes || strcasecmp(text, "false") == 0 || scn_is(reader, at, JSON_BOOL, "true or false")) {
        yes |= cJSON_IsTrue(at->json);
        store(to, to->row->type == SCN_BOOL ? yes : yes ? CAU_QUORUM_ON : CAU_QUORUM_OFF);
    }
}

void scn_check_grouped(struct scn_reader *reader, const struct scn_at *at)
{
    const char *written = json_grouped(at->json);

    if (written) {
        scn_fail(reader, at, CAU_GROUPED ", is %s", written);
    }
}

static void read_int(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    int64_t min = to->row->min,
            max = to->row->type == SCN_SEED ? (int64_t)CAU_SIZE_MAX : to->row->max;
    double value = scn_number(at);

    if (isnan(value) && !scn_is(reader, at, JSON_NUMBER, "a number")) {
        return;
    }
    scn_check_grouped(reader, at);
    if (value == floor(value) && value >= (double)min && value <= (double)max) {
        store(to, (int64_t)value);
    } else {
        scn_fail(reader, at, "must be %" PRId64 "..%" PRId64 ", is %.15g", min, max, value);
    }
}

static void read_seed(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    if (json_kind(at->json) == JSON_NUMBER) {
        read_int(reader, at, to);
    } else if (!cau_whole_read(scn_text_of(at), 0, UINT64_MAX, to->place)) {
        scn_fail(reader, at, "must be a number, 0..9007199254740991, or digits in quotes");
    }
}

/* "2%" or "0.5 %" as the same double as 0.02 or 0.005; NAN if the text is something else. */
static double percentage(const char *text)
{
    size_t digits = strspn(text, ".0123456789");
    char number[40], *end;

    if (strcmp(text + digits + (text[digits] == ' '), "%") != 0 || digits > 30) {
        return NAN;
    }
    snprintf(number, sizeof number, "%.*se-2", (int)digits, text);
    double value = strtod(number, &end);
    return *end ? NAN : value;
}

static void read_real(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    bool fraction = to->row->max == 1;
    double value = scn_number(at);

    if (fraction && isnan(value)) {
        value = percentage(scn_text_of(at));
    }
    if (value >= (double)to->row->min && value <= (double)to->row->max) {
        *(double *)to->place = value;
    } else {
        scn_fail(reader, at, "must be a number, %" PRId64 "..%" PRId64 "%s", to->row->min,
                 to->row->max, fraction ? ", or a percentage like \"2%\"" : "");
    }
}

static void read_chance(struct scn_reader *reader, const struct scn_at *at,
                        const struct scn_slot *to)
{
    struct scenario_when *when = to->place;

    read_real(reader, at, &(struct scn_slot){to->row, &when->probability, NULL});
    when->repeats = true;
}

/* A word in letters of either case, with blanks around it or without. */
static int find_word(const struct cau_words *words, const char *text)
{
    char plain[64];

    scn_trim(text, plain, sizeof plain);
    for (uint32_t i = 0; i < words->count; i++) {
        if (strcasecmp(words->list[i], plain) == 0) {
            return (int)i;
        }
    }
    return -1;
}

/* Refuses a kind of fault that only --fault knows, with the form that a file needs. Returns whether
 * `text` is such a kind. */
static bool refuse_fault_alias(struct scn_reader *reader, const struct scn_at *at, const char *text)
{
    static const struct {
        const char *name;
        enum scenario_fault_kind entry;
        const char *fate;
    } aliases[] = {
#define ALIAS(kind, word, key, entry, fate) {word, FAULT_##entry, fate},
#include "scenarios/format/faults.def"
    };
    CAU_TEXT(form);
    for (size_t i = 0; i < ARRAY_SIZE(aliases); i++) {
        if (!streq(aliases[i].name, text)) {
            continue;
        }
        if (aliases[i].entry != FAULT_NONE) {
            cau_text_printf(&form, "write \"kind\": \"%s\", \"sites\": [\"NAME\"]%s",
                            scenario_fault_words.list[aliases[i].entry],
                            aliases[i].entry == FAULT_CRASH
                                ? ", and add a witness_lost if the witness is there"
                                : "");
        } else if (streq(aliases[i].fate, "")) {
            cau_text_say(&form, "give the update \"breaks\": [\"SERVICE\"]");
        } else if (aliases[i].fate != NULL) {
            cau_text_printf(&form, "give the update \"fate\": \"%s\"", aliases[i].fate);
        }
    }
    if (form.size > 0) {
        scn_fail(reader, at, "%s is a shorthand of --fault; in a file, %s", text, form.data);
    }
    return form.size > 0;
}

void scn_read_word(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    const struct cau_words *words = to->row->words;
    const char *text = scn_text_of(at), *mark = json_kind(at->json) == JSON_STRING ? "\"" : "";
    const char *spelling = cJSON_IsTrue(at->json)    ? "true"
                           : cJSON_IsFalse(at->json) ? "false"
                                                     : text;
    int found = find_word(words, text);

    for (const char *const *pair = to->row->synonyms; pair != NULL && *pair != NULL; pair += 2) {
        found = strcasecmp(pair[0], spelling) == 0 ? find_word(words, pair[1]) : found;
    }
    if (found >= 0 && found >= to->row->min) {
        store(to, found);
        return;
    }
    if (words == &scenario_fault_words && refuse_fault_alias(reader, at, text)) {
        return;
    }
    CAU_TEXT(all);
    for (uint32_t i = (uint32_t)to->row->min; i < words->count && words->count <= 32; i++) {
        cau_text_item(&all, ", ", "%s", words->list[i]);
    }
    scn_fail(reader, at, "must be %s %s, is %s%s%s", all.size > 0 ? "one of" : "a",
             all.size > 0 ? all.data : words->what, mark, *mark ? text : json_kind_name(at->json),
             mark);
}

static void read_version(struct scn_reader *reader, const struct scn_at *at,
                         const struct scn_slot *to)
{
    unsigned part[3] = {0};
    const char *text = scn_text_of(at);
    char written[32] = "";

    if (sscanf(text, "%3u.%3u.%3u", &part[0], &part[1], &part[2]) == 3) {
        snprintf(written, sizeof written, "%u.%u.%u", part[0], part[1], part[2]);
    }
    *(uint32_t *)to->place = (part[0] * 1000 + part[1]) * 1000 + part[2];
    if (json_kind(at->json) != JSON_STRING || strcmp(written, text) != 0 ||
        (*text && *(uint32_t *)to->place == 0)) {
        scn_fail(reader, at, "must be a feature set like \"3.16.2\", or \"\" if it is unknown");
    }
}

static void read_bits(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    const struct scn_row number = {.type = SCN_INT, .max = 31, .width = 4},
                         word = {.type = SCN_WORD, .words = to->row->words, .width = 4};
    uint32_t bit = 0, *bits = to->place;

    *bits = 0;
    if (!scn_is(reader, at, JSON_ARRAY, word.words ? "a list" : "a list of numbers, 0..31")) {
        return;
    }
    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        (word.words ? scn_read_word : read_int)(
            reader, &one, &(struct scn_slot){word.words ? &word : &number, &bit, NULL});
        *bits |= UINT32_C(1) << bit;
    }
}

/* Days from 1970-01-01 to a date of the proleptic Gregorian calendar, years from March. */
static int64_t days_of(int year, int month, int day)
{
    int64_t y = month <= 2 ? year - 1 : year;
    int64_t era = y / 400, of_era = y - era * 400;
    int64_t of_year = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1;

    return era * 146097 + of_era * 365 + of_era / 4 - of_era / 100 + of_year - 719468;
}

/* Skips `before`, one of its characters, and reads from `least` to `most` digits. */
static bool take_digits(const char **at, const char *before, size_t least, size_t most, int *ret)
{
    const char *digits = *at + (*before != '\0');
    if (*before != '\0' && (**at == '\0' || strchr(before, **at) == NULL)) {
        return false;
    }
    size_t size = strspn(digits, "0123456789");
    if (size < least || size > most) {
        return false;
    }
    *ret = (int)strtol(digits, NULL, 10);
    *at = digits + size;
    return true;
}

/* "T22:00", " 22:00:30.5" or nothing, in milliseconds of the day; -1: something else. */
static int take_clock(const char **at)
{
    int hour = 0, minute = 0, second = 0, ms = 0;

    if (!take_digits(at, "Tt ", 1, 2, &hour)) {
        return 0;
    }
    if (!take_digits(at, ":", 2, 2, &minute)) {
        return -1;
    }
    if (take_digits(at, ":", 2, 2, &second) && **at == '.' && isdigit((unsigned char)(*at)[1])) {
        for (int unit = 100; isdigit((unsigned char)*++*at); unit /= 10) {
            ms += unit * (**at - '0');
        }
    }
    return hour < 24 && minute < 60 && second < 60
               ? ((hour * 60 + minute) * 60 + second) * 1000 + ms
               : -1;
}

/* What follows the time, for cau_zone_moment(): nothing or "Z" for UTC, "+01:00", " Europe/Berlin".
 */
static bool read_zone(const char *text, char ret[CAU_ZONE_MAX])
{
    char name[CAU_ZONE_MAX + 1];
    const char *word = text + (*text == ' ');
    bool utc = *text == '\0' || strcasecmp(word, "Z") == 0, offset = *word == '+' || *word == '-';

    snprintf(name, sizeof name, "%s%s", utc || offset ? "UTC" : "", utc ? "" : word);
    return (utc || offset || word > text) && cau_zone_read(name, strlen(name), ret);
}

bool scn_parse_date(const char *text, cau_msec *ret)
{
    char zone[CAU_ZONE_MAX];
    int year, month, day;

    if (!take_digits(&text, "", 4, 4, &year) || !take_digits(&text, "-", 2, 2, &month) ||
        !take_digits(&text, "-", 2, 2, &day) || year < 1970 || month < 1 || month > 12 || day < 1 ||
        days_of(year, month, day) >= days_of(year + month / 12, month % 12 + 1, 1)) {
        return false;
    }
    int64_t days = days_of(year, month, day);
    int ms = take_clock(&text);
    if (ms < 0 || !read_zone(text, zone)) {
        return false;
    }
    *ret = strcmp(zone, "UTC") == 0 ? days * CAU_DAY_S * 1000 + ms
                                    : cau_zone_moment(zone, (int32_t)days, ms / 1000) + ms % 1000;
    return *ret >= 0 && *ret < days_of(10000, 1, 1) * CAU_DAY_S * 1000;
}

void scn_read_date(struct scn_reader *reader, const struct scn_at *at, const char *text,
                   cau_msec *ret)
{
    if (!scn_parse_date(text, ret)) {
        scn_fail(reader, at,
                 "must be a time like \"2030-01-01T00:00:00Z\", \"2030-01-01 22:00+01:00\" or "
                 "\"2030-01-01 22:00 Europe/London\", from 1970 on");
    }
}

static void read_date(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    scn_read_date(reader, at, scn_text_of(at), to->place);
}

static void skip(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    (void)reader;
    (void)at;
    (void)to;
}

static scn_read_function *const readers[] = {
    [SCN_SKIP] = skip,
    [SCN_NAME] = read_text,
    [SCN_TEXT] = read_text,
    [SCN_TEXTS] = read_texts,
    [SCN_JSON] = read_json,
    [SCN_BOOL] = read_bool,
    [SCN_SWITCH] = read_bool,
    [SCN_INT] = read_int,
    [SCN_SEED] = read_seed,
    [SCN_REAL] = read_real,
    [SCN_SPAN] = scn_read_span,
    [SCN_MSEC] = scn_read_span,
    [SCN_SIZE] = scn_read_size,
    [SCN_RATE] = scn_read_size,
    [SCN_DIST] = scn_read_dist,
    [SCN_DATE] = read_date,
    [SCN_WORD] = scn_read_word,
    [SCN_VERSION] = read_version,
    [SCN_BITS] = read_bits,
    [SCN_ROLE] = scn_read_reference,
    [SCN_PLUGIN] = scn_read_reference,
    [SCN_SITE] = scn_read_reference,
    [SCN_NODE] = scn_read_reference,
    [SCN_COORDINATOR] = scn_read_reference,
    [SCN_SITES] = scn_read_references,
    [SCN_NODES] = scn_read_references,
    [SCN_UPDATES] = scn_read_references,
    [SCN_ROLES] = scn_read_references,
    [SCN_SERVICES] = scn_read_references,
    [SCN_PAIR] = scn_read_pair,
    [SCN_TRIGGER] = scn_read_trigger,
    [SCN_EVERY] = scn_read_every,
    [SCN_CHANCE] = read_chance,
    [SCN_RESULTS] = scn_read_results,
    [SCN_LIST] = scn_read_list,
    [SCN_POLICY] = scn_read_policy,
};

void scn_read_value(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    struct scenario_when *when = to->place;

    if (json_kind(at->json) != JSON_NULL || to->row->type == SCN_TEXT) {
        readers[to->row->type](reader, at, to);
    } else if (to->row->type == SCN_DIST) { /* null: what stands for "none" */
        *(struct scenario_dist *)to->place = (struct scenario_dist){.a = to->row->none};
    } else if (to->row->type == SCN_TRIGGER) {
        when->node = CAU_NO_NODE;
    } else if (to->row->type == SCN_EVERY || to->row->type == SCN_CHANCE) {
        when->repeats = false;
    } else {
        store(to, to->row->none);
    }
}
