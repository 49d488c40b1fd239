/* Empties the page cache of a VM's disks once its process has ended (decision 0193). */
#ifndef QF_HELPER_FLUSH_H
#define QF_HELPER_FLUSH_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Appended to the name of a VM's note, for the note of its follower. */
#define FOLLOWER_SUFFIX ".cached"

/* Returns when the kernel has written or given up every dirty page of the file, however long that takes, and drops its
 * pages. False: a write has failed, so it may still be on its way. */
bool flush_file(int fd);

/* To be called in a process of its own. Keeps this note until the VM has ended and its cached disks are flushed. */
_Noreturn void flush_follow(int notes, const char *name, pid_t pid, uint64_t start);

#endif
