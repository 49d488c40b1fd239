/* Which open files of a VM may still be written when its process is gone.
 *
 * A process that waits for a write cannot end. But the kernel's NFS client lets a killed one go and still sends the
 * write when the server is back, and an io_uring is torn down behind its process, on any storage. And dirty pages stay:
 * a close flushes no cluster file system, and a block device only if no other process or device has it open. */
#ifndef QF_HELPER_DISKS_H
#define QF_HELPER_DISKS_H

#include <stdbool.h>
#include <sys/types.h>

#define DISKS_MAX 1024

enum risk {
    RISK_LATE = 1,   /* a request can outlive the process */
    RISK_CACHED = 2, /* the page cache takes writes to a disk that other hosts may use */
};

struct disks {
    unsigned risks; /* of all together */
    unsigned count;
    int fds[DISKS_MAX]; /* as the process numbers them */
};

/* One more type of file system whose client does as that of NFS; none can be taken away. False: not a plain name, or
 * too many. */
bool disks_count_in(const char *type);

/* Finds the disks with one of these risks. Looks at /proc only, never at a file on a storage: that could hang. False:
 * it cannot be told. */
bool disks_read(pid_t pid, unsigned risks, struct disks *disks);

#endif
