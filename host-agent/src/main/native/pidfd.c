#include "pidfd.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "helper_proc.h"
#include "rawclock.h"

/* By number, since older C libraries have no names for them. */
#ifndef SYS_pidfd_send_signal
#define SYS_pidfd_send_signal 424
#endif
#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif
#ifndef SYS_pidfd_getfd
#define SYS_pidfd_getfd 438
#endif

#define LOOK_EVERY_MS 10

/* This kernel has no pidfd_open, so every descriptor here is a directory. */
static bool directories;

int pidfd_of(pid_t pid) {
    char path[32];
    int fd = (int)syscall(SYS_pidfd_open, pid, 0U);
    if (fd >= 0 || errno != ENOSYS)
        return fd;
    directories = true;
    (void)snprintf(path, sizeof path, "/proc/%ld", (long)pid);
    fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT)
        errno = ESRCH;
    return fd;
}

bool pidfd_kill(int fd, int signal) { return syscall(SYS_pidfd_send_signal, fd, signal, NULL, 0U) == 0; }

int pidfd_take(int fd, int number) {
    if (!directories)
        return (int)syscall(SYS_pidfd_getfd, fd, number, 0U);
    errno = ENOSYS; /* a backported call would say EBADF of a directory, as it does of a descriptor that was closed */
    return -1;
}

/* poll() calls a directory ready at all times. */
static bool await_directory(int fd, int timeout_ms) {
    const int64_t deadline_ns = raw_now() + timeout_ms * QF_NS_PER_MS;
    while (!proc_has_ended(fd)) {
        if (raw_now() >= deadline_ns)
            return false;
        (void)poll(NULL, 0, LOOK_EVERY_MS); /* an early end is as good */
    }
    return true;
}

bool pidfd_await(int fd, int timeout_ms) {
    struct pollfd p = {.fd = fd, .events = POLLIN};
    if (directories)
        return await_directory(fd, timeout_ms);
    return poll(&p, 1, timeout_ms) == 1 && (p.revents & POLLIN) != 0;
}
