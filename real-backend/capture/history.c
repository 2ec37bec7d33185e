/* See history.h. */
#include "real-backend/capture/history.h"

#include "core/cli/talk.h"
#include "core/util/owned.h"
#include "real-backend/capture/measured_services.h"

#include <dirent.h>
#include <string.h>

#define PATIENCE_MS 20000

static void on_said(void *measured, const struct wire_said *said)
{
    CAU_OWNED char *why = NULL;
    if (said->kind == WIRE_NOTE && said->text != NULL) {
        measured_add_journal(measured, said->text, strlen(said->text), &why);
    }
}

static void on_report(void *measured, const struct wire_said *said)
{
    if (said->kind == WIRE_NOTE && said->text != NULL) {
        measured_add_report(measured, said->text, strlen(said->text));
    }
}

static void add_from_node(struct measured *measured, const struct capture_subject *subject)
{
    CAU_OWNED char *why = NULL;
    struct wire_request request = {.verb = WIRE_FETCH, .name = "journal-"};
    real_ask(subject->cluster, wire_text(subject->answer->contact), &request, PATIENCE_MS, on_said,
             measured, &why);
    if (measured->runs > 0 && why == NULL) {
        request.name = "report.json";
        real_ask(subject->cluster, wire_text(subject->answer->contact), &request, PATIENCE_MS,
                 on_report, measured, &why);
    }
    if (why != NULL) {
        cau_say("", "note: the durations of earlier runs are incomplete: %s", why);
    }
}

/* They are called CLUSTER-TIME-RUN, so the order of their names is that of their times. */
static void add_from_host(struct measured *measured, const char *home, const char *cluster)
{
    CAU_OWNED struct dirent **list = NULL;
    size_t size = strlen(cluster);
    for (int i = scandir(home, &list, NULL, alphasort) - 1; i >= 0; i--) {
        const char *name = list[i]->d_name;
        CAU_OWNED char *why = NULL;
        CAU_OWNED char *dir = xasprintf("%s/%s", home, name);
        if (measured->runs < WIRE_LATEST_RUNS && strncmp(name, cluster, size) == 0 &&
            name[size] == '-' && strspn(name + size + 1, "0123456789") == 8) {
            measured_add(measured, dir, &why);
        }
        free(list[i]);
    }
}

void capture_history(const struct capture_subject *subject, const char *home,
                     struct scenario *scenario)
{
    CAU_AT_END(measured_done) struct measured measured = {0};
    if (subject->cluster != NULL) {
        add_from_node(&measured, subject);
    }
    if (measured.runs == 0 && home != NULL) {
        add_from_host(&measured, home, scenario->cluster);
    }
    measured_end(&measured);
    measured_apply(&measured, scenario);
}
