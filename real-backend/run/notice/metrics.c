/* How the run stands, as a file for the textfile collector of Prometheus' node exporter. */
#include "core/shell/file.h"
#include "core/shell/owned.h"
#include "real-backend/run/notice/receiver.h"

#include <inttypes.h>

char *receiver_metrics(const char *folder, const struct notice *notice)
{
    const struct cau_status_run *run = &notice->run;
    bool ended = notice->event == NOTICE_END;
    const struct {
        const char *name, *help;
        int64_t value;
    } gauges[] = {
        {"active", "1 while a coordinator is at work.", !ended && run->rests_until == 0},
        {"resting", "1 while the run waits for a window or its next coordinator.",
         !ended && run->rests_until != 0},
        {"unsuccessful", "1 if the run has ended, and not as Succeeded.",
         ended && run->status != CAU_STATUS_SUCCEEDED},
        {"needs_attention", "1 while the run waits for somebody.", notice->needs_somebody},
        {"nodes", "Nodes of the cluster.", notice->nodes},
        {"nodes_done", "Nodes that have a result.", run->nodes_done},
        {"nodes_failed", "Nodes that have failed.", run->nodes_failed},
        {"start_timestamp_seconds", "When the run began.", run->began / 1000},
        {"seen_timestamp_seconds", "When its coordinator last wrote this.", notice->at / 1000},
    };
    CAU_TEXT(text);
    for (size_t i = 0; i < sizeof gauges / sizeof gauges[0]; i++) {
        const char *name = gauges[i].name;
        cau_text_printf(
            &text,
            "# HELP caucus_run_%s %s\n# TYPE caucus_run_%s gauge\ncaucus_run_%s{cluster=", name,
            gauges[i].help, name, name);
        cau_text_quote(&text, notice->cluster);
        cau_text_printf(&text, "} %" PRId64 "\n", gauges[i].value);
    }
    CAU_OWNED char *path = cau_sentence("%s/caucus-%s.prom", folder, notice->cluster);
    for (char *at = path + strlen(folder) + 1; (at = strchr(at, '/')) != NULL;) {
        *at = '_';
    }
    int rc = cau_file_replace(path, 0644, text.data, text.size);
    return rc == 0 ? NULL : cau_sentence("%s: %s", path, strerror(-rc));
}
