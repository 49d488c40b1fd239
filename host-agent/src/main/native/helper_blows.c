#include "helper_blows.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static int open_blows(const char *run, int how) {
    int dir = open(run, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (dir < 0)
        return -1;
    int fd = openat(dir, "blows", how | O_CLOEXEC | O_NOFOLLOW, 0600);
    (void)close(dir); /* only opened through */
    return fd;
}

int64_t blows_read(const char *run) {
    struct stat st;
    int fd = open_blows(run, O_RDONLY);
    if (fd < 0)
        return 0;
    int64_t count = fstat(fd, &st) == 0 ? st.st_size : 0;
    (void)close(fd); /* only looked at */
    return count;
}

void blows_mark(const char *run, const char *uuid, long pid) {
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/fenced", run);
    (void)mkdir(path, 0700); /* it may exist; any other failure shows in the open */
    (void)snprintf(path, sizeof path, "%s/fenced/%s", run, uuid);
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0)
        return;
    (void)dprintf(fd, "%ld\n", pid); /* an empty mark counts too */
    (void)close(fd);
}

void blows_add(const char *run) {
    int fd = open_blows(run, O_WRONLY | O_CREAT | O_APPEND);
    if (fd < 0)
        return;
    ssize_t written = write(fd, "x", 1);
    (void)written;   /* as said: failing only forgets */
    (void)close(fd); /* nothing more could be done */
}
