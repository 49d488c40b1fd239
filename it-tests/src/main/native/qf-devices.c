/*
 * qf-devices.so: preloaded into sbd and wdmd in a lab host, so that they accept the lab's stand-ins for devices.
 * The watchdog is a FIFO that any byte feeds (see qf-boxwatch.c), and a shared disk is a file with 512-byte sectors.
 * The lab sets the FIFO's timeout to the one that the program asks for.
 */
#define _GNU_SOURCE
#include <linux/fs.h>
#include <linux/watchdog.h>
#include <stdarg.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int timeout_seconds;

int ioctl(int fd, unsigned long request, ...) {
    va_list arguments;
    va_start(arguments, request);
    int *value = va_arg(arguments, int *);
    va_end(arguments);

    struct stat file;
    mode_t type = fstat(fd, &file) == 0 ? file.st_mode & S_IFMT : 0;
    if (type == S_IFREG && request == BLKSSZGET) {
        *value = 512;
        return 0;
    }
    if (type == S_IFIFO) {
        switch (request) {
        case WDIOC_KEEPALIVE:
            return write(fd, "1", 1) == 1 ? 0 : -1;
        case WDIOC_SETTIMEOUT:
            timeout_seconds = *value;
            return 0;
        case WDIOC_GETTIMEOUT:
            *value = timeout_seconds;
            return 0;
        }
    }
    return (int)syscall(SYS_ioctl, fd, request, value);
}
