/* See standing.h. */
#include "core/driver/report/standing.h"

#include "core/driver/report/downtime.h"
#include "core/record.h"

void cau_standing_add_node(struct cau_standing *standing, const char *name, uint32_t conditions)
{
    if ((conditions & CAU_CONDITIONS_ABSENT) != 0) { /* that says it all */
        conditions &= ~(uint32_t)(CAU_CONDITION_UNREACHABLE | CAU_CONDITION_RESTART_NEEDED);
    } else { /* it has rejoined since */
        conditions &= ~(uint32_t)CAU_CONDITION_LOCKED_OUT;
    }
    if (conditions != 0) {
        *ARRAY_APPEND(standing->nodes, standing->node_count) =
            (struct cau_node_standing){name, conditions};
    }
}

struct strv cau_standing_nodes_with(const struct cau_standing *standing, uint32_t conditions)
{
    struct strv names = {0};
    for (size_t i = 0; i < standing->node_count; i++) {
        if (standing->nodes[i].conditions & conditions) {
            strv_add(&names, standing->nodes[i].name);
        }
    }
    return names;
}

void cau_standing_add_fail_count(struct cau_standing *standing, const char *service,
                                 const char *node)
{
    *ARRAY_APPEND(standing->fail_counts, standing->fail_count_count) =
        (struct cau_fail_count){xstrdup(service), xstrdup(node)};
}

struct cau_banned_copy *cau_standing_add_ban(struct cau_standing *standing, const char *service,
                                             const char *node, const char *constraint,
                                             const char *start_role)
{
    struct cau_banned_copy *ban = ARRAY_APPEND(standing->bans, standing->ban_count);
    *ban = (struct cau_banned_copy){.service = xstrdup(service),
                                    .node = xstrdup(node),
                                    .constraint = xstrdup(constraint),
                                    .start_role = xstrdup(start_role)};
    return ban;
}

void cau_standing_read_services(struct cau_standing *standing, const char *log, cau_msec until,
                                const struct strv *replicated)
{
    CAU_AT_END(cau_service_log_clear) struct cau_service_log parsed;
    cau_service_log_parse(&parsed, log);
    for (size_t i = 0; i < parsed.count;) {
        const char *name = parsed.changes[i].service;
        bool needs_spare = replicated != NULL && strv_contains(replicated, name);
        uint8_t state = CAU_SERVICE_IGNORED;
        bool no_successor = false;
        for (; i < parsed.count && streq(parsed.changes[i].service, name); i++) {
            const struct cau_service_change *change = &parsed.changes[i];
            if (change->operation == NULL && change->via == NULL && change->at <= until) {
                state = change->state;
                /* A replica that stops meanwhile is still behind. */
                no_successor = state == CAU_SERVICE_DOWN && (no_successor || change->no_successor);
                needs_spare |= state == CAU_SERVICE_REDUNDANT;
            }
        }
        if (no_successor) {
            strv_add(&standing->services_without_successor, name);
        }
        if (state == CAU_SERVICE_DOWN) {
            strv_add(&standing->services_down, name);
        } else if (state == CAU_SERVICE_UP && needs_spare) {
            strv_add(&standing->services_without_spare, name);
        }
    }
}

void cau_standing_clear(struct cau_standing *standing)
{
    for (size_t i = 0; i < standing->fail_count_count; i++) {
        free(standing->fail_counts[i].service);
        free(standing->fail_counts[i].node);
    }
    for (size_t i = 0; i < standing->ban_count; i++) {
        free(standing->bans[i].service);
        free(standing->bans[i].node);
        free(standing->bans[i].constraint);
        free(standing->bans[i].start_role);
    }
    free(standing->bans);
    free(standing->fail_counts);
    free(standing->nodes);
    strv_clear(&standing->services_down);
    strv_clear(&standing->services_without_spare);
    strv_clear(&standing->services_without_successor);
    *standing = (struct cau_standing){0};
}
