/* The notes in which a package plug-in reports what its node has, for wire_packages.list_facts. The
 * node decides nothing; run/audit/fix.h judges these facts. */
#ifndef PROTOCOL_FACTS_H
#define PROTOCOL_FACTS_H

#define FACTS_RELEASE  "release"  /* ID:VERSION_ID of os-release(5) */
#define FACTS_CAVEAT   "caveat"   /* a sentence about what could not be examined */
#define FACTS_PACKAGES "packages" /* "packages: ROW, ROW" */
#define FACTS_EVIDENCE "evidence" /* one row */

#define FACTS_SEPARATOR "|" /* between the fields of a row; a field that is not known is empty */

enum facts_package_field {
    FACT_KEY, /* the name as in an update's id, so perhaps with an architecture */
    FACT_VERSION,
    FACT_SOURCE,
    FACT_SOURCE_VERSION, /* with rpm, it has no epoch */
    FACT_STREAM,         /* NAME:STREAM of its module */
    FACT_FLAGS,
    FACT_WAITING,  /* a newer version that a repository has */
    FACT_TIME,     /* of its installation, according to the package manager */
    FACT_PREVIOUS, /* the version before that */
    FACT_PACKAGE_FIELDS
};

#define FACT_UNFINISHED "u"
#define FACT_KERNEL     "k" /* the newest kernel; with rpm, that of each name */
#define FACT_SUPERSEDED "s" /* it belongs to an older kernel, and is never updated */
#define FACT_HELD       "h" /* the node's settings keep the waiting version away */
#define FACT_NO_INDEX   "n" /* the node has no index, so an update may be waiting unseen */
#define FACT_DOWNLOADED "d" /* with apt: the changelog of that version can be read */

/* With apt, the images, modules and headers of a kernel have its release in their names. */
#define FACTS_KERNEL_PACKAGES "linux-*-[0-9]*.[0-9]*"

enum facts_evidence_field {
    FACT_KIND,
    FACT_NAME,
    FACT_FIXED,
    FACT_INSTALLED,
    FACT_TEXT, /* the last field, so it may contain the separator */
    FACT_EVIDENCE_FIELDS
};

/* A repository's advisory asks for version FACT_FIXED of the package FACT_NAME. */
#define FACT_REPOSITORY "repository"
/* In version FACT_INSTALLED of the source FACT_NAME, the entry of FACT_FIXED says FACT_TEXT. */
#define FACT_CHANGELOG  "changelog"
/* The waiting update of FACT_NAME from FACT_INSTALLED to FACT_FIXED says FACT_TEXT. */
#define FACT_UPDATE     "update"

#endif
