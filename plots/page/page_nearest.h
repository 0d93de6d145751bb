/* page_nearest.h -- Chooses what is nearest to the moments of a page, when not everything fits. */
#ifndef PLOTS_PAGE_PAGE_NEAREST_H
#define PLOTS_PAGE_PAGE_NEAREST_H

#include "plots/page/page_data.h"

/* How far a stretch of time is from the nearest moment; 0 if it contains one.  `until_ns` may be RECORD_NEVER. */
int64_t page_stretch_distance(const struct page_data *data, int64_t from_ns, int64_t until_ns);

/* The largest of the `most` smallest distances (int64_t), which it sorts.  RECORD_NEVER if there are no more. */
int64_t page_radius_of(GArray *distances, guint most);

#endif
