/* What every part of the backend stands on: its clock, its messages and its links to the nodes. */
#include "real-backend/seam/backend.h"

#include "core/util/alloc.h"
#include "core/util/plain.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

cau_msec backend_now(struct real_backend *backend)
{
    struct timespec now;
    cau_msec at;
    if (backend->options.clock != NULL) {
        at = backend->options.clock();
    } else {
        clock_gettime(CLOCK_REALTIME, &now);
        at = (cau_msec)now.tv_sec * 1000 + now.tv_nsec / 1000000;
    }
    backend->last = cau_msec_max(backend->last, at);
    return backend->last;
}

void backend_say(struct real_backend *backend, uint32_t node, char *sentence)
{
    cau_plain_line(sentence);
    CAU_OWNED char *whole =
        node == CAU_NO_NODE || sentence == NULL
            ? NULL
            : xasprintf("%s: %s", backend->options.names->nodes[node], sentence);
    const char *text = whole == NULL ? sentence : whole;
    struct link *link = node == CAU_NO_NODE ? NULL : &backend->links[node];
    bool again =
        link != NULL && text != NULL && link->said != NULL && strcmp(link->said, text) == 0;
    if (text != NULL && !again && backend->options.say != NULL) {
        backend->options.say(backend->options.ctx, text);
    }
    if (link != NULL && text != NULL && !again) {
        cau_replace(&link->said, xstrdup(text));
    }
    free(sentence);
}

bool link_up(const struct link *link)
{
    return link->session != NULL && !link->wrong && real_session_is_up(link->session);
}

uint64_t link_send(struct link *link, struct wire_request *request)
{
    return link_up(link) ? real_session_send(link->session, request) : 0;
}

uint32_t backend_speaker(const struct real_backend *backend)
{
    uint32_t speaker = real_view_speaker(backend->view);
    if (speaker != CAU_NO_NODE && link_up(&backend->links[speaker])) {
        return speaker;
    }
    for (uint32_t i = 0; i < backend->link_count; i++) {
        if (link_up(&backend->links[i])) {
            return i;
        }
    }
    return CAU_NO_NODE;
}
