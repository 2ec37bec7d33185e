/* The generated platform: one star of access links per site, stars joined pairwise.
 *
 * SimGrid has no star in XML; its "Cluster" zone with explicit links is one. Latencies are all
 * zero: SimGrid would weigh flows by them (near ones get more), and the shares would not be
 * max-min. The engine lets the latency pass itself, in integers. Hosts have the names of
 * their nodes, in which XML needs nothing escaped. Zones and routers share a namespace with hosts,
 * so their names have a space, which a node's name cannot have. */
#include "sim/engine/platform.h"

#include "core/util/text.h"
#include "sim/engine/way.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

const char *sim_platform_host(const struct scenario *scenario, uint32_t place)
{
    if (place != SIM_PLACE_REPOSITORY(scenario)) {
        return scenario->nodes[place].name;
    }
    if (scenario->platform.given) {
        return scenario->platform.repository;
    }
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        if (strcmp(scenario->nodes[node].name, "repository") == 0) {
            return "the repository";
        }
    }
    return "repository";
}

char *sim_platform_access(char *ret, const struct scenario *scenario, uint32_t place)
{
    if (place == SIM_PLACE_REPOSITORY(scenario)) {
        snprintf(ret, SIM_PLATFORM_NAME, "access-repository");
    } else {
        snprintf(ret, SIM_PLATFORM_NAME, "access-n%" PRIu32, place);
    }
    return ret;
}

char *sim_platform_pair(char *ret, uint32_t site_a, uint32_t site_b)
{
    uint32_t low = site_a < site_b ? site_a : site_b, high = site_a < site_b ? site_b : site_a;
    snprintf(ret, SIM_PLATFORM_NAME, "pair-%" PRIu32 "-%" PRIu32, low, high);
    return ret;
}

double sim_platform_speed(const struct scenario *scenario, uint32_t node)
{
    return fmax(1.0, round(scenario->nodes[node].speed * 1e9));
}

static void write_link(struct cau_text *text, const struct scenario *scenario, const char *name,
                       uint64_t bandwidth)
{
    cau_text_printf(text, "<link id=\"%s\" bandwidth=\"%" PRIu64 "Bps\" latency=\"0s\"%s/>\n", name,
                    bandwidth, scenario->sharing ? "" : " sharing_policy=\"FATPIPE\"");
}

static void write_site(struct cau_text *text, const struct scenario *scenario, uint32_t site)
{
    char access[SIM_PLATFORM_NAME];
    cau_text_printf(text,
                    "<zone id=\"site %" PRIu32
                    "\" routing=\"Cluster\">\n<router id=\"router %" PRIu32 "\"/>\n",
                    site, site);
    /* The file's grammar wants all hosts, then all links, then which belongs to which. */
    for (int part = 0; part < 3; part++) {
        for (uint32_t place = 0; place <= SIM_PLACE_REPOSITORY(scenario); place++) {
            bool repository = place == SIM_PLACE_REPOSITORY(scenario);
            if (sim_place_site(scenario, place) != site) {
                continue;
            }
            const char *host = sim_platform_host(scenario, place);
            sim_platform_access(access, scenario, place);
            if (part == 0) {
                cau_text_printf(text, "<host id=\"%s\" speed=\"%.0ff\"/>\n", host,
                                repository ? 1e9 : sim_platform_speed(scenario, place));
            } else if (part == 1) {
                write_link(text, scenario, access,
                           repository ? scenario->repository_bandwidth
                                      : scenario->sites[site].bandwidth);
            } else {
                cau_text_printf(text, "<host_link id=\"%s\" up=\"%s\" down=\"%s\"/>\n", host,
                                access, access);
            }
        }
    }
    cau_text_say(text, "</zone>\n");
}

static void write_pairs(struct cau_text *text, const struct scenario *scenario)
{
    char name[SIM_PLATFORM_NAME];
    for (uint32_t a = 0; a < scenario->site_count; a++) {
        snprintf(name, sizeof name, "uplink-%" PRIu32, a);
        write_link(text, scenario, name, scenario->sites[a].uplink);
        for (uint32_t b = a + 1; b < scenario->site_count; b++) {
            write_link(text, scenario, sim_platform_pair(name, a, b),
                       sim_way_pair(scenario, a, b).bandwidth);
        }
    }
    for (uint32_t a = 0; a < scenario->site_count; a++) {
        for (uint32_t b = a + 1; b < scenario->site_count; b++) {
            cau_text_printf(text,
                            "<zoneRoute src=\"site %" PRIu32 "\" dst=\"site %" PRIu32
                            "\" gw_src=\"router %" PRIu32 "\" gw_dst=\"router %" PRIu32
                            "\"><link_ctn id=\"uplink-%" PRIu32
                            "\"/><link_ctn id=\"%s\"/><link_ctn id=\"uplink-%" PRIu32
                            "\"/></zoneRoute>\n",
                            a, b, a, b, a, sim_platform_pair(name, a, b), b);
        }
    }
}

static void write_platform(struct cau_text *text, const struct scenario *scenario)
{
    cau_text_say(text, "<?xml version=\"1.0\"?>\n"
                       "<!DOCTYPE platform SYSTEM \"https://simgrid.org/simgrid.dtd\">\n"
                       "<platform version=\"4.1\">\n<config>\n"
                       "<prop id=\"network/model\" value=\"CM02\"/>\n"
                       "<prop id=\"network/crosstraffic\" value=\"no\"/>\n"
                       "<prop id=\"network/TCP-gamma\" value=\"0\"/>\n"
                       "</config>\n<zone id=\"all sites\" routing=\"Full\">\n");
    for (uint32_t site = 0; site < scenario->site_count; site++) {
        write_site(text, scenario, site);
    }
    write_pairs(text, scenario);
    cau_text_say(text, "</zone>\n</platform>\n");
}

char *sim_platform_xml(const struct scenario *scenario)
{
    struct cau_text text;
    if (scenario->platform.given) {
        return xstrdup(scenario->platform.xml);
    }
    cau_text_init(&text);
    write_platform(&text, scenario);
    return cau_text_take(&text);
}
