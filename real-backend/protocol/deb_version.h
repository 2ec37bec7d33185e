/* The order of Debian's versions, see deb-version(7). */
#ifndef PROTOCOL_DEB_VERSION_H
#define PROTOCOL_DEB_VERSION_H

/* Returns a number below 0 if `a` is older, 0 if they are equal, and above 0 if it is newer. */
int deb_version_compare(const char *a, const char *b);

#endif
