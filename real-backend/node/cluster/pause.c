/* See pause.h. */
#include "real-backend/node/cluster/pause.h"

#define LIFETIME_MS (3 * (cau_msec)PAUSE_RENEW_MS)
#define USED        "2000-01-01 00:00:00Z" /* the end of a constraint that has been used */

#define CONSTRAINTS "/cib/configuration/constraints"
#define BY_ID       "rsc_location[@id='%s']"
#define IS_UNUSED   "[rule/date_expression[@end!='" USED "']]"

void pause_append_constraint(struct cau_text *xml, const struct wire_database *database,
                             bool stops_dependents)
{
    const char *id = database->pause;
    CAU_OWNED char *end = cib_format_deadline(LIFETIME_MS);
    cau_text_printf(xml, "<rsc_location id=\"%s\"><resource_set id=\"%s-set\">", id, id);
    for (uint32_t i = 0; i < (stops_dependents ? database->dependent_count : 1); i++) {
        cau_text_printf(xml, "<resource_ref id=\"%s\"/>",
                        stops_dependents ? database->dependents[i] : database->clone);
    }
    cau_text_printf(xml,
                    "</resource_set><rule id=\"%s-rule\" score=\"%s\">"
                    "<date_expression id=\"%s-until\" operation=\"lt\" end=\"%s\"/>"
                    "</rule></rsc_location>",
                    id, stops_dependents ? "-INFINITY" : "0", id, end);
}

static void append_end(struct cau_text *xml, const char *id, const char *end)
{
    cau_text_printf(xml,
                    "<rsc_location id=\"%s\"><rule id=\"%s-rule\">"
                    "<date_expression id=\"%s-until\" end=\"%s\"/></rule></rsc_location>",
                    id, id, id, end);
}

bool pause_begin(const struct wire_request *request, bool stops_dependents, char **reterr_why)
{
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    pause_delete(request); /* a job that was killed may have left one */
    cau_text_say(&xpath, "/cib[@have-quorum='1']/configuration/constraints");
    cau_text_say(&xml, "<constraints>");
    pause_append_constraint(&xml, &request->database, stops_dependents);
    cau_text_say(&xml, "</constraints>");
    CAU_OWNED char *why = NULL;
    if (cib_modify(&xpath, &xml, &why) == CIB_DONE) {
        return true;
    }
    *reterr_why = xstrdup(why != NULL ? why : "the cluster has no quorum here");
    return false;
}

static void set_end(const struct wire_request *request, const char *end)
{
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    CAU_OWNED char *why = NULL;
    cau_text_printf(&xpath, CONSTRAINTS "/" BY_ID IS_UNUSED, request->database.pause);
    append_end(&xml, request->database.pause, end);
    cib_modify(&xpath, &xml, &why);
}

void pause_renew(const struct wire_request *request)
{
    CAU_OWNED char *end = cib_format_deadline(LIFETIME_MS);
    set_end(request, end);
}

void pause_use(const struct wire_request *request)
{
    set_end(request, USED);
}

bool pause_is_used(const struct wire_request *request)
{
    CAU_OWNED char *found = NULL;
    CAU_OWNED char *xpath = xasprintf(
        CONSTRAINTS "/" BY_ID "[rule/date_expression[@end='" USED "']]", request->database.pause);
    return cib_query(xpath, &found) == CIB_DONE;
}

bool pause_withdraw(const struct wire_request *request)
{
    CAU_OWNED char *any = xasprintf(CONSTRAINTS "/" BY_ID, request->database.pause);
    CAU_OWNED char *unused = xasprintf("%s" IS_UNUSED, any), *found = NULL;
    cib_delete_all(unused);
    return cib_query(any, &found) == CIB_NO_PLACE;
}

void pause_delete(const struct wire_request *request)
{
    CAU_OWNED char *xpath = xasprintf(CONSTRAINTS "/" BY_ID, request->database.pause);
    cib_delete_all(xpath);
}

void pause_append_conditions(struct cau_text *xpath, const struct wire_request *request)
{
    for (uint32_t i = 0; i < request->pause_count; i++) {
        cau_text_printf(xpath, "[constraints/" BY_ID "]", request->pauses[i]);
    }
}

void pause_append_uses(struct cau_text *xml, const struct wire_request *request)
{
    for (uint32_t i = 0; i < request->pause_count; i++) {
        append_end(xml, request->pauses[i], USED);
    }
}
