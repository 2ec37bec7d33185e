/* Parses a table of outages, with a node, a start and an end in each row.
 *
 * It accepts what spreadsheets and people write: commas, semicolons or tabs, quotes, a title above
 * the header, further columns in any order, and empty rows. Without a header, the first three
 * columns count. Anything that has two readings is an error. */
#include "scenarios/format/inputs/inputs.h"

#include "core/util/csv.h"
#include "core/util/strv.h"
#include "core/util/units.h"
#include "scenarios/format/inputs/outage_date.h"
#include "scenarios/format/inputs/outage_hosts.h"

#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <sys/param.h>

#define DAY_MS          INT64_C(86400000)
#define UNIX_TIME_MIN   1e9   /* seconds: a number from here on is a date (2001), not a duration */
#define DAY_NUMBER_2000 36526 /* 2000-01-01 in a spreadsheet */

enum column { NODE, START, END, COLUMNS };

static const char *const column_names[COLUMNS] = {"node", "start", "end"};

struct cursor {
    const char *at;
    uint32_t line;     /* of `at`, from 1 */
    uint32_t row_line; /* where the last row began */
    char separator;
    bool has_labels; /* the first column is a further one, so "#4711" may begin a row */
    bool open_quote; /* the last row has a quote that is never closed */
};

struct table {
    struct cursor cursor;
    uint32_t columns[COLUMNS];
    uint32_t date_columns[COLUMNS]; /* 1 + the column with the day of START or END, or 0 */
    unsigned date_orders;           /* see outage_date.h */
    uint32_t unused_time_column;    /* 1 + a further column that may complete a date, or 0 */
    bool has_dates, has_durations;
    bool has_day_numbers, has_other_times; /* a day number is a date like 47178 or 20290301 */
};

/* ---- rows ---- */

/* The length of the blank at `text`: a space, a tab or a no-break space. */
static size_t blank_size(const char *text)
{
    return *text == ' ' || *text == '\t' ? 1 : starts_with(text, "\xc2\xa0") ? 2 : 0;
}

static void add_trimmed(struct strv *cells, const char *text)
{
    size_t size = 0;
    while (blank_size(text) > 0) {
        text += blank_size(text);
    }
    for (size_t i = 0; text[i] != '\0'; i += MAX(blank_size(text + i), 1)) {
        size = blank_size(text + i) > 0 ? size : i + 1;
    }
    strv_add_n(cells, text, size);
}

static void read_cell(struct cursor *cursor, struct strv *cells)
{
    CAU_TEXT(cell);
    const char *at = cursor->at + strspn(cursor->at, " ");
    bool quoted = *at == '"';
    for (at += quoted; *at != '\0' && (quoted || (*at != cursor->separator && *at != '\n')); at++) {
        cursor->line += *at == '\n';
        if (quoted && *at == '"' && at[1] != '"') {
            quoted = false;
        } else {
            cau_text_add(&cell, at, 1);
            at += quoted && *at == '"';
        }
    }
    cursor->at = at;
    cursor->open_quote = quoted;
    add_trimmed(cells, cell.data);
}

static bool is_at_comment(const struct cursor *cursor)
{
    const char *at = cursor->at;
    bool is_label = cursor->has_labels && *at == '#' && blank_size(at + 1) == 0 &&
                    memchr(at, cursor->separator, strcspn(at, "\n")) != NULL;
    return *at == '#' && !is_label;
}

/* Reads the next row that is neither empty nor a comment. Returns false at the end. */
static bool next_row(struct cursor *cursor, struct strv *cells)
{
    while (*cursor->at != '\0') {
        bool empty = true;
        strv_clear(cells);
        cursor->row_line = cursor->line;
        if (is_at_comment(cursor)) {
            cursor->at += strcspn(cursor->at, "\n");
        }
        do {
            cursor->at += cells->count > 0;
            read_cell(cursor, cells);
            empty &= *cells->list[cells->count - 1] == '\0';
        } while (*cursor->at == cursor->separator);
        cursor->line++;
        cursor->at += *cursor->at == '\n';
        if (!empty) {
            return true;
        }
    }
    return false;
}

/* ---- the header ---- */

/* The headings of each column. A later list counts only if no heading is in an earlier one. */
enum { USUAL, DATED, OTHER, LISTS };
static const char *const headings[COLUMNS][LISTS] = {
    [NODE] = {" node nodename host hostname ", "",
              " server servername machine machinename computer computername system systemname "
              "device devicename fqdn instance nodeid ci configurationitem affectedhost "},
    [START] = {" start starts starttime startutc starttimeutc begin begintime from ",
               " startdate begindate ",
               " started startedat startsat startdatetime starttimestamp outagestart downtimestart "
               "down downat downsince downfrom failed failedat failuretime opened openedat time "},
    [END] = {" end ends endtime endutc endtimeutc until to ", " enddate ",
             " ended endedat endsat enddatetime endtimestamp outageend downtimeend up upat "
             "downuntil stop stoptime finish finished resolved resolvedat restored restoredat "
             "recovered recoveredat recoverytime repaired repairedat closed closedat "}};

/* Returns 1 + the first cell from `from` on whose letters are one of the `names`, or 0. */
static uint32_t find_heading(const struct strv *cells, uint32_t from, const char *names)
{
    for (uint32_t i = from; i < cells->count; i++) {
        CAU_TEXT(name);
        cau_text_say(&name, " ");
        for (const char *at = cells->list[i]; *at != '\0'; at++) {
            char letter = (char)tolower((unsigned char)*at);
            cau_text_add(&name, &letter, isalpha((unsigned char)letter) ? 1 : 0);
        }
        cau_text_say(&name, " ");
        if (strstr(names, name.data) != NULL) {
            return 1 + i;
        }
    }
    return 0;
}

/* Returns whether the row is a header that names each column exactly once. If it nearly is one,
 * `*flaw` gets a message, unless it has one already. */
static bool parse_header(struct table *table, const struct strv *cells, char **flaw)
{
    CAU_OWNED char *problem = NULL;
    uint32_t named = 0;
    for (enum column column = NODE; column < COLUMNS; column++) {
        uint32_t found = 0, second = 0;
        for (int list = USUAL; list < LISTS && found == 0; list++) {
            found = find_heading(cells, 0, headings[column][list]);
            second = found != 0 ? find_heading(cells, found, headings[column][list]) : 0;
        }
        if (found == 0) {
            cau_replace(&problem, xasprintf("no column is called \"%s\"", column_names[column]));
            continue;
        }
        if (second != 0) {
            cau_replace(&problem, xasprintf("both \"%.80s\" and \"%.80s\" can be the %s",
                                            cells->list[found - 1], cells->list[second - 1],
                                            column_names[column]));
        }
        table->columns[column] = found - 1;
        named++;
    }
    if (problem != NULL && named >= COLUMNS - 1 && *flaw == NULL) {
        *flaw = xasprintf("line %u: expected a header that names the columns node, start and end, "
                          "but %s",
                          table->cursor.row_line, problem);
    }
    return problem == NULL;
}

static bool is_further_column(const struct table *table, uint32_t index)
{
    return index != table->columns[NODE] && index != table->columns[START] &&
           index != table->columns[END];
}

static void note_further_columns(struct table *table, const struct strv *cells)
{
    for (enum column column = START; column <= END; column++) {
        uint32_t found = find_heading(cells, 0, headings[column][DATED]);
        table->date_columns[column] = found != 1 + table->columns[column] ? found : 0;
    }
    if (table->date_columns[START] == 0) {
        table->date_columns[START] = find_heading(cells, 0, " date day ");
    }
    table->cursor.has_labels = is_further_column(table, 0);
}

static bool is_data(const struct strv *cells)
{
    return cells->count >= COLUMNS && isdigit((unsigned char)*cells->list[START]);
}

/* Finds the separator and the columns, and moves to the first row of data. Returns NULL or an error
 * message (malloc'd). */
static char *find_layout(const char *text, struct table *table)
{
    STRV cells = {0};
    CAU_OWNED char *flaw = NULL;
    for (const char *separator = "\t;,"; *separator != '\0'; separator++) {
        table->cursor = (struct cursor){.at = text, .line = 1, .separator = *separator};
        uint32_t data_line = 0;
        while (next_row(&table->cursor, &cells)) {
            if (parse_header(table, &cells, &flaw)) {
                note_further_columns(table, &cells);
                return data_line == 0 ? NULL
                                      : xasprintf("line %u: looks like an outage, but the header "
                                                  "follows only in line %u",
                                                  data_line, table->cursor.row_line);
            }
            data_line = data_line == 0 && is_data(&cells) ? table->cursor.row_line : data_line;
        }
    }
    for (const char *separator = "\t;,"; *separator != '\0'; separator++) {
        *table = (struct table){.cursor = {.at = text, .line = 1, .separator = *separator},
                                .columns = {NODE, START, END}};
        struct cursor first = table->cursor;
        if (next_row(&first, &cells) && is_data(&cells)) {
            return NULL;
        }
    }
    if (flaw != NULL) {
        return xstrdup(flaw);
    }
    return xstrdup("expected a header that names the columns node, start and end, each once, or a "
                   "node, a start and an end in the first line");
}

/* ---- times ---- */

/* Where commas do not separate cells, they may be decimal commas, and "1.500" has two meanings. */
static bool parse_seconds(const char *text, char separator, double *ret)
{
    CAU_OWNED char *copy = xstrdup(text);
    char *comma = strchr(copy, ','), *end;
    if (text[strspn(text, "0123456789.,eE+-")] != '\0' ||
        (cau_is_grouped(text) && (comma != NULL || separator != ','))) {
        return false;
    }
    if (comma != NULL) {
        *comma = '.';
    }
    *ret = strtod(copy, &end);
    return end != copy && *end == '\0' && *ret >= 0 && *ret < 9e9;
}

/* Finds out from all rows whether the day or the month comes first in their dates. */
static void find_date_orders(struct table *table)
{
    STRV cells = {0};
    for (struct cursor cursor = table->cursor; next_row(&cursor, &cells);) {
        for (uint32_t i = 0; i < cells.count; i++) {
            if (!is_further_column(table, i) || 1 + i == table->date_columns[START] ||
                1 + i == table->date_columns[END]) {
                table->date_orders |= outage_date_order(cells.list[i]);
            }
        }
    }
}

static bool is_date(const struct table *table, const char *text)
{
    cau_msec date;
    return outage_date_parse(text, table->date_orders, &date);
}

/* Parses a duration, or a date as the nanoseconds since 1970. */
static bool parse_time(struct table *table, const char *text, sim_nsec *ret)
{
    double seconds;
    cau_msec date;
    if (parse_seconds(text, table->cursor.separator, &seconds)) {
        *(seconds >= UNIX_TIME_MIN ? &table->has_dates : &table->has_durations) = true;
        bool day_number = (seconds >= DAY_NUMBER_2000 && seconds < 2 * DAY_NUMBER_2000) ||
                          fnmatch("20[0-9][0-9][01][0-9][0-3][0-9]", text, 0) == 0;
        table->has_day_numbers |= day_number;
        table->has_other_times |= !day_number;
        *ret = llround(seconds * 1e6) * 1000;
        return true;
    }
    table->has_other_times = true;
    if (outage_date_parse(text, table->date_orders, &date) && date < INT64_MAX / 1000000) {
        table->has_dates = true;
        *ret = date * 1000000;
        return true;
    }
    table->has_durations = true;
    return cau_duration_read(text, false, ret) == 0;
}

static bool is_clock_time(const char *text)
{
    size_t hour = strspn(text, "0123456789");
    return hour >= 1 && hour <= 2 && text[hour] == ':';
}

static bool looks_like_date(const char *text)
{
    return text[strspn(text, "0123456789-./")] == '\0' &&
           (fnmatch("[12][0-9][0-9][0-9][-./][0-9]*[-./][0-9]*", text, 0) == 0 ||
            fnmatch("[0-9]*[-./][0-9]*[-./][12][0-9][0-9][0-9]", text, 0) == 0);
}

/* Returns the cell with the day of the start or the end, or NULL if there is no such column. */
static const char *date_cell(const struct table *table, const struct strv *cells,
                             enum column column)
{
    uint32_t number = table->date_columns[column];
    return number == 0 ? NULL : number <= cells->count ? cells->list[number - 1] : "";
}

/* Finds the day of a row whose start is no date itself. `*ret` is NULL if the row has none. Returns
 * NULL or an error message (malloc'd). */
static char *find_day(const struct table *table, const struct strv *cells, const char **ret)
{
    const char *start = cells->list[table->columns[START]];
    *ret = is_date(table, start) ? NULL : date_cell(table, cells, START);
    if (*ret != NULL || !is_clock_time(start)) {
        return NULL;
    }
    for (uint32_t i = 0; i < cells->count; i++) {
        if (is_further_column(table, i) && 1 + i != table->date_columns[END] &&
            looks_like_date(cells->list[i])) {
            if (*ret != NULL) {
                return xstrdup(
                    "two further columns have a date; name the one of the start \"date\"");
            }
            *ret = cells->list[i];
        }
    }
    return NULL;
}

/* Notes a further column with a time of day, if the start or the end is a date without one. */
static void find_unused_time(struct table *table, const struct strv *cells)
{
    bool lacks_time = looks_like_date(cells->list[table->columns[START]]) ||
                      looks_like_date(cells->list[table->columns[END]]);
    for (uint32_t i = 0; lacks_time && table->unused_time_column == 0 && i < cells->count; i++) {
        if (is_further_column(table, i) && is_clock_time(cells->list[i])) {
            table->unused_time_column = 1 + i;
        }
    }
}

/* Parses the start or the end, which is a time of day if the row has a `day`. */
static char *parse_cell(struct table *table, enum column column, const char *text, const char *day,
                        sim_nsec *ret)
{
    if (day == NULL || is_date(table, text)) {
        return parse_time(table, text, ret)
                   ? NULL
                   : xasprintf("the %s must be a date like 2029-03-01 22:00, a number of seconds "
                               "like 1500, or a duration like 2d4h, is \"%.80s\"%s",
                               column_names[column], text,
                               outage_date_hint(text, table->date_orders));
    }
    CAU_OWNED char *joined = xasprintf("%s %s", day, text);
    return is_clock_time(text) && is_date(table, joined) && parse_time(table, joined, ret)
               ? NULL
               : xasprintf("the date and the %s must together be like 2029-03-01 22:00, are "
                           "\"%.80s\"%s",
                           column_names[column], joined,
                           outage_date_hint(joined, table->date_orders));
}

/* For a host outside the cluster, `ret->node` is CAU_NO_NODE and the times are not read. */
static char *parse_row(struct table *table, const struct strv *cells, struct outage_hosts *hosts,
                       struct scenario_outage *ret)
{
    const char *texts[COLUMNS];
    *ret = (struct scenario_outage){.end = SIM_NEVER};
    if (table->cursor.open_quote) {
        return xstrdup("a quote is never closed");
    }
    for (enum column column = NODE; column < COLUMNS; column++) {
        if (table->columns[column] >= cells->count) {
            return xstrdup("expected a node, a start and an end");
        }
        texts[column] = cau_csv_read(cells->list[table->columns[column]]);
    }
    char *problem = outage_hosts_match(hosts, texts[NODE], &ret->node);
    if (problem != NULL || ret->node == CAU_NO_NODE) {
        return problem;
    }
    find_unused_time(table, cells);
    const char *day, *end_day = date_cell(table, cells, END);
    bool has_end_day = end_day != NULL && *end_day != '\0';
    bool ends = has_end_day || (*texts[END] != '\0' && !streq(texts[END], "never"));
    if ((problem = find_day(table, cells, &day)) != NULL ||
        (problem = parse_cell(table, START, texts[START], day, &ret->start)) != NULL ||
        (ends && (problem = parse_cell(table, END, texts[END], has_end_day ? end_day : day,
                                       &ret->end)) != NULL)) {
        return problem;
    }
    if (day != NULL && !has_end_day && is_clock_time(texts[END]) && ret->end < ret->start &&
        ret->end < INT64_MAX - DAY_MS * 1000000) {
        ret->end += DAY_MS * 1000000; /* it has lasted over midnight */
    }
    if (table->has_dates && table->has_durations) {
        return xstrdup("dates cannot be mixed with durations in one file");
    }
    return ret->end < ret->start ? xstrdup("the end is before the start") : NULL;
}

/* Turns the dates of the outages from `first` on into times since the origin, and removes the
 * outages that ended before it. */
static char *subtract_origin(struct scenario_outages *to, uint32_t first, cau_msec origin_ms)
{
    sim_nsec earliest = SIM_NEVER;
    uint32_t kept = first;
    for (uint32_t i = first; i < to->count; i++) {
        earliest = MIN(earliest, to->list[i].start);
    }
    origin_ms = origin_ms != 0 ? origin_ms : earliest / 1000000 / DAY_MS * DAY_MS;
    sim_nsec origin = MIN(origin_ms, INT64_MAX / 1000000) * 1000000;
    for (uint32_t i = first; i < to->count; i++) {
        struct scenario_outage outage = to->list[i];
        outage.start = MAX(outage.start - origin, 0);
        outage.end = outage.end == SIM_NEVER ? SIM_NEVER : outage.end - origin;
        if ((outage.end == SIM_NEVER ? outage.start : outage.end) > NS_MAX) {
            return xstrdup("the dates span more than 100 years");
        }
        to->list[kept] = outage;
        kept += outage.end >= 0;
    }
    to->count = kept;
    return kept == first ? xstrdup("all outages end before the origin") : NULL;
}

static char *parse_rows(struct table *table, const struct scn_index *nodes,
                        struct scenario_outages *to, char **ret_note)
{
    CAU_AT_END(outage_hosts_clear) struct outage_hosts hosts;
    STRV cells = {0};
    uint32_t rows = 0;
    outage_hosts_init(&hosts, nodes);
    find_date_orders(table);
    for (; next_row(&table->cursor, &cells); rows++) {
        struct scenario_outage outage;
        CAU_OWNED char *error = parse_row(table, &cells, &hosts, &outage);
        if (error != NULL) {
            return xasprintf("line %u: %s", table->cursor.row_line, error);
        }
        if (outage.node != CAU_NO_NODE) {
            *ARRAY_APPEND(to->list, to->count) = outage;
        }
    }
    if (hosts.outsider_rows == 0) {
        return NULL;
    }
    CAU_OWNED char *names = outage_hosts_list_outsiders(&hosts);
    if (hosts.outsider_rows == rows) {
        return xasprintf("none of its hosts is a node of the scenario: %s", names);
    }
    *ret_note = xasprintf("the failure trace leaves out %u of %u rows, whose hosts are not in the "
                          "cluster: %s",
                          hosts.outsider_rows, rows, names);
    return NULL;
}

char *scn_parse_outage_csv(const char *text, const struct scn_index *nodes, cau_msec origin,
                           struct scenario_outages *to, char **ret_note)
{
    struct table table = {0};
    uint32_t first = to->count;
    *ret_note = NULL;
    char *problem = find_layout(text, &table);
    if (problem != NULL || (problem = parse_rows(&table, nodes, to, ret_note)) != NULL) {
        return problem;
    }
    if (table.unused_time_column != 0) {
        cau_replace(ret_note,
                    xasprintf("%s%sthe failure trace ignores the times in column %u; to use "
                              "them, name the columns \"start date\", \"start time\", "
                              "\"end date\" and \"end time\"",
                              *ret_note != NULL ? *ret_note : "", *ret_note != NULL ? "; " : "",
                              table.unused_time_column));
    }
    if (table.has_day_numbers && !table.has_other_times) {
        return xstrdup("the times look like days; write them as dates like "
                       "2029-03-01 22:00, or add the unit s if they are seconds");
    }
    if (origin != 0 && table.has_durations) {
        return xstrdup("has no dates, so origin has no meaning");
    }
    return table.has_dates ? subtract_origin(to, first, origin) : NULL;
}
