/* The verb REMOVE, by which `caucus remove` lists and deletes what Caucus has stored. */
#ifndef PROTOCOL_REMOVAL_H
#define PROTOCOL_REMOVAL_H

/* The names of its requests. */
#define REMOVAL_LIST    "list"    /* changes nothing, and sends the notes below */
#define REMOVAL_ENTRIES "entries" /* expect: the lock; see node/cluster/entries.h */
#define REMOVAL_FILES   "files"   /* node: its own name; text: the kinds, separated by blanks */

/* The names of the notes. The first three are the kinds of files, and the text is a path. */
#define REMOVAL_STATE    "state"
#define REMOVAL_HISTORY  "history"
#define REMOVAL_PACKAGES "packages"
#define REMOVAL_FOREIGN  "foreign"  /* a path that is never deleted */
#define REMOVAL_OBSTACLE "obstacle" /* why nothing may be deleted now */

#endif
