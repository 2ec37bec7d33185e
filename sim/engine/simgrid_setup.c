/* See simgrid_setup.h.
 *
 * SimGrid aborts the process if it rejects a platform, or if a transfer has no route. A user's
 * platform is therefore first loaded in a child process, which sends one byte over every route that
 * a run can use. If the child dies, its last output becomes the error message. */
#include "sim/engine/simgrid_setup.h"

#include "core/util/owned.h"
#include "core/util/strv.h"
#include "sim/engine/platform.h"

#include <errno.h>
#include <math.h>
#include <signal.h>
#include <simgrid/link.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#define NO_BANDWIDTH "a link on it has no bandwidth"

/* Shared with the child, which describes in `problem` what is wrong if it does not get further. */
struct probe {
    const struct scenario *scenario;
    sg_host_t *hosts; /* by place; only in the child */
    char problem[1024];
    bool explained; /* `problem` needs no reason from SimGrid */
    bool passed;
    double slowest, fastest; /* the speeds of the nodes' hosts, in flop/s */
};

static struct probe *the_probe; /* an actor has no other way to find it */

/* Writes the platform to a new file in TMPDIR or /tmp. Returns its path (malloc'd), or NULL. */
static char *write_temporary(const struct scenario *scenario, char **reterr_why)
{
    const char *folder = getenv("TMPDIR");
    CAU_OWNED char *text =
        scenario->platform.given ? xstrdup(scenario->platform.loaded) : sim_platform_xml(scenario);
    char *path = xasprintf("%s/caucus-platform-XXXXXX", folder && *folder ? folder : "/tmp");
    int fd = mkstemp(path);
    bool written = fd >= 0 && dprintf(fd, "%s", text) >= 0;
    if (fd >= 0 && close(fd) == 0 && written) {
        return path;
    }
    *reterr_why = xasprintf("%s: cannot write the platform for SimGrid: %s", path, strerror(errno));
    if (fd >= 0) {
        unlink(path);
    }
    free(path);
    return NULL;
}

static void load_platform(const struct scenario *scenario, const char *factory, const char *path)
{
    static const char *const models[] = {SCENARIO_NETWORK_MODELS};
    STRV arguments = {0};
    strv_split(&arguments,
               "caucus --log=root.fmt:%m%n --log=no_loc "
               "--cfg=contexts/guard-size:0 " SIM_SIMGRID_PRECISION,
               " ");
    strv_addf(&arguments, "--log=root.thres:%s", the_probe != NULL ? "error" : "critical");
    /* Routes are computed on the stack of the actor that sends, recursively for nested zones. */
    strv_addf(&arguments, "--cfg=contexts/stack-size:%d", scenario->platform.given ? 128 : 32);
    if (factory != NULL) {
        strv_addf(&arguments, "--cfg=contexts/factory:%s", factory);
    }
    if (scenario->platform.given && scenario->platform.network_model != 0) {
        strv_addf(&arguments, "--cfg=network/model:%s", models[scenario->platform.network_model]);
    }
    int argc = (int)arguments.count;
    CAU_OWNED char **argv = xmemdup(arguments.list, arguments.count + 1, sizeof *argv);
    simgrid_init(&argc, argv); /* it removes what it has parsed from argv */
    simgrid_load_platform(path);
    simgrid_run_until(0); /* seals the platform, so that forked children need not */
}

/* A node's name has `_` where the name of its host has a space. */
static bool stands_for(const char *name, const char *host)
{
    while (*name != '\0' && *name == (*host == ' ' ? '_' : *host)) {
        name++;
        host++;
    }
    return *name == '\0' && *host == '\0';
}

sg_host_t *sim_setup_hosts(const struct scenario *scenario)
{
    sg_host_t *hosts = xcalloc(SIM_PLACE_REPOSITORY(scenario) + 1, sizeof(sg_host_t));
    CAU_OWNED sg_host_t *all = NULL;
    size_t count = 0;
    for (uint32_t place = 0; place <= SIM_PLACE_REPOSITORY(scenario); place++) {
        const char *name = sim_platform_host(scenario, place);
        hosts[place] = sg_host_by_name(name);
        if (hosts[place] == NULL && all == NULL) {
            count = sg_host_count();
            all = count > 0 ? sg_host_list() : NULL;
        }
        for (size_t i = 0; hosts[place] == NULL && i < count; i++) {
            hosts[place] = stands_for(name, sg_host_get_name(all[i])) ? all[i] : NULL;
        }
    }
    return hosts;
}

/* ---- the child ---- */

#define SET_PROBLEM(...) snprintf(the_probe->problem, sizeof the_probe->problem, __VA_ARGS__)

static void send_byte(uint32_t from, uint32_t to)
{
    sg_host_t source = the_probe->hosts[from], target = the_probe->hosts[to];
    SET_PROBLEM("has no usable route from \"%s\" to \"%s\"", sg_host_get_name(source),
                sg_host_get_name(target));
    /* On some routes, SimGrid ignores such a link instead of failing. */
    if (sg_link_count() > 0 && sg_host_get_route_bandwidth(source, target) == 0) {
        fputs(NO_BANDWIDTH "\n", stderr);
        _exit(1);
    }
    sg_host_sendto(source, target, 1);
}

/* Marks the nodes between which some role can migrate. */
static void find_migration_ends(const struct scenario *scenario, bool *ends)
{
    for (uint32_t r = 0; r < scenario->role_count; r++) {
        const struct scenario_role *role = &scenario->roles[r];
        if (role->size == 0) {
            continue;
        }
        ends[role->node] = true;
        for (uint32_t i = 0; i < role->node_count; i++) {
            ends[role->nodes[i]] = true;
        }
        if (role->node_count == 0) {
            memset(ends, true, scenario->node_count);
            return;
        }
    }
}

static void try_routes(int argc, char **argv)
{
    const struct scenario *scenario = the_probe->scenario;
    CAU_OWNED bool *ends = xcalloc(scenario->node_count, sizeof *ends);
    (void)argc;
    (void)argv;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        send_byte(SIM_PLACE_REPOSITORY(scenario), node);
    }
    find_migration_ends(scenario, ends);
    for (uint32_t from = 0; from < scenario->node_count; from++) {
        for (uint32_t to = 0; ends[from] && to < scenario->node_count; to++) {
            if (ends[to] && from != to) {
                send_byte(from, to);
            }
        }
    }
    the_probe->passed = true;
}

/* Names the first few hosts, so that the user sees how they are spelled. */
static void describe_missing_host(const char *name, const char *purpose)
{
    size_t count = sg_host_count();
    CAU_OWNED sg_host_t *hosts = count > 0 ? sg_host_list() : NULL;
    CAU_TEXT(names);
    for (size_t i = 0; i < count && i < 3; i++) {
        cau_text_item(&names, ", ", "\"%s\"", sg_host_get_name(hosts[i]));
    }
    SET_PROBLEM("has no host \"%s\" for %s; it has %zu host%s%s%s%s", name, purpose, count,
                count == 1 ? "" : "s", count > 0 ? ": " : "", names.data, count > 3 ? ", ..." : "");
}

static bool has_hosts(const struct scenario *scenario)
{
    for (uint32_t place = 0; place <= SIM_PLACE_REPOSITORY(scenario); place++) {
        const char *name = sim_platform_host(scenario, place);
        bool is_node = place < scenario->node_count;
        sg_host_t host = the_probe->hosts[place];
        if (host == NULL) {
            describe_missing_host(name, is_node ? "the node of that name" : "platform.repository");
            return false;
        }
        if (is_node && !(sg_host_get_speed(host) > 0)) {
            SET_PROBLEM("the host \"%s\" needs a speed greater than 0", name);
            return false;
        }
        if (is_node) {
            double speed = sg_host_get_speed(host);
            the_probe->slowest = place == 0 ? speed : fmin(the_probe->slowest, speed);
            the_probe->fastest = fmax(the_probe->fastest, speed);
        }
    }
    STRV traced = {0};
    strv_split(&traced, scenario->platform.traced != NULL ? scenario->platform.traced : "", "\n");
    for (uint32_t i = 0; i < traced.count; i++) {
        if (sg_host_by_name(traced.list[i]) == NULL) {
            describe_missing_host(traced.list[i], "a <trace_connect>");
            return false;
        }
    }
    return true;
}

_Noreturn static void run_probe(const char *path, int output)
{
    const struct scenario *scenario = the_probe->scenario;
    char name[] = "probe";
    char *argv[] = {name, NULL};
    dup2(output, STDOUT_FILENO);
    dup2(output, STDERR_FILENO);
    setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    SET_PROBLEM("SimGrid rejects it");
    load_platform(scenario, NULL, path);
    the_probe->hosts = sim_setup_hosts(scenario);
    if (has_hosts(scenario)) {
        sg_actor_create(name, the_probe->hosts[SIM_PLACE_REPOSITORY(scenario)], try_routes, 1,
                        argv);
        simgrid_run();
    }
    the_probe->explained = true;
    _exit(0);
}

/* ---- the parent ---- */

/* Returns the first line of SimGrid's output that says something, without the name of its exception
 * and of the temporary file; malloc'd. */
static char *find_reason(FILE *output, const char *path)
{
    CAU_OWNED char *line = NULL;
    size_t capacity = 0;
    rewind(output);
    while (getline(&line, &capacity, output) > 0) {
        const char *reason = line + strspn(line, " "), *found = strstr(line, path);
        line[strcspn(line, "\n")] = '\0';
        if (found != NULL && found[strlen(path)] == ':') {
            return xasprintf("line %.300s", found + strlen(path) + 1);
        }
        if (starts_with(reason, "Uncaught exception") && (found = strstr(reason, ": ")) != NULL) {
            reason = found + 2;
        }
        if (starts_with(reason, "The Impossible Did Happen")) { /* a transfer that cannot end */
            reason = NO_BANDWIDTH;
        }
        if (*reason != '\0') {
            return xstrndup(reason, strnlen(reason, 300));
        }
    }
    /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): it loses track of getline's buffer */
    return xstrdup("it crashed without a message");
}

/* Returns what to do about an error of SimGrid's parser, with a leading "; ", or else "". */
static const char *find_remedy(const char *reason)
{
    static const char header[] =
        "; the file needs the line <!DOCTYPE platform SYSTEM \"https://simgrid.org/simgrid.dtd\">, "
        "followed by <platform version=\"4.1\">; `simgrid_update_xml FILE` converts older versions";
    static const char zones[] = "; a zone holds either hosts or clusters and further zones, so put "
                                "the hosts in a <zone> of "
                                "their own; routes come last in a zone";
    static const struct {
        const char *symptom, *remedy;
    } remedies[] = {
        {"Bad declaration", header},
        {"in prolog", header},
        {"TOO OLD", header},
        {"BIG FAT WARNING", header}, /* there is no version */
        {"FROM THE FUTURE", header},
        {"<host> is not allowed", zones},
        {"<cluster> is not allowed", zones},
        {"<zone> is not allowed", zones},
        {"<link> is not allowed", "; declare the links of a zone before its routes"},
        {"attribute `power'", "; since version 4 of the format, it is called speed"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(remedies); i++) {
        if (strstr(reason, remedies[i].symptom) != NULL) {
            return remedies[i].remedy;
        }
    }
    return "";
}

/* Returns NULL if the child accepts the platform at `path`, or else what is wrong (malloc'd). */
static char *probe_in_child(const char *path, FILE *output)
{
    fflush(NULL);
    pid_t child = fork();
    if (child == 0) {
        run_probe(path, fileno(output));
    }
    if (child < 0) {
        return xasprintf("cannot be checked: %s", strerror(errno));
    }
    while (waitpid(child, NULL, 0) < 0 && errno == EINTR) {
    }
    if (the_probe->passed || the_probe->explained) {
        return the_probe->passed ? NULL : xstrdup(the_probe->problem);
    }
    CAU_OWNED char *reason = find_reason(output, path);
    const char *remedy = find_remedy(reason);
    int size = (int)strlen(reason) - (*remedy != '\0' && ends_with(reason, "."));
    return xasprintf("%s: %.*s%s", the_probe->problem, size, reason, remedy);
}

/* Prints a note if the speeds of the hosts change the scenario's durations, but no note twice. */
static void note_scaling(const struct scenario *scenario)
{
    static char *printed;
    double reference = scenario->platform.reference_gflops * 1e9;
    CAU_OWNED char *least = xasprintf("%.3g", reference / the_probe->fastest);
    CAU_OWNED char *most = xasprintf("%.3g", reference / the_probe->slowest);
    CAU_OWNED char *factor =
        streq(least, most) ? xstrdup(most) : xasprintf("%s to %s", least, most);
    if (!streq(factor, "1") && !streq(factor, printed)) {
        fprintf(stderr,
                "caucus: note: the platform's host speeds multiply installation times by %s; "
                "platform.reference_gflops is the speed for which they are given, now %g\n",
                factor, scenario->platform.reference_gflops);
        cau_replace(&printed, xstrdup(factor));
    }
}

static char *probe(const struct scenario *scenario, const char *path)
{
    FILE *output = tmpfile();
    if (output == NULL) {
        return xasprintf("cannot be checked: %s", strerror(errno));
    }
    the_probe =
        mmap(NULL, sizeof *the_probe, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (the_probe == MAP_FAILED) {
        out_of_memory();
    }
    the_probe->scenario = scenario;
    char *problem = probe_in_child(path, output);
    if (problem == NULL) {
        note_scaling(scenario);
    }
    munmap(the_probe, sizeof *the_probe);
    the_probe = NULL;
    fclose(output);
    return problem;
}

/* Everything that the result of a check depends on; malloc'd. */
static char *check_inputs(const struct scenario *scenario)
{
    CAU_OWNED bool *ends = xcalloc(scenario->node_count + 1, sizeof *ends);
    struct cau_text text;
    cau_text_init(&text);
    find_migration_ends(scenario, ends);
    for (uint32_t place = 0; place <= SIM_PLACE_REPOSITORY(scenario); place++) {
        cau_text_printf(&text, "%s %d\n", sim_platform_host(scenario, place), ends[place]);
    }
    cau_text_printf(&text, "%d %g %s", scenario->platform.network_model,
                    scenario->platform.reference_gflops, scenario->platform.xml);
    return cau_text_take(&text);
}

char *sim_setup_check_platform(const struct scenario *scenario)
{
    static char *accepted; /* the inputs of the last check that passed; workers inherit it */
    char *error = NULL;
    CAU_OWNED char *inputs = scenario->platform.given ? check_inputs(scenario) : NULL;
    if (inputs == NULL || streq(inputs, accepted)) {
        return NULL;
    }
    CAU_OWNED char *path = write_temporary(scenario, &error);
    if (path == NULL) {
        return error;
    }
    CAU_OWNED char *problem = probe(scenario, path);
    unlink(path);
    if (problem == NULL) {
        cau_replace(&accepted, xstrdup(inputs));
        return NULL;
    }
    const char *file = scenario->platform.source;
    return xasprintf("platform%s%s: %s", *file != '\0' ? " " : "", file, problem);
}

char *sim_setup_simgrid(const struct scenario *scenario, const char *factory)
{
    char *error = sim_setup_check_platform(scenario);
    CAU_OWNED char *path = error == NULL ? write_temporary(scenario, &error) : NULL;
    if (path != NULL) {
        load_platform(scenario, factory, path);
        unlink(path);
    }
    return error;
}
