/* What apt, dpkg and needrestart say when something is wrong, taken apart: see apt.h. */
#include "real-backend/node/apt/apt.h"

#include "real-backend/node/packages/restart.h"

#include <stdlib.h>
#include <string.h>

#define REASON_MAX 512u /* bytes of what dpkg says about a failure */

char *apt_parse_error(const char *errors)
{
    const char *line;
    size_t size;
    while (next_line(&errors, &line, &size)) {
        if (starts_with_n(line, size, "E: ")) {
            return plugin_words(line + 3, size - 3, PLUGIN_TEXT_MAX / 2, true);
        }
        if (starts_with_n(line, size, "dpkg: error: ")) {
            return plugin_words(line, size, PLUGIN_TEXT_MAX / 2, true);
        }
    }
    return NULL;
}

char *apt_parse_unmet(const char *output)
{
    static const char heading[] = "The following packages have unmet dependencies:\n";
    const char *begin = strstr(output, heading), *end;
    if (begin == NULL) {
        return NULL;
    }
    begin += sizeof(heading) - 1;
    for (end = begin; *end == ' ';) {
        end += strcspn(end, "\n");
        end += *end == '\n' ? 1 : 0;
    }
    return plugin_words(begin, (size_t)(end - begin), REASON_MAX, true);
}

/* The package of "dpkg: error processing package NAME (--configure):" or of "... archive
 * /path/NAME_VERSION_ARCH.deb (--unpack):"; its bytes, 0 when the line is neither. */
static size_t failed_name(const char *line, size_t size, const char **ret)
{
    static const char package[] = "dpkg: error processing package ";
    static const char archive[] = "dpkg: error processing archive ";
    if (starts_with_n(line, size, package)) {
        *ret = line + sizeof(package) - 1;
        return strcspn(*ret, " \n");
    }
    if (!starts_with_n(line, size, archive)) {
        return 0;
    }
    *ret = line + sizeof(archive) - 1;
    const char *end = *ret + strcspn(*ret, " \n");
    for (const char *at = *ret; at < end; at++) {
        if (*at == '/') {
            *ret = at + 1;
        }
    }
    return strcspn(*ret, "_ \n");
}

static int32_t status_in(const char *line, size_t size)
{
    static const char words[] = "exit status ";
    const char *found = memmem(line, size, words, sizeof(words) - 1);
    return found == NULL ? 0 : (int32_t)strtol(found + sizeof(words) - 1, NULL, 10);
}

void apt_parse_failures(struct apt_failures *ret, const char *errors)
{
    const char *line, *said = errors; /* what a script says begins after the failure before */
    size_t size;
    *ret = (struct apt_failures){0};
    while (next_line(&errors, &line, &size)) {
        const char *name;
        size_t length = failed_name(line, size, &name);
        if (length == 0) {
            continue;
        }
        struct apt_failure failure = {
            .name = xstrndup(name, length),
            .log = plugin_log(said, (size_t)(line - said)),
        };
        if (next_line(&errors, &line, &size)) {
            failure.reason = plugin_words(line, size, REASON_MAX, true);
            failure.error = status_in(line, size);
        }
        *ARRAY_APPEND(ret->list, ret->count) = failure;
        said = errors;
    }
}

struct apt_failure *apt_failure_find(const struct apt_failures *failures, const char *name)
{
    size_t plain = strcspn(name, ":");
    for (uint32_t i = failures->count; i-- > 0;) {
        const char *failed = failures->list[i].name;
        if (strcspn(failed, ":") == plain && memcmp(failed, name, plain) == 0) {
            return &failures->list[i];
        }
    }
    return NULL;
}

char *apt_failure_cause(const struct apt_failure *failure)
{
    const char *reason = wire_text(failure->reason), *log = wire_text(failure->log);
    bool told_before =
        strstr(reason, "script subprocess") != NULL || strstr(reason, "dependency") != NULL;
    if (*log == '\0' || !told_before) {
        return xstrdup(reason); /* dpkg itself could not go on */
    }
    CAU_OWNED char *cause = plugin_cause(log);
    return xasprintf("%s (%s)", cause, reason);
}

void apt_failures_done(struct apt_failures *failures)
{
    for (uint32_t i = 0; i < failures->count; i++) {
        free(failures->list[i].name);
        free(failures->list[i].reason);
        free(failures->list[i].log);
    }
    free(failures->list);
    *failures = (struct apt_failures){0};
}

char *apt_parse_stale_services(const char *output)
{
    static const char service[] = "NEEDRESTART-SVC: ";
    STRV services = {0};
    const char *line;
    size_t size;
    while (next_line(&output, &line, &size)) {
        if (starts_with_n(line, size, service)) {
            strv_add_n(&services, line + sizeof(service) - 1, size - sizeof(service) + 1);
        }
    }
    return pkg_services_reason(&services);
}

/* NEEDRESTART-KSTA: 2 and 3 a kernel that is newer than the running one; -UCSTA: 2 new microcode.
 */
char *apt_parse_needrestart(const char *output)
{
    CAU_OWNED char *services = apt_parse_stale_services(output);
    const char *line, *kernel = NULL;
    size_t size;
    while (next_line(&output, &line, &size)) {
        if (starts_with_n(line, size, "NEEDRESTART-KSTA: 2") ||
            starts_with_n(line, size, "NEEDRESTART-KSTA: 3")) {
            kernel = "a newer kernel is installed than the one that runs";
        } else if (starts_with_n(line, size, "NEEDRESTART-UCSTA: 2")) {
            kernel = kernel == NULL ? "newer microcode is installed than what runs" : kernel;
        }
    }
    if (kernel == NULL && services == NULL) {
        return NULL;
    }
    return xasprintf("%s%s%s", wire_text(kernel), kernel != NULL && services != NULL ? "; " : "",
                     wire_text(services));
}
