/* See recording.h. Which parts of an event or an action mean something depends on its kind, and
 * most words of these are zero. So an entry is
 *
 *     a word: what it is, its kind, and a bit for each word of these parts that is not zero
 *     these words
 *     the rows that pointers among them point to
 *
 * All is in words of 64 bits, so rows may be used where they lie. */
#include "core/driver/recording.h"

#include "core/util/pages.h"

#include <assert.h>
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define WORD    sizeof(uint64_t)
#define WHAT_AT 56 /* bits of the entry's first word */
#define KIND_AT 48
#define ROWS(t) (sizeof(t) % WORD == 0)

/* The first block holds a small run and is below what malloc gives back to the system at once; what
 * of it is not used is not touched. */
#ifndef LEAST
#define LEAST ((size_t)120000)
#endif
#define MOST ((size_t)64 << 20) /* no block is larger, unless an entry is */

/* What is kept of a kind: so many bytes at the beginning, and those from one place to another. */
struct parts {
    size_t head, from, to;
};

#define EVENT_HEAD offsetof(struct cau_event, result)
static const struct parts of_event[CAU_EV_KINDS] = {
    [CAU_EV_START] = {EVENT_HEAD, 0, 0},
    [CAU_EV_TICK] = {EVENT_HEAD, 0, 0},
    [CAU_EV_VIEW] = {EVENT_HEAD, offsetof(struct cau_event, view), sizeof(struct cau_event)},
    [CAU_EV_RESULT] = {EVENT_HEAD, EVENT_HEAD, offsetof(struct cau_event, view)},
    [CAU_EV_TAKEOVER] = {EVENT_HEAD, 0, 0},
    [CAU_EV_LOST] = {EVENT_HEAD, 0, 0},
};

#define ACTION_HEAD offsetof(struct cau_action, owner)
#define OPERATION                                                                                  \
    {                                                                                              \
        ACTION_HEAD, ACTION_HEAD, offsetof(struct cau_action, lock_expect)                         \
    }
static const struct parts of_action[CAU_ACT_KINDS] = {
    [CAU_ACT_RECORD] = {ACTION_HEAD, offsetof(struct cau_action, record),
                        sizeof(struct cau_action)},
    [CAU_ACT_OBSERVE] = {ACTION_HEAD, 0, 0},
    [CAU_ACT_ACK] = OPERATION,
    [CAU_ACT_CANCEL] = OPERATION,
    [CAU_ACT_LOCK_READ] = OPERATION,
    [CAU_ACT_LOCK_WRITE] = {ACTION_HEAD, ACTION_HEAD, offsetof(struct cau_action, record)},
    [CAU_ACT_SCAN] = OPERATION,
    [CAU_ACT_STAGE] = OPERATION,
    [CAU_ACT_INSTALL] = OPERATION,
    [CAU_ACT_PRE_SCRIPT] = OPERATION,
    [CAU_ACT_POST_SCRIPT] = OPERATION,
    [CAU_ACT_SUSPEND] = OPERATION,
    [CAU_ACT_RESTART] = OPERATION,
    [CAU_ACT_RESUME] = OPERATION,
    [CAU_ACT_SAVE_REPORT] = OPERATION,
    [CAU_ACT_RAISE_LEVEL] = OPERATION,
    [CAU_ACT_GATE] = OPERATION,
    [CAU_ACT_BAN] = OPERATION,
};

_Static_assert(sizeof(struct cau_event) / WORD <= KIND_AT &&
                   sizeof(struct cau_action) / WORD <= KIND_AT,
               "a bit for each word");
_Static_assert(ROWS(struct cau_event) && ROWS(struct cau_action) && ROWS(struct cau_node_facts) &&
                   ROWS(struct cau_update) && EVENT_HEAD % WORD == 0 && ACTION_HEAD % WORD == 0 &&
                   offsetof(struct cau_event, view) % WORD == 0 &&
                   offsetof(struct cau_action, lock_expect) % WORD == 0 &&
                   offsetof(struct cau_action, record) % WORD == 0,
               "whole words");

enum entry { BEGIN, EVENT, STEP, ACTION };

static size_t padded(size_t size)
{
    return (size + WORD - 1) / WORD * WORD;
}

/* Blocks stay where they are; each has room for four times of what is in all before it, within
 * limits. An entry is in one of them. */
struct cau_recording_block {
    struct cau_recording_block *next;
    size_t size, capacity;
    unsigned char data[];
};

static bool add_block(struct cau_recording *recording, size_t least)
{
    size_t size = cau_pages_size(sizeof(struct cau_recording_block) + least);
    struct cau_recording_block *block = cau_pages_new(size);
    if (block == NULL) {
        return false;
    }
    block->next = NULL;
    block->size = 0;
    block->capacity = size - sizeof(*block);
    *(recording->last != NULL ? &recording->last->next : &recording->first) = block;
    recording->last = block;
    return true;
}

void cau_recording_done(struct cau_recording *recording)
{
    while (recording->first != NULL) {
        struct cau_recording_block *block = recording->first;
        recording->first = block->next;
        cau_pages_free(block, sizeof(*block) + block->capacity);
    }
    *recording = (struct cau_recording){NULL, NULL, 0};
}

int cau_recording_copy(struct cau_recording *to, const struct cau_recording *from)
{
    *to = (struct cau_recording){NULL, NULL, 0};
    if (from->size == 0) {
        return 0;
    }
    if (!add_block(to, from->size)) {
        return -ENOMEM;
    }
    for (const struct cau_recording_block *block = from->first; block != NULL;
         block = block->next) {
        memcpy(to->last->data + to->size, block->data, block->size);
        to->size += block->size;
    }
    to->last->size = to->size;
    return 0;
}

/* ---- keeping ---- */

/* Where `size` bytes can be put, or NULL. */
static unsigned char *room(struct cau_recording *recording, size_t size)
{
    struct cau_recording_block *last = recording->last;
    if ((last == NULL || size > last->capacity - last->size) &&
        !add_block(recording, MAX(padded(size), MIN(MAX(4 * recording->size, LEAST), MOST)))) {
        return NULL;
    }
    return recording->last->data + recording->last->size;
}

/* What was put there ends before `at`. */
static void end(struct cau_recording *recording, const unsigned char *at)
{
    size_t size = (size_t)(at - recording->last->data) - recording->last->size;
    recording->last->size += size;
    recording->size += size;
}

static unsigned char *put_word(unsigned char *at, uint64_t word)
{
    memcpy(at, &word, WORD);
    return at + WORD;
}

/* Where the next word is put, and its bit. */
struct pen {
    unsigned char *at;
    uint64_t bits, bit;
};

/* Each word is put, and the next one over it if it was zero: there is no branch to be guessed. */
static void put_words(struct pen *pen, const void *data, size_t from, size_t to)
{
    const unsigned char *bytes = data;
    unsigned char *at = pen->at;
    uint64_t bits = pen->bits, bit = pen->bit, word;
    for (; from < to; from += WORD, bit <<= 1) {
        memcpy(&word, bytes + from, WORD);
        memcpy(at, &word, WORD);
        at += word != 0 ? WORD : 0;
        bits |= word != 0 ? bit : 0;
    }
    *pen = (struct pen){at, bits, bit};
}

static unsigned char *put_parts(unsigned char *head, enum entry what, uint8_t kind,
                                const void *data, const struct parts *parts)
{
    struct pen pen = {head + WORD, 0, 1};
    put_words(&pen, data, 0, parts->head);
    put_words(&pen, data, parts->from, parts->to);
    put_word(head, (uint64_t)what << WHAT_AT | (uint64_t)kind << KIND_AT | pen.bits);
    return pen.at;
}

static unsigned char *put_rows(unsigned char *at, const void *rows, size_t size)
{
    if (size > 0) {
        memset(at + padded(size) - WORD, 0, WORD);
        memcpy(at, rows, size);
    }
    return at + padded(size);
}

/* An entry of one word. */
static int put_mark(struct cau_recording *recording, enum entry what, uint64_t value)
{
    unsigned char *at = room(recording, WORD);
    if (at == NULL) {
        return -ENOMEM;
    }
    end(recording, put_word(at, (uint64_t)what << WHAT_AT | value));
    return 0;
}

int cau_recording_begin(struct cau_recording *recording)
{
    return put_mark(recording, BEGIN, 0);
}

static size_t nodes_size(const struct cau_event *event)
{
    return event->kind == CAU_EV_VIEW ? event->view.node_count * sizeof(struct cau_node_facts) : 0;
}

static size_t updates_size(const struct cau_event *event)
{
    return event->kind == CAU_EV_RESULT ? event->result.update_count * sizeof(struct cau_update)
                                        : 0;
}

static size_t progress_size(const struct cau_event *event)
{
    return event->kind == CAU_EV_RESULT ? event->result.progress_size : 0;
}

int cau_recording_event(struct cau_recording *recording, const struct cau_event *event)
{
    assert(event->kind < CAU_EV_KINDS);
    size_t nodes = nodes_size(event), updates = updates_size(event),
           progress = progress_size(event);
    unsigned char *at = room(recording, WORD + sizeof(*event) + nodes + updates + padded(progress));
    if (at == NULL) {
        return -ENOMEM;
    }
    at = put_parts(at, EVENT, event->kind, event, &of_event[event->kind]);
    at = put_rows(at, event->view.nodes, nodes);
    at = put_rows(at, event->result.updates, updates);
    end(recording, put_rows(at, event->result.progress, progress));
    return 0;
}

int cau_recording_step(struct cau_recording *recording, uint8_t state, uint8_t why)
{
    return put_mark(recording, STEP, (uint64_t)state << 8 | why);
}

int cau_recording_action(struct cau_recording *recording, const struct cau_action *action)
{
    assert(action->kind < CAU_ACT_KINDS);
    size_t progress = action->kind == CAU_ACT_LOCK_WRITE ? action->progress_size : 0;
    unsigned char *at = room(recording, WORD + sizeof(*action) + padded(progress));
    if (at == NULL) {
        return -ENOMEM;
    }
    at = put_parts(at, ACTION, action->kind, action, &of_action[action->kind]);
    end(recording, put_rows(at, action->progress, progress));
    return 0;
}

/* ---- telling ---- */

static uint64_t take_word(const unsigned char **at)
{
    uint64_t word;
    memcpy(&word, *at, WORD);
    *at += WORD;
    return word;
}

/* Returns the bits of what is behind. */
static uint64_t take_words(const unsigned char **at, uint64_t bits, void *ret, size_t from,
                           size_t to)
{
    for (; from < to; from += WORD, bits >>= 1) {
        uint64_t word = bits & 1 ? take_word(at) : 0;
        memcpy((unsigned char *)ret + from, &word, WORD);
    }
    return bits;
}

static void take_parts(const unsigned char **at, uint64_t bits, void *ret,
                       const struct parts *parts)
{
    bits = take_words(at, bits, ret, 0, parts->head);
    take_words(at, bits, ret, parts->from, parts->to);
}

static const void *take_rows(const unsigned char **at, size_t size)
{
    const unsigned char *rows = *at;
    *at += padded(size);
    return size > 0 ? rows : NULL;
}

static void take_event(const unsigned char **at, uint64_t bits, struct cau_event *ret)
{
    *ret = (struct cau_event){0};
    take_parts(at, bits, ret, &of_event[(uint8_t)(bits >> KIND_AT)]);
    ret->view.nodes = take_rows(at, nodes_size(ret));
    ret->result.updates = take_rows(at, updates_size(ret));
    ret->result.progress = take_rows(at, progress_size(ret));
}

static void take_action(const unsigned char **at, uint64_t bits, struct cau_action *ret)
{
    *ret = (struct cau_action){.record.node = CAU_NO_NODE};
    take_parts(at, bits, ret, &of_action[(uint8_t)(bits >> KIND_AT)]);
    ret->progress = take_rows(at, ret->progress_size);
    ret->progress_renewed = NULL; /* its rows are the driver's, and nobody tells of them */
}

/* `event` is the last one that was told. */
static int tell(const struct cau_recording_block *block, const struct cau_plan *plan,
                struct cau_log_writer *writer, struct cau_event *event)
{
    const unsigned char *at = block->data, *last = at + block->size;
    struct cau_action action;
    int rc = 0;
    while (rc == 0 && at < last) {
        uint64_t head = take_word(&at);
        switch ((enum entry)(head >> WHAT_AT)) {
        case BEGIN:
            rc = cau_log_writer_begin(writer, plan);
            break;
        case EVENT:
            take_event(&at, head, event);
            rc = cau_log_writer_event(writer, event);
            break;
        case STEP:
            rc = cau_log_writer_step(writer, event, (uint8_t)(head >> 8), (uint8_t)head);
            break;
        case ACTION:
            take_action(&at, head, &action);
            rc = cau_log_writer_action(writer, event->at, &action);
            break;
        }
    }
    return rc;
}

int cau_recording_tell(const struct cau_recording *recording, const struct cau_plan *plan,
                       struct cau_log_writer *writer)
{
    struct cau_event event = {0};
    int rc = 0;
    for (const struct cau_recording_block *b = recording->first; rc == 0 && b != NULL;
         b = b->next) {
        rc = tell(b, plan, writer, &event);
    }
    cau_log_writer_done(writer);
    return rc;
}
