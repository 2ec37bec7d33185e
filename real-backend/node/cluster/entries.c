/* See entries.h. */
#include "real-backend/node/cluster/entries.h"

#include "real-backend/node/cluster/attributes.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/node/cluster/waiting.h"

#define NAME_IN(list)    "contains(' " list " ',concat(' ',@name,' '))"
#define ID_ENDS_IN(text) "contains(concat(@id,' '),'" text " ')"

/* Conditions on an nvpair. */
#define IS_PROPERTY                                                                                \
    NAME_IN(STORE_LOCK " " STORE_PROGRESS " " STORE_HOLDER " " STORE_MARKS " " STORE_PRIMARIES     \
                       " " STORE_REQUEST " " STORE_ACK)
#define HAS_OUR_NAME                                                                               \
    NAME_IN(STORE_BY " " STORE_UNDRAINED " " STORE_AWAY " " STORE_SERVICES " " STORE_UPDATING)
#define IS_MODE       NAME_IN("standby maintenance")
#define CAME_WITH_SET ID_ENDS_IN(ATTRIBUTE_ADDED_WITH_SET)
#define WAS_ADDED     "(" ID_ENDS_IN(ATTRIBUTE_ADDED) " or " CAME_WITH_SET ")"
#define IS_ATTRIBUTE                                                                               \
    HAS_OUR_NAME " or (" IS_MODE " and " WAS_ADDED " and (@value='off' or @value='false'))"

/* Conditions on a set: Caucus has created it and everything in it. */
#define IS_PROPERTY_SET                                                                            \
    "(@id='" STORE_SET_LOCK "' or @id='" STORE_SET_REQUEST "') and not(*[not(" IS_PROPERTY ")])"
#define IS_ATTRIBUTE_SET "nvpair[" CAME_WITH_SET "] and not(*[not(" IS_ATTRIBUTE ")])"

char *entries_xpath(const char *config)
{
    /* No match lies within another. */
    static const char *const paths[] = {
        "/crm_config/cluster_property_set[" IS_PROPERTY_SET "]",
        "/crm_config/cluster_property_set[not(" IS_PROPERTY_SET ")]/nvpair[" IS_PROPERTY "]",
        "/nodes/node/instance_attributes[" IS_ATTRIBUTE_SET "]",
        "/nodes/node/instance_attributes[not(" IS_ATTRIBUTE_SET ")]/nvpair[" IS_ATTRIBUTE "]",
        "/" ENTRIES_ROLE,
        "[" ENTRIES_ROLE "]/constraints/rsc_location[@rsc='" ROLE_ID "']",
        "/constraints/rsc_location[starts-with(@id,'" STORE_BACK "')]",
    };
    CAU_TEXT(xpath);
    for (size_t i = 0; i < ARRAY_SIZE(paths); i++) {
        cau_text_item(&xpath, " | ", "%s%s", config, paths[i]);
    }
    return cau_text_take(&xpath);
}

void entries_delete(struct node_job *job)
{
    /* A lock that was edited by hand may contain a quote, which an XPath cannot escape. */
    CAU_OWNED char *lock = xstrdup(wire_text(job->request->expect));
    for (char *quote; (quote = strchr(lock, '\'')) != NULL;) {
        *quote = ' ';
    }
    CAU_OWNED char *config =
        xasprintf("/cib[@have-quorum='1']/configuration"
                  "[translate(crm_config/*/nvpair[@id='" STORE_LOCK_ID "']/@value,\"'\",' ')='%s']"
                  "[not(crm_config/*/nvpair[starts-with(@name,'" WAITING_PREFIX "')])]",
                  lock);
    CAU_OWNED char *guarded = entries_xpath(config), *all = entries_xpath("/cib/configuration");
    CAU_OWNED char *left = NULL;
    enum cib_answer deleted = cib_delete_all(guarded); /* it succeeds without a match too */
    enum cib_answer found = cib_query(all, &left);
    if (found == CIB_NO_PLACE && cib_quorate()) {
        node_say_ok(job);
    } else if (found == CIB_DONE) {
        node_say_end(job, CAU_RC_REFUSED, 0, "%s",
                     deleted == CIB_SILENT
                         ? "Pacemaker has not accepted the change; its log has the reason"
                         : "a run has started meanwhile, or the cluster has lost quorum");
    } else {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "%s",
                     found == CIB_NO_PLACE ? CIB_UNSURE_SAID : CIB_SILENT_SAID);
    }
}
