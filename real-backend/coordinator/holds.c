/* See holds.h. */
#include "real-backend/coordinator/holds.h"

#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/strv.h"
#include "real-backend/node/cluster/hold.h"

static void parse_hold(struct holds *holds, const struct cib *cib,
                       const struct cib_constraint *location)
{
    struct hold hold = {.id = location->id, .expires = CAU_NEVER};
    CIB_EACH(term, location->terms)
    {
        if (term->nested) {
            continue;
        }
        if (streq(term->attribute, "#uname")) {
            hold.primary = term->value;
        } else if (streq(term->attribute, hold.id)) {
            hold.replica = term->value;
        } else if (streq(term->attribute, HOLD_UNCONFIRMED)) {
            hold.unconfirmed = true;
        } else if (streq(term->operation, "gte")) {
            hold.service = skip_prefix(term->attribute, HOLD_SCORE_PREFIX);
        }
    }
    CIB_EACH(node, cib->nodes)
    {
        hold.has_marker |= cib_get(node->transient, hold.id) != NULL;
    }
    if (hold.service != NULL && hold.primary != NULL && hold.replica != NULL &&
        (location->until == NULL || cau_parse_time(location->until, &hold.expires))) {
        *ARRAY_APPEND(holds->list, holds->count) = hold;
    }
}

char *ban_format_id(const char *service, const char *node_id, cau_msec outdated_at)
{
    CAU_OWNED char *node = xstrdup(node_id); /* of a remote node, its name */
    for (char *dot = node; (dot = strchr(dot, '.')) != NULL;) {
        *dot = '_';
    }
    return xasprintf(BAN_PREFIX "%lld.%s.%s", (long long)(outdated_at / 1000), node, service);
}

static void parse_ban(struct holds *holds, const struct cib_constraint *location)
{
    char *rest;
    uint32_t seconds = (uint32_t)strtoul(location->id + strlen(BAN_PREFIX), &rest, 10);
    const char *dot = *rest == '.' ? strchr(rest + 1, '.') : NULL;
    if (dot != NULL) {
        *ARRAY_APPEND(holds->bans, holds->ban_count) =
            (struct ban){.id = location->id,
                         .service = dot + 1,
                         .node = location->node,
                         .outdated_at = (cau_msec)seconds * 1000,
                         .kind = !cib_is_ban(location)    ? CAU_BAN_WAIVED
                                 : location->role != NULL ? CAU_BAN_PROMOTION
                                                          : CAU_BAN_INSTANCE};
    }
}

const struct ban *holds_find_ban(const struct holds *holds, const char *service, const char *node)
{
    for (uint32_t i = 0; i < holds->ban_count; i++) {
        if (streq(holds->bans[i].service, service) && streq(holds->bans[i].node, node)) {
            return &holds->bans[i];
        }
    }
    return NULL;
}

void holds_parse(struct holds *holds, const struct cib *cib)
{
    CIB_EACH(constraint, cib->constraints)
    {
        if (starts_with(constraint->id, BAN_PREFIX) && constraint->node != NULL) {
            parse_ban(holds, constraint);
        } else if (starts_with(constraint->id, HOLD_PREFIX)) {
            parse_hold(holds, cib, constraint);
        }
    }
}

bool hold_can_keep(const struct service *service, const struct service_instance *instance)
{
    return service->kind == SERVICE_CLONE && strchr(instance->id, ':') == NULL;
}

char *hold_removal(const struct hold *hold)
{
    return xasprintf("cibadmin --delete --xml-text '<rsc_location id=\"%s\"/>'", hold->id);
}

bool hold_replica_is_primary(const struct hold *hold, const struct services *services)
{
    const struct service *service = services_find(services, hold->service);
    const struct service_instance *primary = service != NULL ? service_primary(service) : NULL;
    return primary != NULL && streq(primary->node, hold->replica);
}

char *hold_describe(const struct hold *hold, const struct services *services, cau_msec now)
{
    if (hold_replica_is_primary(hold, services)) {
        return xasprintf(
            "the replica of %s on %s has become the primary, and was not seen to catch "
            "up before that. Compare it with the copy on %s, which may have the only "
            "record of some writes; then delete the constraint %s",
            hold->service, hold->replica, hold->primary, hold->id);
    }
    char time[32];
    cau_word_time(hold->expires, time);
    if (now >= hold->expires) {
        return xasprintf("the hold on the primary of %s expired at %.19sZ and has no effect; the "
                         "next run removes the constraint %s",
                         hold->service, time, hold->id);
    }
    if (!hold->has_marker) {
        return xasprintf("the hold on the primary of %s has lapsed, probably because %s left the "
                         "cluster. Check the replica on %s, which may be promoted with writes "
                         "missing; the constraint %s has no effect and can be deleted",
                         hold->service, hold->primary, hold->replica, hold->id);
    }
    CAU_OWNED char *removal = hold_removal(hold);
    CAU_OWNED char *until = hold->expires != CAU_NEVER ? xasprintf(" until %.19sZ", time) : NULL;
    return xasprintf(
        "the primary of %s is held on %s%s, because the replica on %s was not seen to catch up. A "
        "failover can still promote that replica and lose the writes that it lacks, so repair it "
        "or put %s into standby. A later run removes the hold once the replica is in sync or the "
        "primary has moved; to remove it yourself, use `%s`",
        hold->service, hold->primary, wire_text(until), hold->replica, hold->replica, removal);
}
