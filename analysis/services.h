/* The downtime of services on the page, in the text, and in the timeline. */
#ifndef ANALYSIS_SERVICES_H
#define ANALYSIS_SERVICES_H

#include "analysis/plot.h"

/* The style class of the run's status: never green after unexpected downtime. */
const char *services_status_class(const struct run *run);

/* "planned move, from n1 to n2": what an outage was, malloc'd. */
char *services_describe_outage(const struct run_outage *outage);

/* For the top of the page: rows of its <dl> that name the services with the longest times. */
void services_html_summary(FILE *to, const struct run *run);
/* The tables of services and of their outages. */
void services_html_tables(FILE *to, const struct run *run);

/* "down 8 s in 2 outages (forecast 6 s), no spare copy 4 min 10 s", malloc'd. */
char *services_describe(const struct run_service *service);
void services_text(FILE *to, const struct run *run);

enum service_bar {
    SERVICE_BAR_UP,
    SERVICE_BAR_NO_SPARE,
    SERVICE_BAR_DOWN,
    SERVICE_BAR_UNEXPECTED,
    SERVICE_BARS
};

/* The lanes of the run's first `count` services, in the timeline's units. */
struct service_lanes {
    size_t count;
    double top, height;
    double least_width; /* of an outage, which may be shorter than a pixel */
};

/* Writes the boxes of one kind as "x1 x2 top bottom", unless `data` is NULL. Returns how many. */
size_t services_bars(FILE *data, const struct run *run, const struct plot_axis *axis,
                     const struct service_lanes *lanes, enum service_bar kind);

#endif
