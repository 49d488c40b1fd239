#include "helper_flush.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exits.h"
#include "helper_disks.h"
#include "helper_note.h"
#include "helper_proc.h"
#include "pidfd.h"

#define SCAN_MS 1000
#define RETRY_NS (100 * QF_NS_PER_MS)

/* Each is ended by a zero byte. */
struct paths {
    char *text;
    size_t size;
};

bool flush_file(int fd) {
    static const unsigned all = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    const bool written = fsync(fd) == 0;
    if (!written) {
        /* A failed fsync may not have waited for every page, and on a dead device it fails even without a dirty one.
         * This call fails only while pages do. Linux does not write a failed page again. */
        while (sync_file_range(fd, 0, 0, all) != 0 && errno != ESPIPE && errno != ENOSYS)
            nap(RETRY_NS);
        (void)fsync(fd); /* NFS keeps a written page until its COMMIT has returned, with any result */
    }
    /* All of it: the kernel drops no folio of which a part was not meant. */
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
    return written;
}

/* Keeps the old paths if the process has begun to close its files, or cannot be read. */
static void scan(pid_t pid, uint64_t start, struct paths *paths) {
    static struct disks disks;
    struct paths found = {0};
    FILE *out = disks_read(pid, RISK_CACHED, &disks) ? open_memstream(&found.text, &found.size) : NULL;
    if (out == NULL)
        return;
    bool whole = true;
    for (unsigned i = 0; i < disks.count && whole; i++) {
        char link[64];
        char path[PATH_MAX] = "";
        (void)snprintf(link, sizeof link, "/proc/%ld/fd/%d", (long)pid, disks.fds[i]);
        whole = readlink(link, path, sizeof path - 1) > 0 && fwrite(path, strlen(path) + 1, 1, out) == 1;
    }
    if (fclose(out) != 0 || !whole || proc_is_ending(pid, start)) {
        free(found.text);
        return;
    }
    free(paths->text);
    *paths = found;
}

/* -1: errno, which is ENOENT if no disk is there that could take a write. Opening anything else may have effects. */
static int open_disk(const char *path) {
    static const int how = O_RDONLY | O_NONBLOCK | O_CLOEXEC;
    struct stat st;
    if (stat(path, &st) != 0)
        return -1;
    errno = ENOENT;
    int fd = S_ISREG(st.st_mode) || S_ISBLK(st.st_mode) ? open(path, how) : -1;
    if (fd < 0 && errno == EACCES) { /* an NFS server may not trust root */
        (void)setfsgid(st.st_gid);   /* the second try shows whether these worked */
        (void)setfsuid(st.st_uid);
        fd = open(path, how);
        (void)setfsuid(geteuid()); /* it may always return, and sets no errno */
        (void)setfsgid(getegid());
    }
    /* The device is removed or offline, or DRBD is no longer Primary. */
    if (fd < 0 && S_ISBLK(st.st_mode) && errno != ENOMEM && errno != ENFILE)
        errno = ENOENT;
    return fd;
}

/* The fence helper's reader deletes it when it has flushed the disks through the VM's own descriptors. */
static bool stands(int note) {
    struct stat st;
    return fstat(note, &st) != 0 || st.st_nlink > 0;
}

/* False: as for flush_file. */
static bool flush_path(int note, const char *path) {
    while (stands(note)) {
        int fd = open_disk(path);
        if (fd >= 0) {
            bool written = flush_file(fd);
            (void)close(fd); /* only read from */
            return written;
        }
        if (errno == ENOENT || errno == ESTALE)
            break;
        nap(SCAN_MS * QF_NS_PER_MS);
    }
    return true;
}

/* It keeps paths and not descriptors, which would hold qemu's image locks, and keep an unplugged volume busy. */
_Noreturn void flush_follow(int notes, const char *name, pid_t pid, uint64_t start) {
    struct paths paths[2] = {0};
    struct proc_stat stat;
    int vm = pidfd_of(pid);
    /* In this order: the pid may have been given to another process. */
    if (vm < 0 || proc_stat_read(pid, pid, &stat) != PROC_OK || stat.start != start || setsid() < 0)
        _exit(EXIT_UNAVAILABLE);
    int note = openat(notes, name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (note < 0 || !note_lock(note, NOTE_READER, F_WRLCK))
        _exit(EXIT_UNAVAILABLE);
    scan(pid, start, &paths[0]);
    note_tell(note, 0);
    /* The last two scans count: a qemu that quits closes its disks first, and with cache='unsafe' flushes none. */
    for (unsigned round = 1; !pidfd_await(vm, SCAN_MS); round++) {
        if (!stands(note))
            _exit(EXIT_OK);
        scan(pid, start, &paths[round % 2]);
    }
    bool written = true;
    for (unsigned i = 0; i < 2; i++)
        for (size_t at = 0; at < paths[i].size; at += strlen(paths[i].text + at) + 1)
            written = flush_path(note, paths[i].text + at) && written;
    if (!written)
        nap(FLIGHT_NS);
    _exit(unlinkat(notes, name, 0) == 0 ? EXIT_OK : EXIT_UNAVAILABLE);
}
