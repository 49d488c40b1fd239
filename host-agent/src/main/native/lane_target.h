/* The file or block device of one quorum storage. */
#ifndef QF_LANE_TARGET_H
#define QF_LANE_TARGET_H

#include <stdbool.h>
#include <stdint.h>

#include "lane_frames.h"

struct lane_target {
    const char *path;
    const char *mount; /* NULL: the path is a block device, nothing has to be mounted */
    bool keep_open;
    int64_t slow_open_ns; /* with keep_open: a file stays open while resolving its path takes this long */
};

struct lane_open {
    int fd;
    uint64_t size;
    bool direct; /* O_DIRECT was accepted */
    bool block_device;
    bool fuse;
    bool nfs;
    unsigned failures; /* ops in a row that got EIO while the storage answered lookups */
    uint64_t mount_id;
    uint64_t device;
    uint64_t inode;
    unsigned char head[LANE_HEAD]; /* as last read through this descriptor */
    int64_t head_fresh_until_ns;
};

/* Fills `open` and returns 0, or returns LANE_NOT_MOUNTED or LANE_CANNOT_OPEN with outcome->text set. */
int32_t lane_target_open(const struct lane_target *target, struct lane_open *open, struct lane_outcome *outcome);

/* Whether the mount of an open file is still on the mount directory. Sends no request to the storage. */
bool lane_target_same_mount(const struct lane_target *target, const struct lane_open *kept);

/* 0 if the path still leads to the open file, at the same size; ESTALE if it leads to another; else the errno of the
 * lookup. Blocks with the storage. */
int lane_target_check_path(const struct lane_target *target, const struct lane_open *kept);

#endif
