/* What updates are called: the core knows 64 bits, people want words.
 *
 * Filled from what plug-ins offer, kept as a file beside the journal (a journal knows ids only),
 * and asked through cau_names. Also the pins: the version of each name that was offered first, the
 * same for all nodes. */
#ifndef REAL_TEXTS_H
#define REAL_TEXTS_H

#include "core/driver/words.h"
#include "core/util/strv.h"
#include "real-backend/protocol/wire.h"

struct real_texts;

struct real_texts *real_texts_new(void);
void real_texts_free(struct real_texts *texts);

/* Interns an update and returns its 64 bits (never 0); the first texts stay. `plugin` is the index
 * in the plan. */
uint64_t real_texts_add(struct real_texts *texts, uint8_t plugin, const struct wire_update *update);

/* Does what a node says of an update keep the limits that helpers keep (node/plugin.h)? What
 * answers there need not be one that does. */
bool real_texts_fit(const struct wire_update *update);

/* The update of an id, or NULL. Valid until the texts are freed. */
const struct wire_update *real_texts_get(const struct real_texts *texts, uint64_t id);

/* Keeps the update as one node reported it first, if it names the version that it replaces there.
 */
void real_texts_add_for_node(struct real_texts *texts, uint32_t node, uint64_t id,
                             const struct wire_update *update);
/* Adds what a download has revealed about that update. `advisories` may be NULL. */
void real_texts_add_staged_advisories(struct real_texts *texts, uint32_t node, uint64_t id,
                                      const char *advisories);
/* That update, or else real_texts_get's. */
const struct wire_update *real_texts_get_for_node(const struct real_texts *texts, uint32_t node,
                                                  uint64_t id);

/* Limits the run to approved updates. `digest` names their list. If it is another than before, the
 * earlier approvals are dropped. */
void real_texts_restrict(struct real_texts *texts, const char *digest);
const char *real_texts_restriction(const struct real_texts *texts); /* the digest, or NULL */
void real_texts_approve(struct real_texts *texts, uint8_t plugin, const char *id);
const struct strv *real_texts_approved(const struct real_texts *texts, uint8_t plugin);

/* Repairs and restarts change no version, and need no approval. */
bool real_texts_is_approved(const struct real_texts *texts, uint8_t plugin,
                            const struct wire_update *update);

/* Lets scans succeed although an approved version is unavailable. This is not stored. */
void real_texts_allow_missing(struct real_texts *texts);
bool real_texts_allows_missing(const struct real_texts *texts);

/* Adds the approved updates to the request for a scan. */
void real_texts_prepare_scan(const struct real_texts *texts, uint8_t plugin,
                             struct wire_request *request);

/* Pins the version of a name for a plug-in unless there is one; returns the pinned version. */
const char *real_texts_pin(struct real_texts *texts, uint8_t plugin, const char *name,
                           const char *version);
uint32_t real_texts_pins(const struct real_texts *texts, uint8_t plugin,
                         const struct wire_pair **ret);

/* What a plug-in offered on a node at its last scan, by id in its order: that is what a STAGE or an
 * INSTALL is about, also for a resumed coordinator that did not scan itself. Valid until the next
 * offer of the same. */
void real_texts_offer(struct real_texts *texts, uint32_t node, uint8_t plugin,
                      const uint64_t *updates, uint32_t count);
uint32_t real_texts_offered(const struct real_texts *texts, uint32_t node, uint8_t plugin,
                            const uint64_t **ret);

/* Why an update failed on a node, in one line, and the last lines of what its tool printed (or
 * NULL). Id 0: why the node itself did. The newest counts. */
void real_texts_failed(struct real_texts *texts, uint32_t node, uint64_t id, const char *cause,
                       const char *log);

/* As one line per update, pin, offer and failure, and back: what a resumed run reads. Called with
 * each new line if `append` is set, and at once with approvals that are not yet written. */
void real_texts_on_line(struct real_texts *texts,
                        void (*append)(void *ctx, const char *line, size_t size), void *ctx);
int real_texts_read(struct real_texts *texts, const char *data, size_t size, char **reterr_why);

/* Makes `names` look up updates and failures in `texts`. */
void real_texts_attach(const struct real_texts *texts, struct cau_names *names);

/* For cau_names.update, with cau_names.data = texts. */
void real_texts_of(const struct cau_names *self, uint64_t id, const char **ret_name,
                   const char **ret_title, const char **ret_description);

/* The same of a failure: "" when nothing is known. */
void real_texts_failure(const struct cau_names *self, uint32_t node, uint64_t id,
                        const char **ret_cause, const char **ret_log);

#endif
