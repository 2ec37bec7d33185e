/* See essential.h. */
#include "real-backend/node/packages/essential.h"

#include "real-backend/node/base/kernel.h"

void pkg_essentials_add(struct pkg_essentials *essentials, const char *name, bool is_kernel)
{
    static const char *const others[] = {"glibc", "libc6", "corosync", "pacemaker"};
    if (is_kernel && !kernel_is_the_hosts()) {
        strv_add_once(&essentials->kernels, name);
    } else if (pkg_fits_one(others, ARRAY_SIZE(others), name)) {
        strv_add_once(&essentials->others, name);
    }
}

static void add_unavailable(struct strv *ret, const struct strv *names,
                            const struct strv *available, const struct pkg_options *options)
{
    for (uint32_t i = 0; i < names->count; i++) {
        const char *name = names->list[i];
        if (!strv_contains(available, name) && !pkg_is_excluded(options, name)) {
            strv_add(ret, name);
        }
    }
}

void pkg_essentials_report(const struct pkg_essentials *essentials, const struct strv *available,
                           const struct pkg_options *options)
{
    STRV names = {0};
    add_unavailable(&names, &essentials->kernels, available, options);
    if (names.count < essentials->kernels.count) {
        strv_clear(&names);
    }
    add_unavailable(&names, &essentials->others, available, options);
    strv_sort(&names);
    pkg_say_names("source",
                  "no enabled repository has these packages (check the node's subscription and "
                  "repositories)",
                  &names);
}

void pkg_essentials_clear(struct pkg_essentials *essentials)
{
    strv_clear(&essentials->kernels);
    strv_clear(&essentials->others);
}
