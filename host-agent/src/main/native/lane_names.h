/* An NFS client answers from its cache of names for up to a minute, also for a name that was missing. */
#ifndef QF_LANE_NAMES_H
#define QF_LANE_NAMES_H

#include "lane_target.h"

/* Makes the next lookup of the path see what other hosts have changed. Opens no file. Returns 0 or an errno. */
int lane_names_refresh(const struct lane_target *target);

/* The same, more thoroughly, for a path that was not found. */
void lane_names_search(const struct lane_target *target);

#endif
