/* See bans.h. */
#include "real-backend/coordinator/bans.h"

#include "core/driver/words.h"
#include "real-backend/node/cluster/ban.h"

#include <stdio.h>

#define LEGACY_BAN_PREFIX BAN_LEGACY_PREFIX "ban."

const char *ban_find_promotion(const struct cib *cib, const struct service *service)
{
    CAU_OWNED char *name =
        xasprintf("%s" BAN_PROMOTION_SUFFIX, service != NULL ? service->primitive : "");
    const char *value = cib_get(cib->options, name);
    return value != NULL ? value : "";
}

static uint32_t digest_promotion(const struct cib *cib, const struct service *service)
{
    return cau_service_id(ban_find_promotion(cib, service));
}

char *ban_format_id(const struct ban *ban, const struct cib *cib, const struct service *service,
                    const char *node_id)
{
    CAU_OWNED char *node = xstrdup(node_id); /* of a remote node, its name */
    for (char *dot = node; (dot = strchr(dot, '.')) != NULL;) {
        *dot = '_';
    }
    return xasprintf(BAN_PREFIX "%lld.%c%x.%s.%s", (long long)(ban->outdated_at / 1000),
                     ban->was_measured ? 'm' : 's',
                     ban->primary_changed ? 0 : digest_promotion(cib, service), node,
                     service->name);
}

const char *ban_promoted_role(const struct cib *cib)
{
    const char *version = cib->schema != NULL ? skip_prefix(cib->schema, "pacemaker-") : NULL;
    char *rest = NULL;
    unsigned long major = version != NULL ? strtoul(version, &rest, 10) : 0;
    bool is_recent = major > 3 || (major == 3 && *rest == '.' && strtoul(rest + 1, NULL, 10) >= 7);
    return is_recent ? "Promoted" : "Master";
}

/* Returns what follows the next dot, or NULL. */
static const char *skip_field(const char *text)
{
    const char *dot = text != NULL ? strchr(text, '.') : NULL;
    return dot != NULL ? dot + 1 : NULL;
}

static cau_msec parse_time(const char *fields)
{
    return (cau_msec)(uint32_t)strtoul(fields, NULL, 10) * 1000;
}

static enum cau_ban kind_of(const struct cib_constraint *location)
{
    return !cib_is_ban(location)    ? CAU_BAN_WAIVED
           : location->role != NULL ? CAU_BAN_PROMOTION
                                    : CAU_BAN_INSTANCE;
}

struct ban ban_parse(const struct cib *cib, const struct services *services, const char *id,
                     const char *node, enum cau_ban kind)
{
    const char *fields = wire_text(skip_prefix(id, BAN_PREFIX));
    struct ban ban = {.id = id, .node = node, .outdated_at = parse_time(fields), .kind = kind};
    const char *evidence = skip_field(fields);
    ban.service = skip_field(skip_field(evidence));
    if (ban.service != NULL) {
        ban.was_measured = *evidence == 'm';
        ban.primary_changed = strtoul(evidence + 1, NULL, 16) !=
                              digest_promotion(cib, services_find(services, ban.service));
    }
    return ban;
}

/* ---- what 0.7.0 and earlier have left ---- */

/* Its id ends in "SECONDS.NODE.SERVICE". It was written because the primary was lost. */
static struct ban parse_legacy_ban(const struct cib_constraint *location, const char *fields)
{
    struct ban ban = {.id = location->id,
                      .node = location->node,
                      .outdated_at = parse_time(fields),
                      .kind = kind_of(location)};
    ban.service = skip_field(skip_field(fields));
    ban.primary_changed = true;
    ban.is_legacy = ban.kind != CAU_BAN_WAIVED; /* a waiver only has to be deleted some day */
    return ban;
}

/* A hold was a rule that preferred the primary's node for a replica that had to catch up. It named
 * that replica in a transient attribute there, which is lost when the node leaves the cluster. */
static struct ban parse_hold(const struct cib *cib, const struct services *services,
                             const struct cib_constraint *location)
{
    struct ban ban = {.id = location->id, .kind = CAU_BAN_PROMOTION, .is_legacy = true};
    const struct cib_node *held = NULL;
    CIB_EACH(term, location->terms)
    {
        if (streq(term->attribute, "#uname") && term->value != NULL) {
            held = cib_find_node(cib, term->value);
        } else if (streq(term->attribute, ban.id)) {
            ban.node = term->value;
        } else if (streq(term->operation, "gte")) {
            ban.service = skip_prefix(term->attribute, CIB_SCORE_PREFIX);
        }
    }
    const struct service *service = services_find(services, ban.service);
    const struct service_instance *primary = service != NULL ? service_primary(service) : NULL;
    ban.primary_changed = held == NULL || cib_get(held->transient, ban.id) == NULL ||
                          primary == NULL || !streq(primary->node, held->name);
    return ban;
}

void bans_parse(struct bans *bans, const struct cib *cib, const struct services *services)
{
    CIB_EACH(location, cib->constraints)
    {
        bool is_further_set =
            bans->count > 0 && streq(bans->list[bans->count - 1].id, location->id);
        if (location->relation != CIB_LOCATION || !ban_is_ours(location->id) || is_further_set) {
            continue;
        }
        const char *legacy_fields = skip_prefix(location->id, LEGACY_BAN_PREFIX);
        struct ban ban =
            starts_with(location->id, BAN_PREFIX)
                ? ban_parse(cib, services, location->id, location->node, kind_of(location))
            : legacy_fields != NULL ? parse_legacy_ban(location, legacy_fields)
                                    : parse_hold(cib, services, location);
        if (ban.service != NULL && ban.node != NULL) {
            *ARRAY_APPEND(bans->list, bans->count) = ban;
        }
    }
}

const struct ban *bans_find(const struct bans *bans, const char *service, const char *node)
{
    const struct ban *found = NULL;
    for (uint32_t i = 0; i < bans->count; i++) {
        const struct ban *ban = &bans->list[i];
        if (streq(ban->service, service) && streq(ban->node, node) &&
            (found == NULL || starts_with(ban->id, BAN_PREFIX))) {
            found = ban;
        }
    }
    return found;
}
