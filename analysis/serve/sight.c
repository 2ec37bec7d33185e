/* See sight.h. */
#include "analysis/serve/sight.h"
#include "analysis/memory.h"
#include "core/cli/runs_home.h"
#include "core/driver/report/downtime.h"
#include "core/driver/report/downtime_summary.h"
#include "core/driver/rundir.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/clock.h"
#include "core/util/json.h"
#include "core/util/owned.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

static bool stat_in(const char *dir, const char *name, struct stat *ret)
{
    CAU_OWNED char *path = xasprintf("%s/%s", dir, name);
    return stat(path, ret) == 0;
}

/* A coordinator locks its journal. Trying the lock could keep one out, so it is looked up in
 * /proc/locks: "3: FLOCK  ADVISORY  WRITE 12 08:01:34 0 EOF", 34 being the inode. */
static bool is_driven(const char *dir, const char *locks)
{
    struct stat journal;
    const char *at = stat_in(dir, "journal.ndjson", &journal) ? locks : NULL;
    for (; at && (at = strstr(at, "FLOCK")); at++) {
        unsigned long long inode = 0;
        if (sscanf(at, "FLOCK %*s WRITE %*d %*x:%*x:%llu", &inode) == 1 &&
            inode == journal.st_ino) {
            return true;
        }
    }
    return false;
}

/* The highest is shown; 0: no run. Those under way count by their beginning, or two of them would
 * take turns. */
static int64_t rank_of(const char *dir, const char *locks)
{
    struct stat file;
    bool driven = is_driven(dir, locks);
    if (!stat_in(dir, driven ? "scenario.json" : "records.ndjson", &file)) {
        return 0;
    }
    return (int64_t)file.st_mtim.tv_sec * 1000 + file.st_mtim.tv_nsec / 1000000 +
           (driven ? INT64_MAX / 2 : 1);
}

static char *find_newest(const char *locks, char **reterr_why)
{
    CAU_OWNED char *home = cau_runs_home();
    if (!home) {
        *reterr_why = xasprintf("HOME is not set; specify a run directory");
        return NULL;
    }
    DIR *list = opendir(home);
    int error = list ? ENOENT : errno;
    char *newest = NULL;
    int64_t highest = 0;
    for (const struct dirent *entry; list && (entry = readdir(list));) {
        CAU_OWNED char *dir = xasprintf("%s/%s", home, entry->d_name);
        int64_t rank = entry->d_name[0] != '.' ? rank_of(dir, locks) : 0;
        if (rank > highest) {
            highest = rank;
            cau_replace(&newest, dir);
            dir = NULL;
        }
    }
    if (list) {
        closedir(list);
    }
    if (!newest) {
        *reterr_why = error == ENOENT ? xasprintf("There is no run in %s yet", home)
                                      : xasprintf("%s: %s", home, strerror(error));
    }
    return newest;
}

/* Records are about nodes. The state of the run itself is in the trace alone, in lines like
 * "2030-01-01T00:00:00.000Z cluster run Stopping why=StopRequested". */
static void read_state(struct sight *sight, const char *dir)
{
    CAU_OWNED char *trace = run_read_file(dir, "trace.txt", NULL);
    char *rest = trace;
    for (const char *line; (line = strsep(&rest, "\n"));) {
        char word[48] = "", reason[48] = "";
        sscanf(line, "%*s cluster run %47s why=%47s", word, reason);
        int state = *word ? cau_word_value(&cau_words_run_state, word) : -1;
        if (state >= 0) {
            int why = cau_word_value(&cau_words_reason, reason);
            why = why > 0 ? why : state == CAU_RUN_PAUSED ? CAU_WHY_PAUSED : CAU_WHY_NONE;
            sight->state = cau_word(&cau_words_run_state, (uint32_t)state);
            sight->reason = cau_word_reason((uint8_t)why);
            sight->why = cau_sentence_reason((uint8_t)why);
        }
    }
}

/* The trace has no names of services: the error of a node that stopped the run has. */
static void name_stop_service(struct sight *sight)
{
    const struct run *run = sight->run;
    for (size_t i = 0; i < run->node_count; i++) {
        for (size_t k = 0; k < run->nodes[i].error_count; k++) {
            const struct run_error *error = &run->nodes[i].errors[k];
            int why = cau_word_value(&cau_words_reason, error->reason);
            if (why > 0 && cau_why_names_service((uint8_t)why) &&
                streq(error->reason, sight->reason)) {
                sight->why = error->why;
            }
        }
    }
}

/* report.json is renewed only when a node is done. What never ran is no news. */
static void read_down(struct sight *sight, const char *dir)
{
    CAU_OWNED char *text = run_read_file(dir, CAU_SERVICES_FILE, NULL);
    CAU_AT_END(cau_service_log_clear) struct cau_service_log log = {0};
    CAU_TEXT(names);
    size_t count = 0;
    bool was_up = false, down = false;
    cau_service_log_parse(&log, text ? text : "");
    for (size_t i = 0; i < log.count; i++) {
        const struct cau_service_change *change = &log.changes[i];
        if (!change->operation && !change->via) {
            was_up = was_up || change->state >= CAU_SERVICE_UP;
            down = was_up && change->state == CAU_SERVICE_DOWN;
        }
        if (i + 1 < log.count && strcmp(change[1].service, change->service) == 0) {
            continue;
        }
        if (down && count++ < CAU_SERVICES_LISTED) {
            cau_text_printf(&names, "%s%s",
                            count > 1 ? ", " : "services that are down: ", change->service);
        }
        was_up = down = false;
    }
    if (count > CAU_SERVICES_LISTED) {
        cau_text_printf(&names, " and %zu more", count - CAU_SERVICES_LISTED);
    }
    sight->down = run_memory_text(sight->run->memory, names.data);
}

static struct run_courses read_courses(const char *dir)
{
    CAU_OWNED char *text = run_read_file(dir, "expected.json", NULL);
    JSON_OWNED *forecast = cJSON_Parse(text);
    const cJSON *list = json_get(forecast, "Courses");
    const cJSON *course = cJSON_GetArrayItem(list, 0);
    struct run_courses ret = {.size = (uint32_t)cJSON_GetArraySize(course)};
    ret.seconds = ret.size ? xcalloc(ret.size, RUN_ENDS_MAX * sizeof *ret.seconds) : NULL;
    for (; ret.seconds && course && ret.count < RUN_ENDS_MAX; course = course->next) {
        uint32_t *to = &ret.seconds[(size_t)ret.count++ * ret.size], i = 0;
        for (const cJSON *at = course->child; at && i < ret.size; at = at->next) {
            to[i++] = at->valueint > 0 ? (uint32_t)at->valueint : 0;
        }
    }
    return ret;
}

static void foresee(struct sight *sight, const char *dir)
{
    const struct run *run = sight->run;
    struct run_courses courses = read_courses(dir);
    int64_t since = run->start_ms;
    uint32_t done = 0;
    for (size_t i = 0; i < run->node_count; i++) {
        if (*run->nodes[i].status && !run->nodes[i].excluded) {
            since = cau_msec_max(since, run->nodes[i].ended_ms);
            done++;
        }
    }
    struct run_ends ends = run_ends_of(&courses, run->start_ms, since, done);
    sight->foreseen = run_end_of(&ends, run->end_ms, &sight->end);
    run_courses_done(&courses);
}

bool sight_take(struct sight *ret, const char *dir, char **reterr_why)
{
    CAU_OWNED char *locks = run_read_file("/proc", "locks", NULL);
    CAU_OWNED char *newest = dir ? NULL : find_newest(locks, reterr_why);
    CAU_OWNED char *snapshot = dir ? cau_rundir_find_snapshot(dir) : NULL;
    CAU_OWNED char *simulated_now = snapshot ? run_read_file(snapshot, CAU_RUNDIR_NOW, NULL) : NULL;
    *ret = (struct sight){.state = "Starting", .why = "", .down = ""};
    dir = snapshot ? snapshot : dir ? dir : newest;
    if (!dir) {
        return false;
    }
    int64_t now = clock_wall_ms();
    bool driven = simulated_now ? cau_parse_time(simulated_now, &now) : is_driven(dir, locks);
    ret->run = run_watch(dir, driven ? now : RUN_NO_TIME, reterr_why);
    ret->live = driven && ret->run && !*ret->run->status;
    if (ret->live) {
        read_state(ret, dir);
        name_stop_service(ret);
        read_down(ret, dir);
        foresee(ret, dir);
    }
    return ret->run != NULL;
}

const struct cau_span *sight_doing(const struct run *run, const struct run_node *node)
{
    if (*run->status || node->lane.count == 0) {
        return NULL;
    }
    const struct cau_span *last = &node->lane.spans[node->lane.count - 1];
    return last->to_ms >= run->end_ms && cau_span_part(last) != CAU_PART_DONE ? last : NULL;
}

char *sight_clock(const struct run *run, int64_t at_ms, const char *form, char buf[48])
{
    time_t second = (time_t)((run->zero_utc_ms + at_ms) / 1000);
    struct tm local;
    if (!localtime_r(&second, &local) || strftime(buf, 48, form, &local) == 0) {
        snprintf(buf, 48, "?");
    }
    return buf;
}
