/* The part of a view that describes the cluster as a whole: merging and comparing it. */
#ifndef REAL_VIEW_CLUSTER_H
#define REAL_VIEW_CLUSTER_H

#include "core/view.h"

/* Merges the votes that a second observer of the same ring reports. */
void view_merge_votes(struct cau_votes *votes, const struct cau_votes *other);

/* Compares everything but the nodes and the time. */
bool view_same_cluster(const struct cau_view *a, const struct cau_view *b);

#endif
