/* Which default exclusions the query of the gate `prometheus` keeps beside the user's labels. */
#include "core/util/owned.h"
#include "real-backend/coordinator/alert_query.h"
#include "tests/lib/unit.h"

#include <stdio.h>

#define WATCHDOG ",alertname!=\"Watchdog\""
#define NONE     ",severity!=\"none\""

static void default_exclusions(void)
{
    static const char *const cases[][2] = {
        {"", WATCHDOG NONE},
        {"{}", WATCHDOG NONE},
        {"{alertname!=\"DiskOld\"}", WATCHDOG NONE},
        {"{alertname!~\"Watchdog|DiskOld\", severity!=\"none\"}", WATCHDOG NONE},
        {"{severity=\"critical\"}", WATCHDOG NONE},
        {"{alertname=~\".+\"}", WATCHDOG NONE},
        {"{alertname=~\"WatchdogTimer.*\"}", WATCHDOG NONE},
        {"{team=\"none\",old_severity=\"none\"}", WATCHDOG NONE},
        {"{summary=\"a \\\",severity=\\\"none\"}", WATCHDOG NONE},
        {"{severity=\"none\"}", WATCHDOG},
        {"{ job = `a\\` , severity =~ '(none|info)' }", WATCHDOG},
        {"{alertname=\"BackupRunning\"}", WATCHDOG},
        {"{\"alertname\"=~\"BackupRunning|DiskOld\"}", WATCHDOG},
        {"{alertname=\"Watchdog\"}", ""},
        {"{alertname=~\"Node.*|Watchdog\"}", ""},
        {"{alertname", WATCHDOG NONE},
        {"{a=\"\\", WATCHDOG NONE},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        CAU_OWNED char *query = alert_query(cases[i][0]);
        CAU_OWNED char *expected =
            xasprintf("count by (alertname) (ALERTS%s and "
                      "ALERTS{alertstate=\"firing\",alertname!~\"Caucus.*\"%s})",
                      cases[i][0], cases[i][1]);
        if (strcmp(query, expected) != 0) {
            printf("\n%s", query);
            CU_FAIL("another query");
        }
    }
}

int main(void)
{
    static const struct unit_test tests[] = {{"default exclusions", default_exclusions}};
    return UNIT_MAIN("alert query", tests);
}
