/* A fake cluster whose nodes tell, when the test says so, what the views are joined of. */
#ifndef VIEW_RIG_H
#define VIEW_RIG_H

#include "real-backend/coordinator/view.h"
#include "tests/lib/unit.h"
#include "tests/unit/real-backend/coordinator/fake_cluster.h"

#include <stdio.h>
#include <string.h>

static struct {
    struct fake_cluster cluster;
    const char *name_list[FAKE_NODES];
    const char *const *sites;
    struct cau_names names;
    struct real_view *view;
    cau_msec now;
} rig;

static inline void begin(uint32_t count)
{
    memset(&rig, 0, sizeof rig);
    rig.cluster.node_count = rig.cluster.role_count = count;
    rig.cluster.ring = 9;
    rig.now = 1000000;
    for (uint32_t i = 0; i < count; i++) {
        struct fake_node *node = &rig.cluster.nodes[i];
        snprintf(node->name, sizeof node->name, "n%u", i + 1);
        snprintf(node->startup, sizeof node->startup, "running");
        snprintf(node->boot, sizeof node->boot, "0000000%u-0000-0001-8000-000000000000", i + 1);
        snprintf(rig.cluster.roles[i].id, sizeof rig.cluster.roles[i].id, "r%u", i + 1);
        rig.cluster.roles[i].node = i;
        rig.name_list[i] = node->name;
    }
    rig.names = (struct cau_names){.cluster = "fake", .nodes = rig.name_list, .node_count = count};
    rig.view = real_view_new(&rig.names, rig.sites, KIND_PACEMAKER);
    CU_ASSERT_PTR_NOT_NULL_FATAL(rig.view);
}

static inline void end(void)
{
    real_view_free(rig.view);
}

/* A node tells what it has been asked to tell, now. */
static inline void look(uint32_t node)
{
    struct wire_look told;
    fake_look(&rig.cluster, node, real_view_watches(rig.view, node), &told);
    real_view_look(rig.view, node, &told, rig.now, rig.now);
}

static inline void all_look(void)
{
    rig.now += 100;
    for (uint32_t i = 0; i < rig.cluster.node_count; i++) {
        look(i);
    }
}

/* Everybody is there, observers are chosen and have told. */
static inline void begin_whole(uint32_t count, struct cau_view *ret)
{
    begin(count);
    for (uint32_t i = 0; i < count; i++) {
        real_view_up(rig.view, i);
    }
    real_view_choose(rig.view, rig.now);
    all_look();
    CU_ASSERT(real_view_complete(rig.view));
    CU_ASSERT_FATAL(real_view_take(rig.view, false, rig.now, ret));
}

static inline bool take(struct cau_view *ret)
{
    return real_view_take(rig.view, false, rig.now, ret);
}

#endif
