#include "lane_target.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "lane_mount.h"
#include "lane_names.h"

#define FUSE_MAGIC 0x65735546
#define NFS_MAGIC 0x6969

static int32_t refuse(struct lane_outcome *outcome, int32_t code, const char *what, int error) {
    if (error == 0)
        (void)snprintf(outcome->text, sizeof outcome->text, "%s", what);
    else
        (void)snprintf(outcome->text, sizeof outcome->text, "%s: %s", what, strerror(error));
    return code;
}

/* Opens the mount directory and keeps it open: the descriptor pins the mount, so its id cannot be given to another
 * mount while we compare. */
static int32_t pin_mount(const char *dir, int *pin, uint64_t *id, struct lane_outcome *outcome) {
    bool root = false;
    *pin = open(dir, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (*pin < 0)
        return refuse(outcome, errno == ENOENT || errno == ENOTDIR ? LANE_NOT_MOUNTED : LANE_CANNOT_OPEN,
                      "the mount directory cannot be opened", errno);
    if (!mount_of(*pin, id, &root))
        return refuse(outcome, LANE_CANNOT_OPEN, "the mount cannot be checked", errno);
    if (!root)
        return refuse(outcome, LANE_NOT_MOUNTED, "nothing is mounted on the mount directory", 0);
    return 0;
}

/* EINVAL: a file system that has no O_DIRECT. Then the op is served through the page cache, see lane_steps.c. Never
 * O_CREAT: below an empty mount directory it would make the file that must not be there. */
static int open_path(const char *path, bool *direct) {
    int fd = open(path, O_RDWR | O_DIRECT | O_DSYNC | O_CLOEXEC);
    *direct = fd >= 0;
    if (fd < 0 && errno == EINVAL)
        fd = open(path, O_RDWR | O_DSYNC | O_CLOEXEC);
    return fd;
}

static uint64_t device_of(const struct statx *st) { return makedev(st->stx_dev_major, st->stx_dev_minor); }

/* Asks once for each file system, since the question is a request to the storage. */
static long file_system_of(int fd) {
    static uint64_t known_device;
    static long type;
    struct statx st;
    struct statfs fs;
    if (statx(fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_TYPE, &st) != 0)
        return 0;
    if (device_of(&st) != known_device) {
        if (fstatfs(fd, &fs) != 0)
            return 0;
        type = fs.f_type;
        known_device = device_of(&st);
    }
    return type;
}

/* A FUSE server has just sent the attributes with its answer to the lookup. */
static bool attributes(int fd, bool fuse, struct statx *st) {
    return statx(fd, "", AT_EMPTY_PATH | (fuse ? AT_STATX_DONT_SYNC : 0), STATX_TYPE | STATX_INO | STATX_SIZE, st) == 0;
}

/* A restarted Linux server gives the first host that reclaims the file a write delegation, and the others then wait
 * until its grace period ends. It delegates no file that has the setuid bit, which means nothing without an execute
 * bit. The setgid bit would do too, but other servers take that for mandatory locking. */
static void avoid_delegations(int fd) {
    struct statx st;
    if (statx(fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_MODE, &st) == 0 && st.stx_mode == (S_IFREG | 0600))
        (void)fchmod(fd, S_ISUID | 0600); /* the file works without it */
}

static int32_t measure(struct lane_open *open, struct lane_outcome *outcome) {
    struct statx st;
    long type = file_system_of(open->fd);
    open->fuse = type == FUSE_MAGIC;
    open->nfs = type == NFS_MAGIC;
    if (!attributes(open->fd, open->fuse, &st))
        return refuse(outcome, LANE_CANNOT_OPEN, "the size cannot be read", errno);
    open->block_device = S_ISBLK(st.stx_mode);
    open->device = device_of(&st);
    open->inode = st.stx_ino;
    if (S_ISREG(st.stx_mode)) {
        open->size = st.stx_size;
        return 0;
    }
    if (!open->block_device)
        return refuse(outcome, LANE_CANNOT_OPEN, "neither a regular file nor a block device", 0);
    if (ioctl(open->fd, BLKGETSIZE64, &open->size) != 0)
        return refuse(outcome, LANE_CANNOT_OPEN, "the size of the device cannot be read", errno);
    return 0;
}

/* Race closed here: the storage is unmounted between the check of the directory and the open of the file. The open
 * then lands on the file system below, whose mount id differs from the pinned one. Checking the opened file itself
 * leaves no gap: once open, it stays on its mount. */
static int32_t check_same_mount(int fd, uint64_t pinned, struct lane_outcome *outcome) {
    uint64_t id = 0;
    if (!mount_of(fd, &id, NULL))
        return refuse(outcome, LANE_CANNOT_OPEN, "the mount of the file cannot be checked", errno);
    if (id != pinned)
        return refuse(outcome, LANE_NOT_MOUNTED, "the file is not on the mount", 0);
    return 0;
}

static int32_t refuse_open(const struct lane_target *target, int error, struct lane_outcome *outcome) {
    struct statfs fs;
    if (error == EACCES && geteuid() == 0 && statfs(target->mount == NULL ? target->path : target->mount, &fs) == 0 &&
        fs.f_type == NFS_MAGIC)
        return refuse(outcome, LANE_CANNOT_OPEN,
                      "the NFS server denies root access, as with root_squash; export it with no_root_squash", 0);
    return refuse(outcome, LANE_CANNOT_OPEN, "the storage cannot be opened", error);
}

static int32_t open_pinned(const struct lane_target *target, const uint64_t *pinned, struct lane_open *open,
                           struct lane_outcome *outcome) {
    open->fd = open_path(target->path, &open->direct);
    if (open->fd < 0 && errno == ENOENT) {
        lane_names_search(target);
        open->fd = open_path(target->path, &open->direct);
    }
    if (open->fd < 0)
        return refuse_open(target, errno, outcome);
    int32_t error = pinned == NULL ? 0 : check_same_mount(open->fd, *pinned, outcome);
    if (error == 0)
        error = measure(open, outcome);
    if (error == 0 && open->nfs && target->keep_open)
        avoid_delegations(open->fd);
    if (error != 0) {
        (void)close(open->fd); /* nothing was written */
        open->fd = -1;
    }
    return error;
}

int32_t lane_target_open(const struct lane_target *target, struct lane_open *open, struct lane_outcome *outcome) {
    int pin = -1;
    uint64_t id = 0;
    int32_t error = 0;
    memset(open, 0, sizeof *open);
    open->fd = -1;
    if (target->mount != NULL)
        error = pin_mount(target->mount, &pin, &id, outcome);
    open->mount_id = id;
    if (error == 0)
        error = open_pinned(target, target->mount == NULL ? NULL : &id, open, outcome);
    if (pin >= 0)
        (void)close(pin); /* O_PATH: holds no data */
    return error;
}

bool lane_target_same_mount(const struct lane_target *target, const struct lane_open *kept) {
    struct lane_outcome unused;
    int pin = -1;
    uint64_t id = 0;
    bool same = target->mount == NULL || (pin_mount(target->mount, &pin, &id, &unused) == 0 && id == kept->mount_id);
    if (pin >= 0)
        (void)close(pin); /* O_PATH: holds no data */
    return same;
}

/* Without an open, which an NFSv4 server delays for its whole grace period. */
static int resolve_on_nfs(const struct lane_target *target, struct statx *st) {
    int error = lane_names_refresh(target);
    if (error != 0)
        return error;
    if (statx(AT_FDCWD, target->path, AT_STATX_FORCE_SYNC, STATX_INO | STATX_SIZE | STATX_NLINK, st) != 0)
        return errno;
    return st->stx_nlink == 0 ? ESTALE : 0; /* under a directory delegation, a deleted name may linger */
}

/* An SMB client revalidates a cached name only for a real open. FUSE and /dev resolve it alike without one. */
static int resolve_by_open(const struct lane_target *target, const struct lane_open *kept, struct statx *st) {
    int fd = open(target->path, (kept->fuse || kept->block_device ? O_PATH : O_RDONLY | O_NONBLOCK) | O_CLOEXEC);
    if (fd < 0)
        return errno;
    int error = attributes(fd, kept->fuse, st) ? 0 : errno;
    (void)close(fd); /* nothing was written */
    return error;
}

int lane_target_check_path(const struct lane_target *target, const struct lane_open *kept) {
    struct statx st = {0};
    int error = kept->nfs ? resolve_on_nfs(target, &st) : resolve_by_open(target, kept, &st);
    if (error != 0)
        return error;
    bool same = device_of(&st) == kept->device && st.stx_ino == kept->inode &&
                (kept->block_device || st.stx_size == kept->size);
    return same ? 0 : ESTALE;
}
