/* What both kinds of store share: keys, requests, the newest epoch. See store.h. */
#include "real-backend/node/cluster/store.h"

#include "core/driver/rows.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

static const struct cau_field store_rows[] = {
    PLAIN(struct node_store, lock, TEXT),        PLAIN(struct node_store, progress, TEXT),
    PLAIN(struct node_store, request, TEXT),     PLAIN(struct node_store, ack, UINT),
    PLAIN(struct node_store, by, TEXT),          PLAIN(struct node_store, standby, BOOL),
    PLAIN(struct node_store, maintenance, BOOL),
};
const struct cau_fields node_store_fields = WIRE_FIELDS(struct node_store, "store", store_rows);

bool node_store_scan(const char *text, struct node_store *ret, struct cau_pool *pool,
                     char **reterr_why)
{
    *ret = (struct node_store){0};
    *reterr_why =
        *text == '\0' ? NULL : wire_read_object(text, strlen(text), &node_store_fields, ret, pool);
    ret->lock = wire_text(ret->lock);
    ret->progress = wire_text(ret->progress);
    ret->request = wire_text(ret->request);
    ret->by = wire_text(ret->by);
    return *reterr_why == NULL;
}

/* ---- requests ---- */

char *node_request_print(uint64_t id, const char *who, const char *what)
{
    char *text = xasprintf("%" PRIu64 ":%.100s:%s", id, who, what);
    for (char *at = text; *at != '\0'; at++) {
        if ((unsigned char)*at < ' ' || strchr("\"'<>&\x7f", *at) != NULL) {
            *at = '_';
        }
    }
    return text;
}

bool node_request_check(struct node_job *job)
{
    const char *name = wire_text(job->request->name);
    bool known = cau_word_value(&cau_words_request, name) > CAU_REQUEST_NONE;
    if (!known) {
        node_say_end(job, CAU_RC_FAILED, 0, "Ask: name must be Stop, Pause or Resume, is \"%s\"",
                     name);
    }
    return known;
}

bool node_request_scan(const char *text, uint64_t *ret_id, const char **ret_what)
{
    char *end;
    const char *last = strrchr(text, ':');
    if (*text < '1' || *text > '9') {
        return false;
    }
    errno = 0;
    *ret_id = strtoull(text, &end, 10);
    *ret_what = last == NULL ? "" : last + 1;
    return errno == 0 && *end == ':' && last > end && **ret_what != '\0';
}

/* ---- keys ---- */

bool node_key_fits(const char *key, uint64_t *ret_epoch)
{
    bool fits = strlen(key) == 49 && strspn(key, "0123456789abcdef") == 32 && key[32] == ':' &&
                strspn(key + 33, "0123456789abcdef") == 16;
    *ret_epoch = fits ? strtoull(key + 33, NULL, 16) : 0;
    return fits;
}

bool node_key_holds(const char *key, const char *lock)
{
    size_t size = strlen(key);
    return size > 0 && strncmp(lock, key, size) == 0 && lock[size] == ':';
}

uint64_t node_epoch_highest(void)
{
    CAU_OWNED char *key = node_read(NODE_RUN "/epoch");
    uint64_t epoch;
    node_key_fits(wire_text(key), &epoch);
    return epoch;
}

/* The file holds the key; two jobs at once take turns. A node whose disk or memory is full still
 * asks the store, so a failure to remember is no failure. */
bool node_epoch_see(const char *key, uint64_t epoch, bool good)
{
    int fd = node_create(NODE_RUN "/epoch.lock", O_RDWR);
    uint64_t seen = 0;
    if (fd >= 0) {
        flock(fd, LOCK_EX);
        seen = node_epoch_highest();
        if (good && epoch > seen) {
            node_write(NODE_RUN "/epoch", key);
        }
        close(fd);
    }
    return epoch >= seen;
}
