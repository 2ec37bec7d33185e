/* Restarts that no single package asks for: for services that run replaced files, and for a release
 * upgrade that was interrupted. See apt.h. */
#include "real-backend/node/packages/restart.h"

#include "real-backend/node/apt/apt.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/kernel.h"

#define NEEDRESTART_MS 300000
#define QUERY_MS       60000
#define RELEASE_MARK   "release-upgrade\n" /* the content of APT_BEGUN; otherwise it is empty */

static char *ask_needrestart(const struct apt_options *options, char *(*parse)(const char *output))
{
    const char *const argv[] = {"needrestart", "-b", "-r", "l", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = NEEDRESTART_MS, .steady = true};
    if (!options->common.need_restart) {
        return NULL;
    }
    bool answered = node_tool_run(&tool) == 0 && tool.status == 0;
    return answered ? parse(tool.output) : pkg_find_stale_services();
}

bool apt_wants_restart(const char *name)
{
    CAU_OWNED char *text = node_read("/var/lib/dpkg/info/%s.postinst", name);
    bool asks = text != NULL && strstr(text, "reboot-required") != NULL;
    return asks || apt_name_wants_restart(name);
}

/* dpkg knows a file only by the path in its package, which may or may not begin with /usr. */
void apt_list_owners(struct strv *ret, const struct strv *files)
{
    STRV argv = {0}, owners = {0};
    strv_split(&argv, "dpkg-query --search --", " ");
    for (uint32_t i = 0; i < files->count; i++) {
        const char *path = files->list[i];
        if (strpbrk(path, "*?[\\") == NULL) {
            path += starts_with(path, "/usr/") ? strlen("/usr") : 0;
            strv_add(&argv, path);
            strv_addf(&argv, "/usr%s", path);
        }
    }
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = QUERY_MS};
    node_tool_run(&tool); /* it fails if any path has no owner */
    for (char *rest = tool.output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *end = strstr(line, ": /");
        if (end != NULL && !starts_with(line, "diversion ") && !starts_with(line, "local ")) {
            strv_split_n(&owners, line, (size_t)(end - line), ", ");
        }
    }
    CAU_AT_END(apt_state_done) struct apt_state state = {0};
    free(apt_state_read(&state));
    for (uint32_t i = 0; i < state.count; i++) {
        if (strv_contains(&owners, state.list[i].full)) {
            strv_add(ret, state.list[i].name);
        }
    }
}

char *apt_needrestart(const struct apt_options *options)
{
    return ask_needrestart(options, kernel_restart_is_futile() ? apt_parse_stale_services
                                                               : apt_parse_needrestart);
}

bool apt_release_begun(const struct apt_options *options)
{
    CAU_OWNED char *mark = node_read(APT_BEGUN);
    /* earlier versions left the file empty for both plug-ins */
    return mark != NULL && (options->release != NULL || strcmp(mark, RELEASE_MARK) == 0);
}

void apt_mark_begun(const struct apt_options *options)
{
    node_write(APT_BEGUN,
               options->release != NULL || apt_release_begun(options) ? RELEASE_MARK : "");
}

void apt_mark_finished(void)
{
    node_unlink(APT_BEGUN);
}

static bool release_finished_by_hand(const struct apt_options *options)
{
    if (!apt_release_begun(options)) {
        return false;
    }
    CAU_OWNED char *unfinished = node_packages_unfinished();
    return unfinished == NULL;
}

/* Not needrestart's kernel and microcode: where a restart does not bring them, every run would
 * restart the node again. The helper watches /boot itself. */
char *apt_pending_restart(const struct apt_options *options)
{
    return release_finished_by_hand(options)
               ? xstrdup("an interrupted release upgrade has been finished")
               : ask_needrestart(options, apt_parse_stale_services);
}

void apt_offer_restart(const struct plugin_request *request, const struct apt_options *options)
{
    /* only an installation removes the mark of an upgrade, so that one is always offered */
    if (release_finished_by_hand(options) ||
        pkg_may_offer_restart(request, options->release != NULL ? "release-upgrade" : "apt")) {
        CAU_OWNED char *reason = apt_pending_restart(options);
        pkg_offer_restart(reason);
    }
}

void apt_answer_restart(const struct plugin_request *request, const struct apt_options *options)
{
    CAU_OWNED char *reason = request->verb == PLUGIN_STAGE ? NULL : apt_pending_restart(options);
    if (request->verb == PLUGIN_INSTALL && release_finished_by_hand(options)) {
        apt_mark_finished();
    }
    pkg_answer_restart(request, reason);
}
