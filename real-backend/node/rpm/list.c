/* Lists of rpm packages, their names and the order of their versions: see rpm.h. */
#include "real-backend/node/rpm/rpm.h"

#include "core/driver/advisories.h"

#include <ctype.h>

#define DIGITS  "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* ---- lists ---- */

struct rpm_package *rpm_add(struct rpm_list *to, const char *name, const char *arch,
                            const char *version)
{
    version += starts_with(version, "0:") ? 2 : 0;
    struct rpm_package *package = ARRAY_APPEND(to->list, to->count);
    *package = (struct rpm_package){
        .name = xstrdup(name),
        .arch = xstrdup(arch),
        .version = xstrdup(version),
        .key = xasprintf("%s.%s", name, arch),
        .id = xasprintf("%s.%s=%s", name, arch, version),
    };
    return package;
}

void rpm_add_copy(struct rpm_list *to, const struct rpm_package *package)
{
    rpm_add(to, package->name, package->arch, package->version);
}

static bool consists_of(const char *text, const char *bytes)
{
    return isalnum((unsigned char)*text) && text[strspn(text, bytes)] == '\0';
}

bool rpm_add_id(struct rpm_list *to, const char *id)
{
    CAU_OWNED char *name = xstrndup(id, strcspn(id, "="));
    const char *equals = strchr(id, '=');
    char *dot = strrchr(name, '.');
    if (equals == NULL || dot == NULL || !consists_of(name, LETTERS DIGITS "._+-") ||
        !consists_of(equals + 1, LETTERS DIGITS "._+-~^:")) {
        return false;
    }
    *dot = '\0';
    rpm_add(to, name, dot + 1, equals + 1);
    return true;
}

void rpm_add_lines(struct rpm_list *to, const char *text)
{
    const char *line;
    size_t size;
    while (next_line(&text, &line, &size)) {
        CAU_OWNED char *id = xstrndup(line, size);
        rpm_add_id(to, id);
    }
}

bool rpm_has(const struct rpm_list *in, const char *id)
{
    for (uint32_t i = 0; i < in->count; i++) {
        if (strcmp(in->list[i].id, id) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_same(const struct rpm_package *a, const struct rpm_package *b)
{
    return strcmp(a->name, b->name) == 0 &&
           (strcmp(a->arch, b->arch) == 0 || strcmp(a->arch, "noarch") == 0 ||
            strcmp(b->arch, "noarch") == 0);
}

const struct rpm_package *rpm_newest(const struct rpm_list *in, const struct rpm_package *like)
{
    const struct rpm_package *newest = NULL;
    for (uint32_t i = 0; i < in->count; i++) {
        const struct rpm_package *package = &in->list[i];
        if (is_same(package, like) &&
            (newest == NULL || rpm_compare(package->version, newest->version) > 0)) {
            newest = package;
        }
    }
    return newest;
}

void rpm_list_done(struct rpm_list *packages)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        free(packages->list[i].name);
        free(packages->list[i].arch);
        free(packages->list[i].version);
        free(packages->list[i].key);
        free(packages->list[i].id);
        free(packages->list[i].advisory);
    }
    free(packages->list);
    *packages = (struct rpm_list){0};
}

static bool is_new_fix(const struct rpm_package *fix, const struct rpm_package *here,
                       const struct rpm_package *package)
{
    return is_same(fix, package) && rpm_compare(here->version, fix->version) < 0 &&
           rpm_compare(fix->version, package->version) <= 0;
}

bool rpm_brings_fix(const struct rpm_package *package, const struct rpm_list *installed,
                    const struct rpm_list *fixes)
{
    const struct rpm_package *here = rpm_newest(installed, package);
    for (uint32_t i = 0; here != NULL && i < fixes->count; i++) {
        if (is_new_fix(&fixes->list[i], here, package)) {
            return true;
        }
    }
    return false;
}

char *rpm_join_advisories(const struct rpm_package *package, const struct rpm_list *installed,
                          const struct rpm_list *fixes)
{
    const struct rpm_package *here = rpm_newest(installed, package);
    STRV ids = {0};
    for (uint32_t i = 0; here != NULL && i < fixes->count; i++) {
        if (is_new_fix(&fixes->list[i], here, package)) {
            strv_add(&ids, fixes->list[i].advisory);
        }
    }
    return cau_advisories_join(&ids);
}

/* Is the package named after the version of a kernel? "kpatch-patch-5_14_0-70_13_1" and
 * "kmod-zfs-5.14.0-70.13.1.el9_0.x86_64" are both of 5.14.0-70.13.1.el9_0. */
static bool is_built_for(const char *name, const struct rpm_package *kernel)
{
    const char *version = rpm_without_epoch(kernel->version), *tag = strstr(version, ".el");
    CAU_OWNED char *wanted = xasprintf(
        "-%.*s_", (int)(tag == NULL ? strlen(version) : (size_t)(tag - version)), version);
    CAU_OWNED char *plain = xasprintf("%s_", name);
    for (char *dot; (dot = strchr(wanted, '.')) != NULL || (dot = strchr(plain, '.')) != NULL;) {
        *dot = '_';
    }
    return strstr(plain, wanted) != NULL;
}

static bool makes_way(const struct rpm_plan *plan, const struct rpm_package *removed)
{
    for (uint32_t i = 0; i < plan->removed.count; i++) {
        const struct rpm_package *old = &plan->removed.list[i];
        if ((old == removed || is_built_for(removed->name, old)) &&
            rpm_newest(&plan->changes, old) != NULL) {
            return true;
        }
    }
    return false;
}

void rpm_plan_losses(struct strv *ret, const struct rpm_plan *plan)
{
    for (uint32_t i = 0; i < plan->removed.count; i++) {
        if (!makes_way(plan, &plan->removed.list[i])) {
            strv_add(ret, plan->removed.list[i].name);
        }
    }
}

void rpm_plan_done(struct rpm_plan *plan)
{
    rpm_list_done(&plan->changes);
    rpm_list_done(&plan->removed);
    rpm_list_done(&plan->skipped);
    strv_clear(&plan->replacing);
    *plan = (struct rpm_plan){0};
}

/* ---- versions ---- */

/* The parts of a version, oldest first. DASH ends the version and begins the release. */
enum part { TILDE, END, DASH, CARET, WORD, NUMBER };

static enum part next_part(const char **at, size_t *ret_size)
{
    *at += strcspn(*at, LETTERS DIGITS "~-^");
    if (isdigit((unsigned char)**at)) {
        *at += strspn(*at, "0");
        *ret_size = strspn(*at, DIGITS);
        return NUMBER;
    }
    if (isalpha((unsigned char)**at)) {
        *ret_size = strspn(*at, LETTERS);
        return WORD;
    }
    *ret_size = 1;
    return **at == '~' ? TILDE : **at == '-' ? DASH : **at == '^' ? CARET : END;
}

const char *rpm_without_epoch(const char *version)
{
    const char *colon = strchr(version, ':');
    return colon == NULL ? version : colon + 1;
}

static unsigned long epoch_of(const char *version)
{
    return strchr(version, ':') == NULL ? 0 : strtoul(version, NULL, 10);
}

int rpm_compare(const char *a, const char *b)
{
    int order = (epoch_of(a) > epoch_of(b)) - (epoch_of(a) < epoch_of(b));
    a = rpm_without_epoch(a);
    b = rpm_without_epoch(b);
    while (order == 0) {
        size_t a_size, b_size;
        enum part a_part = next_part(&a, &a_size), b_part = next_part(&b, &b_size);
        if (a_part != b_part || a_part == END) {
            return (int)a_part - (int)b_part;
        }
        int longer = (a_size > b_size) - (a_size < b_size);
        order = strncmp(a, b, a_size < b_size ? a_size : b_size);
        if (order == 0 || (a_part == NUMBER && longer != 0)) {
            order = longer;
        }
        a += a_size;
        b += b_size;
    }
    return order;
}
