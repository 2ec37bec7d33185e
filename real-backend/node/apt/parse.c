/* What apt and dpkg print, taken apart: see apt.h. Their words are those of LC_ALL=C. */
#include "real-backend/node/apt/apt.h"

#include <stdlib.h>
#include <string.h>

/* ---- dpkg ---- */

static int by_name(const void *a, const void *b)
{
    const struct apt_package *left = a, *right = b;
    return strcmp(left->name, right->name);
}

void apt_parse_state(struct apt_state *ret, const char *output, const char *native)
{
    const char *line;
    size_t size;
    *ret = (struct apt_state){0};
    while (next_line(&output, &line, &size)) {
        enum {
            NAME,
            ARCH,
            VERSION,
            WANT,
            STATUS,
            FLAGS,
            SIZE,
            SOURCE,
            SOURCE_VERSION,
            SUMMARY,
            COLUMNS
        };
        CAU_OWNED char *row = xstrndup(line, size);
        const char *columns[COLUMNS];
        char *rest = row;
        for (int i = 0; i < COLUMNS; i++) {
            columns[i] = wire_text(i == SUMMARY ? rest : strsep(&rest, "\t"));
        }
        bool foreign = strcmp(columns[ARCH], native) != 0 && strcmp(columns[ARCH], "all") != 0 &&
                       *columns[ARCH] != '\0';
        *ARRAY_APPEND(ret->list, ret->count) = (struct apt_package){
            .name = xasprintf("%.*s%s%s", (int)strcspn(columns[NAME], ":"), columns[NAME],
                              foreign ? ":" : "", foreign ? columns[ARCH] : ""),
            .arch = xstrdup(columns[ARCH]),
            .full = xstrdup(columns[NAME]),
            .version = xstrdup(columns[VERSION]),
            .want = xstrdup(columns[WANT]),
            .status = xstrdup(columns[STATUS]),
            .flags = xstrdup(columns[FLAGS]),
            .installed = strtoull(columns[SIZE], NULL, 10) << 10,
            .source = xstrdup(columns[SOURCE]),
            .source_version = xstrdup(columns[SOURCE_VERSION]),
            .summary = xstrdup(columns[SUMMARY]),
        };
    }
    if (ret->count > 0) {
        qsort(ret->list, ret->count, sizeof(*ret->list), by_name);
    }
}

static int has_name(const void *name, const void *package)
{
    return strcmp(name, ((const struct apt_package *)package)->name);
}

const struct apt_package *apt_state_find(const struct apt_state *state, const char *name)
{
    return state->count == 0
               ? NULL
               : bsearch(name, state->list, state->count, sizeof *state->list, has_name);
}

bool apt_is_present(const struct apt_package *package)
{
    return package != NULL && *package->version != '\0' && !streq(package->status, "config-files");
}

bool apt_state_has(const struct apt_state *state, const char *name, const char *version)
{
    const struct apt_package *package = apt_state_find(state, name);
    return package != NULL && strcmp(package->status, "installed") == 0 &&
           strcmp(package->version, version) == 0;
}

void apt_state_done(struct apt_state *state)
{
    for (uint32_t i = 0; i < state->count; i++) {
        struct apt_package *package = &state->list[i];
        char *texts[] = {package->name,          package->full, package->version,
                         package->summary,       package->want, package->status,
                         package->flags,         package->arch, package->source,
                         package->source_version};
        for (size_t j = 0; j < ARRAY_SIZE(texts); j++) {
            free(texts[j]);
        }
    }
    free(state->list);
    *state = (struct apt_state){0};
}

/* ---- apt-get -s ---- */

/* Inst NAME [OLD] (VERSION ORIGIN, ORIGIN [ARCH]) ... */
static bool parse_inst(struct apt_change *ret, const char *line, size_t size)
{
    const char *end = line + size, *name = line + strlen("Inst ");
    const char *space = memchr(name, ' ', (size_t)(end - name));
    const char *open = space == NULL ? NULL : memchr(space, '(', (size_t)(end - space));
    const char *close = open == NULL ? NULL : memchr(open, ')', (size_t)(end - open));
    if (close == NULL) {
        return false;
    }
    const char *old = memchr(space, '[', (size_t)(open - space)), *old_end = NULL;
    if (old != NULL) {
        old_end = memchr(old, ']', (size_t)(open - old));
    }
    const char *version = open + 1, *version_end = version;
    while (version_end < close && *version_end != ' ') {
        version_end++;
    }
    const char *origins = version_end < close ? version_end + 1 : close, *origins_end = close;
    while (origins_end > origins && *origins_end != '[') {
        origins_end--;
    }
    while (origins_end > origins && origins_end[-1] == ' ') {
        origins_end--;
    }
    *ret = (struct apt_change){
        .name = xstrndup(name, (size_t)(space - name)),
        .old = old_end == NULL ? xstrdup("") : xstrndup(old + 1, (size_t)(old_end - old - 1)),
        .version = xstrndup(version, (size_t)(version_end - version)),
        .origins = xstrndup(origins, (size_t)(origins_end - origins)),
    };
    return true;
}

void apt_parse_simulation(struct apt_changes *ret, const char *output)
{
    const char *line;
    size_t size;
    bool kept = false;
    *ret = (struct apt_changes){0};
    while (next_line(&output, &line, &size)) {
        struct apt_change change;
        if (starts_with_n(line, size, "  ") && kept) {
            strv_split_n(&ret->kept, line, size, " ");
            continue;
        }
        kept = starts_with_n(line, size, "The following packages have been kept back:");
        if (starts_with_n(line, size, "Inst ") && parse_inst(&change, line, size)) {
            *ARRAY_APPEND(ret->list, ret->count) = change;
        } else if (starts_with_n(line, size, "Remv ") || starts_with_n(line, size, "Purg ")) {
            const char *name = line + strlen("Remv ");
            strv_add_n(&ret->removed, name, strcspn(name, " \n"));
        }
    }
}

void apt_changes_list_names(const struct apt_changes *changes, struct strv *ret)
{
    for (uint32_t i = 0; i < changes->count; i++) {
        strv_add(ret, changes->list[i].name);
    }
}

void apt_changes_done(struct apt_changes *changes)
{
    for (uint32_t i = 0; i < changes->count; i++) {
        free(changes->list[i].name);
        free(changes->list[i].old);
        free(changes->list[i].version);
        free(changes->list[i].origins);
    }
    free(changes->list);
    strv_clear(&changes->removed);
    strv_clear(&changes->kept);
    *changes = (struct apt_changes){0};
}

/* ---- apt-get --print-uris, apt-cache show ---- */

/* Is FILE of this package: NAME_VERSION_ARCH.deb, the version without its epoch or with %3a? */
static bool is_file_of(const char *file, size_t size, const char *name, const char *version)
{
    size_t plain = strcspn(name, ":"), at = 0;
    if (size <= plain || memcmp(file, name, plain) != 0 || file[plain] != '_') {
        return false;
    }
    file += plain + 1;
    size -= plain + 1;
    const char *colon = strchr(version, ':');
    for (const char *v = version; *v != '\0'; v++) {
        bool escaped = *v == ':' && at + 3 <= size && memcmp(file + at, "%3a", 3) == 0;
        if (!escaped && (at >= size || file[at] != *v)) {
            return colon != NULL && is_file_of(file - plain - 1, size + plain + 1, name, colon + 1);
        }
        at += escaped ? 3 : 1;
    }
    return at < size && file[at] == '_';
}

bool apt_parse_uris(const char *output, struct apt_changes *changes, struct strv *ret)
{
    bool in_place = false;
    const char *line;
    size_t size;
    while (next_line(&output, &line, &size)) {
        const char *end = size > 0 && *line == '\'' ? memchr(line + 1, '\'', size - 1) : NULL;
        if (end == NULL || end + 2 > line + size) {
            continue;
        }
        if (starts_with_n(line, size, "'file:") || starts_with_n(line, size, "'cdrom:")) {
            in_place = true;
            continue;
        }
        const char *file = end + 2;
        size_t width = strcspn(file, " \n");
        uint64_t bytes = strtoull(file + width, NULL, 10);
        bool known = false;
        for (uint32_t i = 0; changes != NULL && i < changes->count; i++) {
            struct apt_change *change = &changes->list[i];
            if (is_file_of(file, width, change->name, change->version)) {
                change->size = bytes;
                strv_addf(ret, "%s=%s", change->name, change->version);
                known = true;
            }
        }
        if (!known) {
            strv_add_n(ret, file, width);
        }
    }
    return in_place;
}

void apt_parse_show(const char *output, struct apt_changes *changes)
{
    const char *line, *value;
    size_t size;
    CAU_OWNED char *name = NULL, *version = NULL;
    uint64_t installed = 0;
    for (bool more = true; more;) {
        more = next_line(&output, &line, &size);
        if (more && size > 0) {
            if ((value = skip_prefix(line, "Package: ")) != NULL) {
                cau_replace(&name, xstrndup(value, strcspn(value, "\n")));
            } else if ((value = skip_prefix(line, "Version: ")) != NULL) {
                cau_replace(&version, xstrndup(value, strcspn(value, "\n")));
            } else if ((value = skip_prefix(line, "Installed-Size: ")) != NULL) {
                installed = strtoull(value, NULL, 10) << 10;
            }
            continue;
        }
        for (uint32_t i = 0; name != NULL && i < changes->count; i++) { /* the end of a package */
            struct apt_change *change = &changes->list[i];
            if (strcspn(change->name, ":") == strlen(name) && starts_with(change->name, name) &&
                streq(change->version, version)) {
                change->installed = installed;
            }
        }
        installed = 0;
        cau_replace(&name, NULL);
        cau_replace(&version, NULL);
    }
}

/* ---- names, origins ---- */

bool apt_origin_is_security(const char *origins)
{
    STRV list = {0};
    strv_split(&list, origins, ",");
    for (uint32_t i = 0; i < list.count; i++) {
        const char *origin = list.list[i] + strspn(list.list[i], " ");
        if (starts_with(origin, "Debian-Security:") || ends_with(origin, "-security")) {
            return true;
        }
    }
    return false;
}

bool apt_is_kernel(const char *name)
{
    static const char *const patterns[] = {"linux-image-[0-9]*", "linux-image-unsigned-[0-9]*",
                                           "pve-kernel-[0-9]*", "proxmox-kernel-[0-9]*",
                                           "raspberrypi-kernel"};
    return pkg_fits_one(patterns, ARRAY_SIZE(patterns), name) && strstr(name, "-dbg") == NULL;
}

bool apt_name_wants_restart(const char *name)
{
    static const char *const patterns[] = {
        "linux-image-*",
        "linux-modules-*",
        "intel-microcode",
        "amd64-microcode",
        "libc6",
        "systemd",
        "dbus",
        "dbus-daemon",
    };
    return apt_is_kernel(name) || pkg_fits_one(patterns, ARRAY_SIZE(patterns), name);
}

bool apt_id_scan(const char *id, char **ret_name, char **ret_version)
{
    static const char name_bytes[] = "abcdefghijklmnopqrstuvwxyz0123456789+.-:";
    static const char version_bytes[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.+:~-";
    size_t name = strspn(id, name_bytes);
    const char *version = id + name + 1;
    bool good = name > 0 && id[name] == '=' && strchr("+.-:", id[0]) == NULL;
    size_t size = good ? strspn(version, version_bytes) : 0;
    /* apt takes a minus at the end as "remove it" */
    good = good && size > 0 && version[size] == '\0' && version[size - 1] != '-' &&
           version[0] >= '0' && version[0] <= '9';
    if (good) {
        *ret_name = xstrndup(id, name);
        *ret_version = xstrndup(version, size);
    }
    return good;
}
