/* The mount that an open descriptor is on. The answers are the kernel's own: no remote server is asked. */
#ifndef QF_LANE_MOUNT_H
#define QF_LANE_MOUNT_H

#include <stdbool.h>
#include <stdint.h>

/* Its id and, unless root is NULL, whether the descriptor is that mount's root. False: errno. */
bool mount_of(int fd, uint64_t *id, bool *root);

#endif
