/* apt's sources, moved from one release to the next. Errors are malloc'd sentences; NULL is none.
 */
#ifndef NODE_RELEASE_SOURCES_H
#define NODE_RELEASE_SOURCES_H

#define SOURCES_DRAFT "/var/lib/apt/caucus-release"

/* What makes apt read the draft, and keep its indexes apart from the node's. */
#define SOURCES_DRAFT_OPTIONS                                                                      \
    "-oDir::Etc::SourceList=" SOURCES_DRAFT "/sources.list "                                       \
    "-oDir::Etc::SourceParts=" SOURCES_DRAFT "/sources.list.d "                                    \
    "-oDir::State::Lists=" SOURCES_DRAFT "/lists"

/* Writes the node's sources, as they will be, into the draft. `from` and `to` are code names. */
char *sources_draft(const char *from, const char *to);

/* Changes the node's own. A file that changes is kept as FILE.FROM.orig, which apt ignores. */
char *sources_switch(const char *from, const char *to);

#endif
