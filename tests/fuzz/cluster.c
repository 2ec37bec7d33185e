/* corosync.conf, and the output of corosync-cmapctl, corosync-quorumtool and DRBD 8 and 9. */
#include "real-backend/coordinator/snapshot.h"
#include "real-backend/node/storage.h"
#include "real-backend/protocol/corosync_keys.h"
#include "tests/fuzz/fuzz.h"

static const struct wire_cluster two_nodes = {
    .cib = "<cib><configuration><nodes><node id='1' uname='node1'/><node id='2' uname='node2'/>"
           "</nodes></configuration></cib>",
    .mon = "<r><nodes><node id='1' name='node1' type='member' online='true'/>"
           "<node id='2' name='node2' type='member'/></nodes></r>",
    .simulate = "<r><actions/></r>",
};

static void read_configuration(const char *text)
{
    CAU_OWNED char *error = NULL;
    CAU_OWNED char *keys = corosync_keys_parse(text, &error);
    assert(keys != NULL);
    if (error == NULL && *keys != '\0') {
        struct snapshot snapshot;
        struct wire_cluster cluster = two_nodes;
        cluster.nodelist = keys;
        int rc = snapshot_read_file(&snapshot, &cluster);
        assert(rc == 0 ? snapshot.node_count == 2 : snapshot.refusal != NULL);
        snapshot_done(&snapshot);
    }
}

/* One text stands for both tools: each parser skips the lines of the other. */
static void read_tools(const char *text)
{
    struct snapshot snapshot;
    struct wire_cluster cluster = two_nodes;
    cluster.quorum = cluster.nodelist = text;
    if (snapshot_read(&snapshot, &cluster) == 0) {
        assert(snapshot.tie_breaker < snapshot.node_count || snapshot.tie_breaker == CAU_NO_NODE);
    }
    snapshot_done(&snapshot);
}

void fuzz_one(const char *text, size_t size)
{
    (void)size;
    read_configuration(text);
    read_tools(text);
    CAU_OWNED char *drbd8 = storage_drbd8(text), *drbd9 = storage_drbd9(text);
    assert(drbd8 != NULL && drbd9 != NULL);
}
