/* The package repository: the second version of every package, as real .deb files. For dnf and
 * zypper, see repo_rpm.c.
 *
 * dpkg-deb packs them (every Debian has it), the lists are written here. `after/NAME` is a list of
 * its own for each update that appears only once others are installed: a node knows that source
 * when it is time. Run by argument vectors, never by a shell. */
#include "core/util/alloc.h"
#include "real-backend/testbed/base/spawn.h"
#include "real-backend/testbed/base/tree.h"
#include "real-backend/testbed/image/made.h"
#include "real-backend/testbed/testbed.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#define HASH_SIZE 64 /* digits of a SHA-256 */

/* Runs a program of this machine; what it prints is malloc'd in *ret when it ended well. */
static int run(const char *const *argv, char **ret, char **reterr_why)
{
    int r = tb_spawn_read(argv, ret, reterr_why);
    if (r > 0) {
        *reterr_why = xasprintf("%s: ended with exit code %d", argv[0], r);
        cau_replace(ret, NULL);
    }
    return r > 0 ? -EIO : r;
}

/* The SHA-256 of a file. */
static int hash_of(const char *file, char ret[HASH_SIZE + 1], char **reterr_why)
{
    const char *argv[] = {"sha256sum", file, NULL};
    CAU_OWNED char *printed = NULL;
    int r = run(argv, &printed, reterr_why);
    if (r == 0) {
        snprintf(ret, HASH_SIZE + 1, "%s", printed);
    }
    return r;
}

/* What apt reads of one package. */
static void add_control(struct cau_text *text, const char *name, const char *version,
                        const char *title)
{
    cau_text_printf(text,
                    "Package: %s\nVersion: %s\nArchitecture: all\n"
                    "Maintainer: Testbed <testbed@example.invalid>\nSection: misc\n"
                    "Priority: optional\nDescription: ",
                    name, version);
    for (const char *p = title; *p != '\0'; p++) { /* one line */
        cau_text_add(text, *p == '\n' ? " " : p, 1);
    }
    cau_text_say(text, "\n");
}

static int write_contents(const struct tb_tree *tree, const struct scenario_update *u,
                          const char *name, char **reterr_why)
{
    CAU_TEXT(text);
    bool aborts = u->fate == FATE_ABORTS;
    cau_text_printf(&text, "#!/bin/sh\n[ \"$1\" != %s ] || exec /" TB_LIB "/update ",
                    aborts ? "upgrade" : "configure");
    tb_add_install(&text, u, name, "file");
    cau_text_say(&text, "\n");
    int r = tb_tree_put_text(tree, aborts ? "DEBIAN/preinst" : "DEBIAN/postinst", 0755, &text,
                             reterr_why);
    CAU_OWNED char *path = xasprintf("usr/share/%s/version", name);
    r = r < 0 ? r : tb_tree_put(tree, path, 0644, TB_NEW "\n", sizeof TB_NEW "\n" - 1, reterr_why);
    if (r < 0 || u->size == 0) {
        return r;
    }
    size_t size = u->size < TB_PADDING_MAX ? (size_t)u->size : TB_PADDING_MAX;
    CAU_OWNED char *padding = xcalloc(1, size);
    cau_replace(&path, xasprintf("usr/share/%s/padding", name));
    return tb_tree_put(tree, path, 0644, padding, size, reterr_why);
}

/* Packs one update into DIR/NAME_VERSION_all.deb and adds its entry to the list. Without an update,
 * the package is empty, and older than any that a node has. */
static int pack(const char *dir, const struct scenario_update *u, const char *name,
                struct cau_text *list, char **reterr_why)
{
    char hash[HASH_SIZE + 1];
    struct stat stat_of;
    const char *version = u != NULL ? TB_NEW : "0";
    CAU_OWNED char *stage = xasprintf("%s/.%s", dir, name);
    CAU_OWNED char *file = xasprintf("%s/%s_%s_all.deb", dir, name, version);
    struct tb_tree tree = {stage, NULL};
    CAU_TEXT(control);
    add_control(&control, name, version, u != NULL ? u->title : "stands for the distribution");
    int r = mkdir(stage, 0755) == 0 ? 0 : tb_tree_fail(stage, errno, reterr_why);
    r = r < 0 ? r
              : tb_tree_put(&tree, "DEBIAN/control", 0644, control.data, control.size, reterr_why);
    r = r < 0 || u == NULL ? r : write_contents(&tree, u, name, reterr_why);
    const char *pack_argv[] = {"dpkg-deb", "--root-owner-group", "-Znone", "--build", stage, file,
                               NULL};
    CAU_OWNED char *printed = NULL;
    r = r < 0 ? r : run(pack_argv, &printed, reterr_why);
    if (r == 0) {
        r = tb_tree_remove(stage, reterr_why);
    }
    r = r < 0 ? r : hash_of(file, hash, reterr_why);
    if (r == 0 && (stat(file, &stat_of) != 0 || chmod(file, 0644) != 0)) {
        r = tb_tree_fail(file, errno, reterr_why);
    }
    if (r == 0) {
        cau_text_printf(list, "%sFilename: ./%s_%s_all.deb\nSize: %jd\nSHA256: %s\n\n",
                        control.data, name, version, (intmax_t)stat_of.st_size, hash);
    }
    return r;
}

/* Packages and Release of one flat repository. */
static int write_lists(const char *dir, const struct cau_text *list, char **reterr_why)
{
    char hash[HASH_SIZE + 1], date[64];
    struct tb_tree tree = {dir, NULL};
    struct tm utc;
    time_t now = time(NULL);
    CAU_OWNED char *place = xasprintf("%s/Packages", dir);
    int r = tb_tree_put_text(&tree, "Packages", 0644, list, reterr_why);
    r = r < 0 ? r : hash_of(place, hash, reterr_why);
    if (r < 0) {
        return r;
    }
    gmtime_r(&now, &utc);
    strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S UTC", &utc);
    CAU_TEXT(release);
    cau_text_printf(&release,
                    "Origin: Testbed\nLabel: Testbed\nSuite: stable\nCodename: testbed\n"
                    "Date: %s\nArchitectures: all amd64 arm64\nSHA256:\n %s %zu Packages\n",
                    date, hash, list->size);
    return tb_tree_put_text(&tree, "Release", 0644, &release, reterr_why);
}

/* A flat repository below `repo`: of one update, or (CAU_NO_NODE) of all that wait for nothing. */
static int make(const struct tb_tree *repo, const char *path, const struct scenario *s,
                const struct tb_setup *setup, uint32_t only, char **reterr_why)
{
    CAU_OWNED char *dir = xasprintf("%s/%s", repo->root, path);
    int r = tb_tree_dir(repo, path, reterr_why);
    if (r == 0 && setup->packages != TB_APT) {
        return tb_rpm_repo(dir, s, only, reterr_why);
    }
    CAU_TEXT(list);
    for (uint32_t u = 0; u < s->update_count && r == 0; u++) {
        const struct scenario_update *update = &s->updates[u];
        if (tb_in_repository(s, u, only)) {
            CAU_OWNED char *name = tb_package(update);
            r = pack(dir, update, name, &list, reterr_why);
        }
    }
    /* A scan reports a node whose repositories lack these, as those of an untidy one do. */
    static const char *const essentials[] = {"libc6", "corosync", "pacemaker"};
    bool has_essentials = only == CAU_NO_NODE && !setup->untidy;
    for (size_t i = 0; has_essentials && i < ARRAY_SIZE(essentials) && r == 0; i++) {
        r = pack(dir, NULL, essentials[i], &list, reterr_why);
    }
    return r < 0 ? r : write_lists(dir, &list, reterr_why);
}

int tb_repo(const char *repo, const struct scenario *scenario, const struct tb_setup *setup,
            char **reterr_why)
{
    struct tb_tree tree = {repo, NULL};
    int r = make(&tree, TB_REPO_MAIN, scenario, setup, CAU_NO_NODE, reterr_why);
    for (uint32_t u = 0; u < scenario->update_count && r == 0; u++) {
        const struct scenario_update *update = &scenario->updates[u];
        if (update->requires_count == 0 || tb_plugin_is_exec(scenario, update->plugin)) {
            continue;
        }
        CAU_OWNED char *name = tb_package(update),
                       *path = xasprintf(TB_REPO_MAIN "/after/%s", name);
        r = make(&tree, path, scenario, setup, u, reterr_why);
    }
    return r;
}
