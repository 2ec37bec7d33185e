/* DRBD's states as one question: would another node that goes take the last good copy with it?
 *
 * Each node answers for the resources that it has a part in, so both sides of a resync say no, and
 * so does the one that is left when the other is restarting. A volume with one disk in all has
 * nothing to lose by waiting. Of three nodes and more a majority must remain besides: that is what
 * DRBD's own quorum wants.
 *
 * `drbdsetup status` prints a resource, its disks and its connections, each with `name:value`
 * words, and leaves out what is as it should be (a connection that is there, a replication that is
 * established); long lines are folded, so that words count and not lines. */
#include "real-backend/node/storage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct volume {
    unsigned long number;
    unsigned disks, good;
};

struct resource {
    char name[128], peer[128];            /* peer: whose words come, "" = this node's */
    char disk[200], sync[200], lost[200]; /* what is wrong; "" */
    struct volume *volumes;
    size_t volume_count, at; /* at: the volume that words are about */
    unsigned connections, lost_count;
    bool syncing, no_quorum;
};

static struct volume *volume_of(struct resource *r, unsigned long number)
{
    for (r->at = 0; r->at < r->volume_count; r->at++) {
        if (r->volumes[r->at].number == number) {
            return &r->volumes[r->at];
        }
    }
    *ARRAY_APPEND(r->volumes, r->volume_count) = (struct volume){.number = number};
    return &r->volumes[r->at];
}

static void take_disk(struct resource *r, const char *state)
{
    struct volume *volume = volume_of(r, r->at < r->volume_count ? r->volumes[r->at].number : 0);
    volume->disks++;
    volume->good += streq(state, "UpToDate");
    if (!streq(state, "UpToDate") && r->disk[0] == '\0') {
        snprintf(r->disk, sizeof r->disk, "the disk of %s is %s",
                 r->peer[0] == '\0' ? "this node" : r->peer, state);
    }
}

static void take_word(struct resource *r, const char *name, const char *value)
{
    if (streq(name, "volume")) {
        volume_of(r, strtoul(value, NULL, 10));
    } else if (streq(name, "disk") || streq(name, "peer-disk")) {
        take_disk(r, value);
    } else if ((streq(name, "client") || streq(name, "peer-client")) && streq(value, "yes") &&
               r->at < r->volume_count) {
        r->volumes[r->at].disks--; /* it is meant to have none */
        r->disk[0] = '\0';
    } else if (streq(name, "connection") && !streq(value, "Connected")) {
        r->lost_count++;
        snprintf(r->lost, sizeof r->lost, "%s is not connected (%s)", r->peer, value);
    } else if (streq(name, "replication")) {
        r->syncing = strstr(value, "Sync") != NULL;
        if (r->syncing) {
            snprintf(r->sync, sizeof r->sync, "a resync with %s is in progress", r->peer);
        }
    } else if (streq(name, "done") && r->syncing) { /* in tens: each sentence is told once */
        snprintf(r->sync, sizeof r->sync, "a resync with %s is in progress, %lu %% done", r->peer,
                 strtoul(value, NULL, 10) / 10 * 10);
    } else if (streq(name, "quorum") && streq(value, "no")) {
        r->no_quorum = true;
    }
}

/* The end of a resource: what is wrong with it, if anything, is added. */
static void judge(struct resource *r, struct cau_text *ret)
{
    unsigned nodes = 1 + r->connections, left = nodes - r->lost_count;
    bool bad = false;
    for (size_t i = 0; i < r->volume_count; i++) {
        const struct volume *volume = &r->volumes[i];
        bad = bad || (volume->disks + r->lost_count >= 2 && volume->good < 2);
    }
    bool alone = nodes >= 3 && r->lost_count > 0 && (left - 1) * 2 <= nodes;
    if (bad || alone || r->no_quorum) {
        const char *why = r->sync[0] != '\0' ? r->sync : r->lost[0] != '\0' ? r->lost : r->disk;
        cau_text_item(ret, "; ", "DRBD %s %s%s%s", r->name,
                      r->no_quorum ? "has no quorum"
                      : bad        ? "has fewer than two good copies"
                                   : "would have no majority without another node",
                      *why == '\0' ? "" : ": ", why);
    }
    free(r->volumes);
    *r = (struct resource){0};
}

char *storage_drbd9(const char *status)
{
    struct resource r = {0};
    CAU_TEXT(text);
    for (const char *at = status; *at != '\0';) {
        bool first = at == status || at[-1] == '\n';
        size_t size = strcspn(at, " \t\n");
        char word[128];
        snprintf(word, sizeof word, "%.*s", (int)(size < 127 ? size : 127), at);
        char *value = strchr(word, ':');
        if (first && *word == '#') { /* "# No currently configured DRBD found." */
            size = strcspn(at, "\n");
        } else if (first && size > 0) {
            judge(&r, &text);
            snprintf(r.name, sizeof r.name, "%s", word);
        } else if (value != NULL) {
            *value = '\0';
            take_word(&r, word, value + 1);
        } else if (size > 0) {
            snprintf(r.peer, sizeof r.peer, "%s", word);
            r.connections++;
            r.at = 0;
            r.syncing = false;
        }
        at += size + (at[size] != '\0');
    }
    judge(&r, &text);
    return cau_text_take(&text);
}

/* " 0: cs:SyncSource ro:Primary/Secondary ds:UpToDate/Inconsistent C r-----", and further lines, of
 * which one may have "sync'ed: 12.4%". */
char *storage_drbd8(const char *proc)
{
    CAU_TEXT(text);
    for (const char *line = proc; line != NULL; line = strchr(line, '\n')) {
        char connection[32], disks[64];
        int minor;
        line += *line == '\n';
        if (sscanf(line, " %d: cs:%31s ro:%*s ds:%63s", &minor, connection, disks) != 3 ||
            streq(disks, "UpToDate/UpToDate")) {
            continue;
        }
        const char *done = strstr(line, "sync'ed:"), *next = strstr(line + 1, " cs:");
        cau_text_item(&text, "; ", "DRBD device %d has fewer than two good copies: %s, %s", minor,
                      connection, disks);
        next = next == NULL ? NULL : strstr(next + 1, " cs:"); /* the first one is its own */
        if (done != NULL && (next == NULL || done < next)) {
            cau_text_printf(&text, ", %lu %% done", strtoul(done + 8, NULL, 10) / 10 * 10);
        }
    }
    return cau_text_take(&text);
}
