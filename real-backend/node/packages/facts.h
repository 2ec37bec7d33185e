/* What all package managers do alike when they report the facts of protocol/facts.h. */
#ifndef NODE_PACKAGES_FACTS_H
#define NODE_PACKAGES_FACTS_H

#include "real-backend/node/packages/packages.h"
#include "real-backend/protocol/facts.h"

/* Adds a package's row. A field may be NULL. */
void facts_add_package(struct strv *rows, const char *const fields[FACT_PACKAGE_FIELDS]);

void facts_report_evidence(const char *const fields[FACT_EVIDENCE_FIELDS]);

/* Returns whether some file matches the pattern. */
bool facts_has_index(const char *indexes);

/* Sends a note if even the newest index is old. `indexes` is a pattern for the repositories'
 * Release or repomd.xml files. */
void facts_report_old_indexes(const char *indexes);

/* Sends the rows, the release and that note, and ends the request. The reason may be NULL. */
void facts_report(const struct strv *rows, const char *indexes, const char *restart_reason);

#endif
