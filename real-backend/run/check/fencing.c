/* The rules about fencing and SBD. */
#include "real-backend/capture/config/fencing.h"
#include "real-backend/run/check/check.h"

/* SBD without a disk needs no device. */
static bool has_watchdog(const struct check *check)
{
    return cib_is_true(cib_option(check->cib, "have-watchdog")) &&
           strtol(cib_option(check->cib, "stonith-watchdog-timeout"), NULL, 10) != 0;
}

void check_ask_devices(struct check *check)
{
    if (check->quick || has_watchdog(check)) {
        return;
    }
    check_ask(check, "devices-up", "");
    EACH_NODE(i)
    {
        if (check_covers(check, i)) {
            check_ask(check, "fences", check->snapshot->nodes[i].name);
        }
    }
}

static bool can_fence(const struct check *check, const char *device, const char *node)
{
    CAU_OWNED char *note = xasprintf("%s\n%s", node, device);
    bool listed = false;
    EACH_NODE(i)
    {
        listed |= run_pairs_have(&check->told[i].notes, "fences", note);
    }
    return listed;
}

/* False too where it is not known: a member has not answered, or there is no other. */
static bool lacks_device(const struct check *check, uint32_t node)
{
    bool tried = false;
    EACH_NODE(i)
    {
        const struct run_pairs *notes = &check->told[i].notes;
        for (uint32_t k = 0; k < notes->count; k++) {
            if (strcmp(notes->list[k].name, "devices-up") == 0 &&
                can_fence(check, notes->list[k].value, check->snapshot->nodes[node].name)) {
                return false;
            }
        }
        if (check->told[i].failure != NULL) {
            return false;
        }
        tried |= i != node && check->told[i].answered;
    }
    return tried;
}

static bool is_device(const struct service *service)
{
    return starts_with(service->agent, "stonith:") && !service->orphan && !service->disabled;
}

/* Returns the name of the property that turns fencing off, or NULL. */
static const char *disabled_by(const struct check *check)
{
    const struct cib_pair *option = cib_find_pair(check->cib->options, "stonith-enabled");
    return option != NULL && !cib_is_true(option->value) ? option->written_name : NULL;
}

static bool is_unfenceable(const struct check *check, uint32_t node)
{
    return run_pairs_have(&check->probes, "fences", check->snapshot->nodes[node].name) &&
           lacks_device(check, node);
}

/* With fencing on and no device, Pacemaker starts nothing, and so moves nothing. */
static bool can_enable_fencing(const struct check *check)
{
    bool ready = has_watchdog(check);
    EACH_SERVICE(service)
    {
        ready |= is_device(service) && service_count(service).running > 0;
    }
    EACH_NODE(i)
    {
        ready &= !is_unfenceable(check, i);
    }
    return ready;
}

/* A configuration shows for which nodes there is a device, but not whether it responds. */
static void find_unconfigured(struct check *check)
{
    CAU_AT_END(capture_fencing_clear) struct capture_fencing fencing;
    CAU_TEXT(assumptions);
    capture_fencing_read(&fencing, check->cib, 0, &assumptions);
    EACH_NODE(i)
    {
        const char *node = check->snapshot->nodes[i].name;
        if (check_covers(check, i) && !capture_fencing_covers(&fencing, node)) {
            check_find(check, node, "", "has no working fencing device: %s",
                       fencing.device_count == 0 ? "none is configured and enabled"
                                                 : "no pcmk_host_list or pcmk_host_map names it");
        }
    }
}

void check_fencing(struct check *check)
{
    const char *name = disabled_by(check);
    if (name != NULL) {
        bool ready = can_enable_fencing(check);
        CAU_OWNED char *enable = xasprintf("crm_attribute --name %s --update true", name);
        check_find(
            check, NULL, ready ? enable : "stonith_admin --list-installed",
            "fencing is off (%s=false): if a node hangs, its resources may run on two nodes at the "
            "same time%s",
            name,
            ready ? ""
                  : "; set up a working device for each node before you turn it on, or "
                    "nothing will fail over");
        return;
    }
    if (check->cluster == NULL && !has_watchdog(check)) {
        find_unconfigured(check);
    }
    EACH_NODE(i)
    {
        if (is_unfenceable(check, i)) {
            check_find(check, check->snapshot->nodes[i].name, "", "has no working fencing device");
        }
    }
}

void check_fence_devices(struct check *check)
{
    CAU_TEXT(failed);
    if (disabled_by(check) != NULL || has_watchdog(check)) {
        return;
    }
    EACH_SERVICE(service)
    {
        if (!is_device(service)) {
            continue;
        }
        const char *hosts = *service->failed_on != '\0' ? service->failed_on : service->crashed_on;
        if (*hosts == '\0' || service_count(service).running > 0 ||
            guard_count_in(&check->snapshot->planned, service).running > 0) {
            return;
        }
        cau_text_item(&failed, ", ", "%s on %s", service->name, hosts);
    }
    if (failed.size > 0) {
        check_find(check, NULL, "",
                   "every fencing device has failed (%s), so the cluster could not recover from a "
                   "node that hangs; repair a device, then clean up its failure",
                   failed.data);
    }
}

void check_find_unfenced(struct check *check, uint32_t node)
{
    const char *name = check->snapshot->nodes[node].name;
    CAU_OWNED char *remedy = check_command("stonith_admin --confirm", name);
    CAU_TEXT(services);
    EACH_SERVICE(service)
    {
        if (service->guarded && service_instance_on(service, name) != NULL) {
            cau_text_item(&services, ", ", "%s", service->name);
        }
    }
    check_find(check, name, remedy,
               "could not be fenced, so the cluster starts nothing%s%s; make sure that the node is "
               "switched off, and only then confirm that on another node",
               services.size > 0 ? " and does not recover " : "", wire_text(services.data));
}

void check_fence_power(struct check *check)
{
    CAU_AT_END(capture_fencing_clear) struct capture_fencing fencing;
    CAU_TEXT(assumptions);
    STRV names = {0};
    capture_fencing_read(&fencing, check->cib, 0, &assumptions);
    EACH_NODE(i)
    {
        const char *node = check->snapshot->nodes[i].name;
        if (fencing.enabled && capture_fencing_needs(&fencing, node) == FENCE_NEEDS_NODE_POWER) {
            strv_add(&names, node);
        }
    }
    if (names.count > 0) {
        CAU_OWNED char *list = strv_join(&names, ", ");
        check_find(
            check, NULL, "",
            "only a management board can fence %s, and it loses power with its node. With or "
            "without a run, services then stay down until a person confirms the fencing. With "
            "a second fence level, such as a power strip or SBD, the cluster would recover by "
            "itself",
            list);
    }
}

void check_fence_race(struct check *check)
{
    CAU_AT_END(capture_fencing_clear) struct capture_fencing fencing;
    CAU_TEXT(assumptions);
    const struct snapshot *snapshot = check->snapshot;
    STRV members = {0};
    capture_fencing_read(&fencing, check->cib, 0, &assumptions);
    EACH_NODE(i)
    {
        if (snapshot->nodes[i].facts.kind == CAU_KIND_MEMBER) {
            strv_add(&members, snapshot->nodes[i].name);
        }
    }
    if (snapshot->votes.two_node && members.count == 2 &&
        capture_fencing_is_even_race(&fencing, members.list[0], members.list[1])) {
        check_find(
            check, NULL, "",
            "if the link between the two nodes fails, they fence each other at the same moment, "
            "and both can go down; set pcmk_delay_base for one node, or pcmk_delay_max");
    }
}

void check_sbd_disks(struct check *check)
{
    EACH_NODE(i)
    {
        if (*wire_text(check->told[i].sbd) != '\0') {
            check_find(check, check->snapshot->nodes[i].name, "",
                       "%s; sbd may reset it when another node leaves, so restore the disks before "
                       "you stop any node",
                       check->told[i].sbd);
        }
    }
}
