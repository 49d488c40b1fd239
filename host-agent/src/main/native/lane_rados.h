/* A quorum storage that is one object in a Ceph pool. */
#ifndef QF_LANE_RADOS_H
#define QF_LANE_RADOS_H

#include "lane_frames.h"

#define LANE_MAX_WRITERS 2

struct lane_rados {
    const char *conf;
    const char *user;
    const char *keyring; /* NULL: Ceph finds it */
    const char *pool;
    const char *object;
    const char *timeout;                   /* seconds */
    const char *writers[LANE_MAX_WRITERS]; /* attributes of the object that hold this lane's token */
    unsigned writer_count;
};

/* Runs all writes of the op as one atomic request, then all reads as another. What was never written reads as zeros.
 * Never fails itself: the outcome says what happened. */
void lane_rados_run(const struct lane_rados *target, const struct lane_request *request, int answers,
                    struct lane_outcome *outcome);

#endif
