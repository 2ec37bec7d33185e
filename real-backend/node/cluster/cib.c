/* The CIB by its own tool, cibadmin: one call, one answer. See store.h.
 *
 * What comes back is XML that libxml2 printed: attributes in double quotes, entities for what is
 * special. Of it only values of nvpairs are wanted here, so a scan from tag to tag is enough; the
 * coordinator reads the rest with a real parser. */
#include "real-backend/node/base/xml.h"
#include "real-backend/node/cluster/patience.h"
#include "real-backend/node/cluster/store.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define QUERY_MS      5000  /* it answers after 10 ms, or hangs as long as a membership changes */
#define WRITE_MS      30000 /* a write waits until the membership has changed */
#define RC_NO_RIGHT   4
#define RC_INVALID    78 /* the result would not conform to the schema */
#define RC_DISCONNECT 102
#define RC_NO_OBJECT  105
#define RC_TIMEOUT    124

static enum cib_answer answer_of(int status)
{
    return status == 0 ? CIB_DONE : status == RC_NO_OBJECT ? CIB_NO_PLACE : CIB_SILENT;
}

enum cib_answer cib_modify_or_refuse(const struct cau_text *xpath, const struct cau_text *xml,
                                     char **ret_why)
{
    const char *const argv[] = {"cibadmin", "--modify", "--xpath", xpath->data, "--xml-pipe", NULL};
    NODE_TOOL tool = {.argv = argv, .input = xml->data, .limit_ms = WRITE_MS, .steady = true};
    *ret_why = NULL;
    if (node_tool_run(&tool) != 0) {
        *ret_why = xstrdup("cibadmin could not be started");
        return CIB_SILENT;
    }
    enum cib_answer answer = answer_of(tool.status);
    if (answer == CIB_SILENT) {
        tool.errors[strcspn(tool.errors, "\n")] = '\0';
        *ret_why = tool.timed_out ? xstrdup("cibadmin did not answer within 30 s")
                                  : xasprintf("cibadmin exited with status %d: %.300s", tool.status,
                                              tool.errors);
    }
    return tool.status == RC_INVALID || tool.status == RC_NO_RIGHT ? CIB_REFUSED : answer;
}

enum cib_answer cib_modify(const struct cau_text *xpath, const struct cau_text *xml, char **ret_why)
{
    enum cib_answer answer = cib_modify_or_refuse(xpath, xml, ret_why);
    return answer == CIB_REFUSED ? CIB_SILENT : answer;
}

enum cib_answer cib_upgrade(char **ret_why)
{
    static const char *const argv[] = {"cibadmin", "--upgrade", "--force", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = WRITE_MS, .steady = true};
    int rc = node_tool_run(&tool);
    *ret_why = NULL;
    if (rc == 0 && tool.status == 0) {
        return CIB_DONE;
    }
    *ret_why = xasprintf("cibadmin --upgrade: %.300s", rc != 0 ? strerror(-rc) : tool.errors);
    bool silent = tool.timed_out || tool.status == RC_TIMEOUT || tool.status == RC_DISCONNECT;
    return rc == 0 && silent ? CIB_SILENT : CIB_REFUSED;
}

/* After a timeout it asks again and waits twice as long, for `total_ms` in all. */
static enum cib_answer query(const char *xpath, cau_msec total_ms, char **ret_xml)
{
    const char *const argv[] = {"cibadmin", "--query", "--xpath", xpath, NULL};
    for (cau_msec limit = patience_ms(QUERY_MS);; limit = cau_msec_min(2 * limit, total_ms)) {
        struct node_tool tool = {.argv = argv, .limit_ms = limit};
        node_tool_run(&tool);
        total_ms -= limit;
        bool again = tool.timed_out && total_ms > 0 && !node_canceled();
        *ret_xml = node_tool_take(&tool);
        if (!again) {
            return answer_of(tool.status);
        }
    }
}

enum cib_answer cib_query(const char *xpath, char **ret_xml)
{
    return query(xpath, 0, ret_xml);
}

enum cib_answer cib_delete_all(const char *xpath)
{
    const char *const argv[] = {"cibadmin", "--delete-all", "--force", "--xpath", xpath, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = WRITE_MS, .steady = true};
    node_tool_run(&tool);
    return answer_of(tool.status);
}

bool cib_quorate(void)
{
    const char *const argv[] = {"corosync-quorumtool", "-s", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = patience_ms(QUERY_MS)};
    return node_tool_run(&tool) == 0 && corosync_is_quorate(tool.output);
}

bool corosync_is_quorate(const char *output)
{
    static const char label[] = "\nQuorate:";
    const char *value = strstr(output, label);
    value = value == NULL ? "" : value + strlen(label);
    return starts_with(value + strspn(value, " "), "Yes");
}

enum cib_answer cib_store_await(struct cib_store *ret, cau_msec total_ms)
{
    CAU_OWNED char *xml = NULL;
    *ret = (struct cib_store){0};
    enum cib_answer answer =
        query("/cib[@have-quorum='1']/configuration/crm_config", total_ms, &xml);
    if (answer == CIB_DONE) {
        CAU_OWNED char *ack = cib_value(xml, STORE_ACK_ID);
        ret->lock = cib_value(xml, STORE_LOCK_ID);
        ret->progress = cib_value(xml, STORE_PROGRESS_ID);
        ret->request = cib_value(xml, STORE_REQUEST_ID);
        ret->ack = ack == NULL ? 0 : strtoull(ack, NULL, 10);
    }
    return answer;
}

enum cib_answer cib_store_read(struct cib_store *ret)
{
    return cib_store_await(ret, 0);
}

void cib_store_done(struct cib_store *store)
{
    free(store->lock);
    free(store->progress);
    free(store->request);
    *store = (struct cib_store){0};
}

/* ---- XML ---- */

/* The value of an attribute within one tag; NULL: it has none. */
static const char *attribute(const char *tag, const char *end, const char *name, size_t *ret_size)
{
    size_t size = strlen(name);
    for (const char *at = tag; at < end;) {
        at += strcspn(at, " \t\n>");
        at += strspn(at, " \t\n");
        const char *value = at + strcspn(at, "=>") + 1; /* at the quote */
        if (value >= end || (*value != '"' && *value != '\'')) {
            return NULL;
        }
        const char *close = strchr(value + 1, *value);
        if (close == NULL) {
            return NULL;
        }
        if ((size_t)(value - 1 - at) == size && strncmp(at, name, size) == 0) {
            *ret_size = (size_t)(close - value) - 1;
            return value + 1;
        }
        at = close + 1;
    }
    return NULL;
}

const char *cib_tag_end(const char *tag)
{
    char quote = '\0';
    for (; *tag != '\0' && (quote != '\0' || *tag != '>'); tag++) {
        if (quote == '\0' && (*tag == '"' || *tag == '\'')) {
            quote = *tag;
        } else if (*tag == quote) {
            quote = '\0';
        }
    }
    return tag;
}

char *cib_attribute(const char *tag, const char *name)
{
    size_t size;
    const char *value = attribute(tag, cib_tag_end(tag), name, &size);
    return value == NULL ? NULL : node_xml_unescape(value, size);
}

bool cib_attribute_is(const char *tag, const char *name, const char *value)
{
    CAU_OWNED char *own = cib_attribute(tag, name);
    return streq(own, value);
}

char *cib_value(const char *xml, const char *id)
{
    for (const char *tag = xml; (tag = strstr(tag, "<nvpair ")) != NULL;) {
        const char *end = cib_tag_end(tag);
        size_t id_size, size;
        if (*end == '\0') {
            return NULL; /* torn */
        }
        const char *own = attribute(tag, end, "id", &id_size);
        const char *value = attribute(tag, end, "value", &size);
        if (own != NULL && id_size == strlen(id) && strncmp(own, id, id_size) == 0) {
            return value == NULL ? xstrdup("") : node_xml_unescape(value, size);
        }
        tag = end;
    }
    return NULL;
}

void cib_escape(struct cau_text *text, const char *value)
{
    for (; *value != '\0'; value++) {
        static const char special[] = "<>&\"'";
        static const char *const entities[] = {"&lt;", "&gt;", "&amp;", "&quot;", "&apos;"};
        const char *at = strchr(special, *value);
        if (at != NULL) {
            cau_text_say(text, entities[at - special]);
        } else {
            cau_text_add(text, value, 1);
        }
    }
}

void cib_append_nvpair(struct cau_text *xml, const char *id, const char *name, const char *value)
{
    cau_text_say(xml, "<nvpair id=\"");
    cib_escape(xml, id);
    cau_text_say(xml, "\" name=\"");
    cib_escape(xml, name);
    cau_text_say(xml, "\" value=\"");
    cib_escape(xml, value);
    cau_text_say(xml, "\"/>");
}

char *cib_format_deadline(cau_msec lifetime_ms)
{
    char text[32];
    time_t end = time(NULL) + lifetime_ms / 1000;
    strftime(text, sizeof text, "%Y-%m-%d %H:%M:%SZ", gmtime_r(&end, &(struct tm){0}));
    return xstrdup(text);
}

char *cib_insert_constraint(const char *cib, const char *constraint)
{
    const char *tag = strstr(cib, "<constraints");
    const char *end = tag != NULL ? strchr(tag, '>') : NULL;
    if (*constraint == '\0' || end == NULL) {
        return xstrdup(cib);
    }
    return xasprintf("%.*s<constraints>%s%s%s", (int)(tag - cib), cib, constraint,
                     end[-1] == '/' ? "</constraints>" : "", end + 1);
}

bool cib_name_fits(const char *name)
{
    for (const char *at = name; *at != '\0'; at++) {
        if ((unsigned char)*at <= ' ' || strchr("\"'<>&/\x7f", *at) != NULL) {
            return false;
        }
    }
    return *name != '\0' && *name != '-';
}
