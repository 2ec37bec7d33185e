/* Where the tools have put the files of staged packages: see rpm.h. */
#include "real-backend/node/rpm/rpm.h"

#include <fts.h>

void rpm_downloads(struct strv *ret, const char *directory, const struct rpm_list *packages)
{
    STRV names = {0};
    CAU_OWNED char *cache = xstrdup(directory);
    for (uint32_t i = 0; i < packages->count; i++) {
        const struct rpm_package *package = &packages->list[i];
        strv_addf(&names, "%s-%s.%s.rpm", package->name, rpm_without_epoch(package->version),
                  package->arch);
    }
    FTS *tree = fts_open((char *[]){cache, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (tree == NULL) {
        return;
    }
    for (const FTSENT *file; (file = fts_read(tree)) != NULL;) {
        if (strv_contains(&names, file->fts_name)) {
            strv_add(ret, file->fts_path);
        }
    }
    fts_close(tree);
}
