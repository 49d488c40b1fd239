/* The steps of one op on an open file or block device. */
#ifndef QF_LANE_STEPS_H
#define QF_LANE_STEPS_H

#include "lane_frames.h"
#include "lane_target.h"

/* Whether every step is aligned and within `size` bytes; if not, the outcome names the step. */
bool lane_steps_fit(const struct lane_request *request, uint64_t size, struct lane_outcome *outcome);

/* Whether nobody reads the responses any more. */
bool lane_abandoned(int answers);

/* Runs the steps in order; the outcome names the first that failed. `answers` is the descriptor that carries the
 * responses; a step is not begun once nobody reads it. */
void lane_steps_run(const struct lane_request *request, struct lane_open *open, int answers,
                    struct lane_outcome *outcome);

#endif
