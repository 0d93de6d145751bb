/* page_ring.h -- Where each node stands in the picture of the cluster (plots/page/page_ring.js).
 *
 *   places         for each node: enum page_place
 *   hasViolation   whether the page opens at a violation
 */
#ifndef PLOTS_PAGE_PAGE_RING_H
#define PLOTS_PAGE_PAGE_RING_H

#include "plots/page/page_data.h"

enum page_place {
    PAGE_PLACE_RING,
    PAGE_PLACE_OUTSIDE, /* a client */
    PAGE_PLACE_NONE,    /* a server that no client uses, while the clients run a protocol among themselves */
};

void page_add_places(struct page_data *data);

/* The role in the name of an own protocol's node, in a new string: "server" for "server-2". */
char *page_role_of(const struct record *record, guint node);

#endif
