/* What a package had on disk when a run was staged. Installing its old version does not bring all
 * of that back: maintainer scripts move conffiles, and other packages take files over.
 *
 * `deb` is the path of the kept package file. The inventory is stored beside it. */
#ifndef NODE_APT_INVENTORY_H
#define NODE_APT_INVENTORY_H

#include "real-backend/node/apt/apt.h"

/* Followed by its name, the only file of a rebuilt package that has no other. */
#define APT_REBUILT_MARKER "/var/lib/caucus-rebuilt-"

/* Cuts a row "PATH MD5 [FLAG]..." of dpkg's Conffiles after the path, which may contain spaces.
 * Returns the digest, or NULL. *ret_current: the installed version ships the file. */
char *apt_split_conffile(char *row, bool *ret_current);

/* Adds the paths that dpkg has for a package. Returns false if it cannot read them. */
bool apt_list_files(const struct apt_package *package, struct strv *ret);

/* The same, plus the image that linux-image-RELEASE copies to /boot without listing it. Since
 * Debian 13's backports, the original is in /usr/lib/modules, and belongs to linux-binary-RELEASE.
 */
bool apt_list_kernel_files(const struct apt_package *package, struct strv *ret);

/* Adds the files that ucf manages, and the conffiles except those that dpkg has only unpacked. */
void apt_list_conffiles(struct strv *ret);

/* Lists the files of an installed package, and copies its conffiles. */
bool apt_inventory_save(const struct apt_package *package, const char *deb);

/* Returns NULL if the inventory and its copies are there, or else a malloc'd message. Sets
 * *ret_unreadable if it exists but cannot be read. */
char *apt_inventory_check(const char *deb, bool *ret_unreadable);

/* Copies back the conffiles that an update has moved or removed. `package` is dpkg's current entry,
 * or NULL. Returns NULL or a malloc'd message. */
char *apt_inventory_restore(const struct apt_package *package, const char *deb);

/* Adds the options of apt-get that keep deleted conffiles from being unpacked. */
void apt_inventory_exclude_deleted(struct strv *argv, const char *deb);

/* Is one of its files gone from both the disk and dpkg's list? */
bool apt_inventory_has_loss(const struct apt_package *package, const char *deb);

/* Is one of its files or conffiles gone from dpkg's list? Also true if that is unknown. */
bool apt_inventory_has_transfer(const struct apt_package *package, const char *deb);

#endif
