/* Configuration files that packages manage with ucf instead of dpkg, such as sshd_config.
 *
 * ucf's variables do not mirror dpkg's options. UCF_FORCE_CONFFOLD also keeps files that nobody has
 * edited, and UCF_FORCE_CONFFNEW replaces an edit without saving it. So neither is set, and ucf
 * asks its question through debconf. The default answer keeps the edit. For Conffiles=new, an
 * extra debconf database answers "install the package's version", and ucf saves FILE.ucf-old.
 *
 * Since 3.0047, ucf reads dpkg's --force-confnew from DPKG_FORCE, and then neither asks nor saves.
 * So for Conffiles=new, a wrapper in the scripts' PATH removes that variable.
 *
 * A script may bypass the wrapper, and a node may force new files itself, in /etc/ucf.conf. For
 * these cases we save the edits too, but only those of files that ucf already manages. */
#ifndef NODE_APT_UCF_H
#define NODE_APT_UCF_H

#include "core/util/strv.h"

#include <stdbool.h>

/* Returns the environment variable for Conffiles=new, as a malloc'd NAME=VALUE. */
char *ucf_build_override(void);

/* Returns the search path of maintainer scripts for Conffiles=new, malloc'd. */
char *ucf_build_path(void);

/* Adds the paths of the files that ucf manages. */
void ucf_list_files(struct strv *ret);

/* Call before dpkg configures packages. Returns NULL, or a malloc'd error message. */
char *ucf_prepare(bool conffiles_new);

/* Call afterwards. Puts each saved edit that ucf has replaced into FILE.ucf-old. After a crash, the
 * next ucf_prepare() does that. */
void ucf_finish(void);

#endif
