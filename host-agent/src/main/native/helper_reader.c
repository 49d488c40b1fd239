#include "helper_reader.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "helper_flush.h"
#include "helper_note.h"
#include "helper_proc.h"
#include "pidfd.h"
#include "rawclock.h"

/* A VM that lives when no helper has come for as long was spared. libvirt's SIGKILL comes 10 s after its SIGTERM. */
#define SPARED_MS 30000

/* Whatever comes of it: the kernel has given it back. */
static void read_block(int fd) {
    static _Alignas(4096) unsigned char block[4096];
    while (pread(fd, block, sizeof block, 0) < 0 && (errno == EINTR || errno == EAGAIN || errno == ENOMEM))
        nap(100 * QF_NS_PER_MS);
}

/* The read goes through the emptied cache: before such a one the NFS client waits for every direct write to the file,
 * also for those of a killed process. Before a direct one it would not. */
static void read_behind_writes(int fd) {
    (void)fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) & ~O_DIRECT); /* the VM has ended: nobody else uses this descriptor */
    read_block(fd);
}

/* For a kernel that lets nobody take a descriptor (kernel.yama.ptrace_scope=3, or before Linux 5.6): the same file,
 * opened anew. That may hang, and is refused by a server that does not trust root. */
static int open_anew(const struct target *vm, int number) {
    char path[64];
    int fd = -1;
    (void)snprintf(path, sizeof path, "/proc/%ld/fd", (long)vm->identity.pid);
    int fds = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fds < 0)
        return -1;
    (void)snprintf(path, sizeof path, "%d", number);
    /* It lives, so the directory is its own; and stays so whatever becomes of the number. */
    errno = ESRCH;
    if (!pidfd_ended(vm->pidfd))
        fd = openat(fds, path, O_RDONLY | O_CLOEXEC);
    int error = errno == ENOENT ? EBADF : errno;
    (void)close(fds); /* only opened through */
    errno = error;
    return fd;
}

/* The VM's own descriptors, not its paths: they stay what they are when a file is renamed or its mount replaced, and
 * a server that does not trust root answers them. Returns 0 or an errno. */
static int hold(const struct target *vm, struct disks *disks) {
    unsigned held = 0;
    for (unsigned i = 0; i < disks->count; i++) {
        int fd = pidfd_take(vm->pidfd, disks->fds[i]);
        if (fd < 0 && (errno == EPERM || errno == ENOSYS))
            fd = open_anew(vm, disks->fds[i]);
        if (fd < 0 && errno != EBADF)
            return errno;
        /* Closed by the VM; or by its exit, of which Linux before 6.9 says the same. */
        if (fd < 0 && proc_is_ending(vm->identity.pid, vm->identity.start))
            return ESRCH;
        if (fd >= 0)
            disks->fds[held++] = fd;
    }
    disks->count = held;
    return 0;
}

static void let_go(const struct disks *disks) {
    for (unsigned i = 0; i < disks->count; i++)
        (void)close(disks->fds[i]); /* only read from */
}

bool reader_withdraw(const struct note *note, const struct target *vm) {
    if (!note_lock(note->fd, NOTE_BLOW, F_WRLCK))
        return false;
    /* In this order: whoever struck did it before he let go of the note, so it shows by now. */
    if (!proc_is_ending(vm->identity.pid, vm->identity.start) && unlinkat(note->dir, note->name, 0) == 0)
        return true;
    (void)note_lock(note->fd, NOTE_BLOW, F_UNLCK); /* nothing can be in its way */
    return false;
}

/* Each helper touches the note. */
static struct timespec touched(int note) {
    struct stat st = {0};
    (void)fstat(note, &st); /* an open file in memory: cannot fail */
    return st.st_mtim;
}

/* Until the VM has ended; false: it was spared, and the note is gone. */
static bool await_end(const struct note *note, const struct target *vm) {
    struct timespec before = touched(note->fd);
    while (!pidfd_await(vm->pidfd, SPARED_MS)) {
        struct timespec now = touched(note->fd);
        if (now.tv_sec == before.tv_sec && now.tv_nsec == before.tv_nsec && reader_withdraw(note, vm))
            return false;
        before = now;
    }
    return true;
}

_Noreturn void reader_run(const struct note *note, const struct target *vm, struct disks *disks) {
    if (!note_lock(note->fd, NOTE_READER, F_WRLCK))
        _exit(EXIT_OK); /* that of another helper was quicker */
    int error = setsid() < 0 ? errno : hold(vm, disks);
    note_tell(note->fd, error);
    if (error != 0)
        _exit(EXIT_UNAVAILABLE); /* the note stays: nothing will prove that these writes have ended */
    (void)note_lock(note->fd, NOTE_READY, F_WRLCK); /* nobody else asks for it */
    if (!await_end(note, vm))
        _exit(EXIT_OK);
    bool written = true;
    for (unsigned i = 0; i < disks->count; i++) {
        written = flush_file(disks->fds[i]) && written;
        if (disks->risks & RISK_LATE)
            read_behind_writes(disks->fds[i]);
    }
    /* Behind the reads: what the kernel had held back until the storage answered it sends with them. */
    if (!written || (disks->risks & RISK_LATE))
        nap(FLIGHT_NS);
    /* Before the note goes: with the last descriptor of a disk goes qemu's lock on it, which the next start wants. */
    let_go(disks);
    /* The follower has to open the disks anew, which a lost storage may never allow. */
    char followed[NAME_MAX + 1];
    (void)snprintf(followed, sizeof followed, "%s" FOLLOWER_SUFFIX, note->name);
    (void)unlinkat(note->dir, followed, 0); /* there may be none */
    _exit(unlinkat(note->dir, note->name, 0) == 0 ? EXIT_OK : EXIT_UNAVAILABLE);
}
