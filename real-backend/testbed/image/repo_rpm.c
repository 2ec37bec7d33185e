/* The repository of nodes with dnf or zypper, built with rpmbuild and createrepo_c.
 *
 * As on Red Hat and SUSE, the old versions stay available, and an advisory says which update needs
 * a restart. A spec file can run commands, so it gets only names that tb_package has made. */
#include "core/util/file.h"
#include "core/util/strv.h"
#include "real-backend/testbed/base/spawn.h"
#include "real-backend/testbed/base/tree.h"
#include "real-backend/testbed/image/made.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

struct build {
    struct tb_tree work; /* rpmbuild fails on a path with blanks, which the repository's may have */
    struct tb_tree repository;
    struct cau_text advisories;
    char **reterr_why;
};

static int run(const struct build *build, const char *const *argv)
{
    CAU_OWNED char *printed = NULL;
    int r = tb_spawn_read(argv, &printed, build->reterr_why);
    if (r > 0) {
        *build->reterr_why = xasprintf("%s: ended with exit code %d", argv[0], r);
    }
    return r > 0 ? -EIO : r;
}

/* Builds NAME-VERSION-1.noarch.rpm. `body` is the part of the spec file after the common tags. */
static int build_package(const struct build *build, const char *name, const char *version,
                         const char *body)
{
    CAU_TEXT(spec);
    cau_text_printf(&spec,
                    "%%global _binary_payload w0.gzdio\n%%global __os_install_post %%{nil}\n"
                    "Name: %s\nVersion: %s\nRelease: 1\nSummary: A package of the testbed\n"
                    "License: none\nBuildArch: noarch\nAutoReqProv: no\n%s",
                    name, version, body);
    int r = tb_tree_put_text(&build->work, "spec", 0644, &spec, build->reterr_why);
    if (r < 0) {
        return r;
    }
    STRV argv = {0};
    strv_split(&argv, "rpmbuild -bb --quiet", " ");
    static const char *const directories[] = {"_topdir", "_tmppath", "_dbpath", "_rpmdir"};
    for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
        strv_addf(&argv, "--define=%s %s", directories[i], build->work.root);
    }
    strv_add(&argv, "--define=_build_name_fmt built.rpm");
    strv_addf(&argv, "%s/spec", build->work.root);
    r = run(build, (const char *const *)argv.list);
    if (r < 0) {
        return r;
    }
    size_t size = 0;
    CAU_OWNED char *built = xasprintf("%s/built.rpm", build->work.root);
    CAU_OWNED char *file = xasprintf("%s-%s-1.noarch.rpm", name, version);
    CAU_OWNED char *data = cau_read_file(built, &size, build->reterr_why);
    return data == NULL
               ? -EIO
               : tb_tree_put(&build->repository, file, 0644, data, size, build->reterr_why);
}

/* Builds the old version of an update, or the new one, whose script carries the update out. */
static int build_update(struct build *build, const struct scenario_update *update, bool is_new)
{
    const char *version = is_new ? TB_NEW : TB_OLD;
    CAU_OWNED char *package = tb_package(update);
    CAU_OWNED char *name = tb_rpm_name(package);
    CAU_TEXT(body);
    cau_text_printf(&body,
                    "%%description\n%%install\nmkdir -p %%{buildroot}/usr/share/%s\n"
                    "cd %%{buildroot}/usr/share/%s\necho %s >version\n",
                    package, package, version);
    if (is_new && update->size > 0) {
        cau_text_printf(&body, "head -c %" PRIu64 " /dev/zero >padding\n",
                        update->size < TB_PADDING_MAX ? update->size : TB_PADDING_MAX);
    }
    if (is_new) {
        cau_text_printf(&body, "%s\nexec /" TB_LIB "/update ",
                        update->fate == FATE_ABORTS ? "%pre" : "%post");
        tb_add_install(&body, update, package, "none");
    }
    cau_text_printf(&body, "\n%%files\n/usr/share/%s\n", package);
    if (is_new && update->restart) {
        cau_text_printf(&build->advisories,
                        "<update type='bugfix' version='1'><id>TESTBED-%s</id><title>%s</title>"
                        "<pkglist><collection><package name='%s' version='" TB_NEW "' release='1' "
                        "epoch='0' arch='noarch'><reboot_suggested>True</reboot_suggested>"
                        "</package></collection></pkglist></update>\n",
                        name, name, name);
    }
    return build_package(build, name, version, body.data);
}

static int build_packages(struct build *build, const struct scenario *s, uint32_t only)
{
    int r = 0;
    if (only == CAU_NO_NODE) {
        r = build_package(build, TB_RPM_BASE, TB_OLD,
                          "Provides: /bin/sh, system-release(releasever) = 1\n"
                          "%description\n%files\n");
    }
    for (uint32_t i = 0; i < s->update_count && r == 0; i++) {
        if (only == CAU_NO_NODE && !tb_plugin_is_exec(s, s->updates[i].plugin)) {
            r = build_update(build, &s->updates[i], false);
        }
        if (r == 0 && tb_in_repository(s, i, only)) {
            r = build_update(build, &s->updates[i], true);
        }
    }
    return r;
}

/* The indexes are compressed with gzip, which every suite's tools can read. */
static int write_indexes(struct build *build)
{
    CAU_OWNED char *advisories = xasprintf("%s/updateinfo.xml", build->work.root);
    CAU_OWNED char *indexes = xasprintf("%s/repodata", build->repository.root);
    const char *const create[] = {"createrepo_c",         "--quiet",
                                  "--no-database",        "--general-compress-type=gz",
                                  build->repository.root, NULL};
    const char *const modify[] = {"modifyrepo_c", "--compress-type=gz", advisories, indexes, NULL};
    CAU_TEXT(text);
    cau_text_printf(&text, "<updates>\n%s</updates>\n", build->advisories.data);
    int r = tb_tree_put_text(&build->work, "updateinfo.xml", 0644, &text, build->reterr_why);
    if (r == 0) {
        r = run(build, create);
    }
    return r < 0 ? r : run(build, modify);
}

int tb_rpm_repo(const char *directory, const struct scenario *scenario, uint32_t only,
                char **reterr_why)
{
    char work[] = "/tmp/caucus-rpmbuild.XXXXXX";
    if (mkdtemp(work) == NULL) {
        return tb_tree_fail(work, errno, reterr_why);
    }
    struct build build = {
        .work.root = work, .repository.root = directory, .reterr_why = reterr_why};
    cau_text_init(&build.advisories);
    int r = build_packages(&build, scenario, only);
    if (r == 0) {
        r = write_indexes(&build);
    }
    cau_text_done(&build.advisories);
    CAU_OWNED char *ignored = NULL;
    tb_tree_remove(work, &ignored);
    return r;
}
