/* A process held by a descriptor, so that its number cannot come to mean another. Before Linux 5.3 the descriptor is
 * the process's directory in /proc, which is tied to the process in the same way. */
#ifndef QF_PIDFD_H
#define QF_PIDFD_H

#include <stdbool.h>
#include <sys/types.h>

/* Close-on-exec. -1: errno, which is ESRCH if there is no such process. */
int pidfd_of(pid_t pid);

/* Linux 5.1. There is no fallback: a signal to a number could hit a process that got the number meanwhile. */
bool pidfd_kill(int fd, int signal);

/* A copy of one of its descriptors. -1: errno, which is ENOSYS before Linux 5.6. */
int pidfd_take(int fd, int number);

/* Has the process ended with ALL its threads within that time? A leader that ended before its threads does not count.
 * False also when it cannot be told. */
bool pidfd_await(int fd, int timeout_ms);

static inline bool pidfd_ended(int fd) { return pidfd_await(fd, 0); }

#endif
