#include "helper_kernel.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "pidfd.h"

const char *kernel_lacks(void) {
    static char names[64];
    struct statx st;
    int self = pidfd_of(getpid());
    /* Not through the C library, which imitates a part of statx. */
    (void)snprintf(names, sizeof names, "%s%s%s",
                   syscall(SYS_statx, AT_FDCWD, "/", 0, STATX_TYPE, &st) == 0 ? "" : "statx\n",
                   pidfd_kill(self, 0) ? "" : "pidfd_send_signal\n",
                   pidfd_take(self, STDIN_FILENO) >= 0 ? "" : "pidfd_getfd\n");
    return names;
}
