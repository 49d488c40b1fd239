/* One op on a file or block device: when the descriptor is opened, reused and closed. */
#ifndef QF_LANE_FILE_H
#define QF_LANE_FILE_H

#include "lane_frames.h"
#include "lane_target.h"

/* Runs the op and stamps its times. Never fails itself: the outcome says what happened. */
void lane_file_run(const struct lane_target *target, const struct lane_request *request, int answers,
                   struct lane_outcome *outcome);

#endif
