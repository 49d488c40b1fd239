/* Test library for LD_PRELOAD: a FAKE watchdog device, for machines that have none. It makes the file named by
 * FAKE_WATCHDOG, in truth a FIFO, look like a character device that answers the watchdog ioctls. What is written to
 * it goes to the FIFO. It shows what the keeper asks of a device, not what a device does.
 *
 * FAKE_OPTIONS   the option bits of WDIOC_GETSUPPORT (decimal)
 * FAKE_TIMEOUT   the seconds that WDIOC_GETTIMEOUT tells; 0: what was set
 * FAKE_LEAST     the shortest timeout that it accepts
 * FAKE_LEFT      the seconds that WDIOC_GETTIMELEFT tells; without it the driver does not know
 * FAKE_IDENTITY  what the device calls itself; default: nothing
 * FAKE_BOOT      the bits of WDIOC_GETBOOTSTATUS; without it the driver does not know
 * FAKE_PRETIMEOUT  a file that exists while the device has a pretimeout
 * FAKE_OLD_KEEPER  set: in a handover, the keeper speaks as one that cannot lower the timeout
 * FAKE_BUSY      set: opening it fails with EBUSY
 * FAKE_SYSFS     a directory whose files are read in place of those that sysfs has of the device */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

static int timeout = 30;

int stat(const char *restrict path, struct stat *restrict st) {
    int (*real)(const char *, struct stat *) = (int (*)(const char *, struct stat *))dlsym(RTLD_NEXT, "stat");
    const char *fake = getenv("FAKE_WATCHDOG");
    int result = real(path, st);
    if (result == 0 && fake != NULL && strcmp(path, fake) == 0)
        st->st_mode = S_IFCHR | 0600;
    return result;
}

int open(const char *path, int flags, ...) {
    int (*real)(const char *, int, ...) = (int (*)(const char *, int, ...))dlsym(RTLD_NEXT, "open");
    const char *fake = getenv("FAKE_WATCHDOG");
    const char *sysfs = getenv("FAKE_SYSFS");
    char instead[4096];
    va_list args;
    va_start(args, flags);
    int mode = (flags & O_CREAT) != 0 ? va_arg(args, int) : 0;
    va_end(args);
    if (getenv("FAKE_BUSY") != NULL && fake != NULL && strcmp(path, fake) == 0) {
        errno = EBUSY;
        return -1;
    }
    if (sysfs != NULL && strncmp(path, "/sys/", 5) == 0) {
        (void)snprintf(instead, sizeof instead, "%s%s", sysfs, strrchr(path, '/'));
        return real(instead, flags);
    }
    return real(path, flags, mode);
}

ssize_t send(int fd, const void *words, size_t size, int flags) {
    bool is_old = getenv("FAKE_OLD_KEEPER") != NULL && size == 1 && *(const char *)words == 'T';
    return sendto(fd, is_old ? "L" : words, size, flags, NULL, 0);
}

int ioctl(int fd, unsigned long request, ...) {
    va_list args;
    va_start(args, request);
    void *argument = va_arg(args, void *);
    va_end(args);
    (void)fd;
    if (request == WDIOC_GETSUPPORT) {
        struct watchdog_info *info = argument;
        memset(info, 0, sizeof *info);
        info->options = (unsigned)atoi(getenv("FAKE_OPTIONS"));
        if (getenv("FAKE_IDENTITY") != NULL)
            strncpy((char *)info->identity, getenv("FAKE_IDENTITY"), sizeof info->identity);
        return 0;
    }
    if (request == WDIOC_GETBOOTSTATUS && getenv("FAKE_BOOT") != NULL) {
        *(int *)argument = atoi(getenv("FAKE_BOOT"));
        return 0;
    }
    if (request == WDIOC_SETTIMEOUT) {
        errno = EINVAL;
        if (getenv("FAKE_LEAST") != NULL && *(int *)argument < atoi(getenv("FAKE_LEAST")))
            return -1;
        timeout = *(int *)argument;
        return 0;
    }
    if (request == WDIOC_GETTIMEOUT) {
        int fixed = atoi(getenv("FAKE_TIMEOUT"));
        *(int *)argument = fixed == 0 ? timeout : fixed;
        return 0;
    }
    if (request == WDIOC_GETTIMELEFT && getenv("FAKE_LEFT") != NULL) {
        *(int *)argument = atoi(getenv("FAKE_LEFT"));
        return 0;
    }
    const char *pretimeout = getenv("FAKE_PRETIMEOUT");
    if (request == WDIOC_GETPRETIMEOUT && pretimeout != NULL) {
        *(int *)argument = access(pretimeout, F_OK) == 0 ? 9 : 0;
        return 0;
    }
    if (request == WDIOC_SETPRETIMEOUT && pretimeout != NULL && *(int *)argument == 0)
        return unlink(pretimeout);
    errno = ENOTTY;
    return -1;
}
