#include "helper_disks.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "descriptors.h"
#include "helper_proc.h"
#include "words.h"

#define MAX_TYPES 8
#define MAX_MOUNTS 16384

/* Here the kernel holds a killed process until its writes have ended: file systems on a block device, and FUSE. Every
 * other type may let it go, as the clients of NFS, CephFS and SMB do. io=native is no exception: what a guest hands
 * over unaligned, qemu writes by a worker thread all the same. */
static const char *const local_types[] = {"ext2", "ext3",     "ext4", "xfs",  "btrfs",   "zfs",
                                          "f2fs", "bcachefs", "jfs",  "vfat", "fuseblk", "overlay"};
static const char *const shared_types[] = {"ocfs2", "gfs2", "fuse"};

static const char *late_types[MAX_TYPES];
static unsigned late_count;

/* No disk lies there. */
static const char *const memory_types[] = {"tmpfs", "devtmpfs", "ramfs", "hugetlbfs", "devpts", "proc", "sysfs",
                                           "rootfs"};

enum mount { MOUNT_LOCAL, MOUNT_SHARED, MOUNT_MEMORY, MOUNT_LATE };

static struct {
    uint64_t id;
    enum mount kind;
} mounts[MAX_MOUNTS];
static unsigned mount_count;

bool disks_count_in(const char *type) {
    if (late_count == MAX_TYPES || !word_is_id(type))
        return false;
    late_types[late_count++] = type;
    return true;
}

static bool is_one_of(const char *type, const char *const *list, unsigned count) {
    for (unsigned i = 0; i < count; i++)
        if (strcmp(type, list[i]) == 0)
            return true;
    return false;
}

static enum mount kind_of_type(char *type) {
    if (is_one_of(type, late_types, late_count))
        return MOUNT_LATE;
    if (is_one_of(type, memory_types, sizeof memory_types / sizeof *memory_types))
        return MOUNT_MEMORY;
    type[strcspn(type, ".")] = '\0'; /* fuse.glusterfs is FUSE */
    if (is_one_of(type, shared_types, sizeof shared_types / sizeof *shared_types))
        return MOUNT_SHARED;
    return is_one_of(type, local_types, sizeof local_types / sizeof *local_types) ? MOUNT_LOCAL : MOUNT_LATE;
}

/* "36 35 0:52 / /mnt/vms rw,noatime shared:1 - nfs4 server:/export rw": the type stands behind the lone dash. */
static void add_mount(char *line) {
    char *type = strstr(line, " - ");
    if (type == NULL || mount_count == MAX_MOUNTS)
        return; /* a disk on a mount that is not known counts */
    type += 3;
    type[strcspn(type, " ")] = '\0';
    mounts[mount_count].id = strtoull(line, NULL, 10);
    mounts[mount_count++].kind = kind_of_type(type);
}

static void add_mounts(pid_t pid) {
    char path[64];
    char *line = NULL;
    size_t room = 0;
    (void)snprintf(path, sizeof path, "/proc/%ld/mountinfo", (long)pid);
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return;
    while (getline(&line, &room, file) > 0)
        add_mount(line);
    free(line);
    (void)fclose(file); /* only read from */
}

static bool starts_with(const char *text, const char *head) { return strncmp(text, head, strlen(head)) == 0; }

/* A mount that is not there any more was perhaps taken away while it hung (umount -l). */
static enum mount kind_of(uint64_t mount) {
    /* The VM's own first: a follower has read the host's long ago, and Linux uses an id again. */
    for (unsigned i = mount_count; i-- > 0;)
        if (mounts[i].id == mount)
            return mounts[i].kind;
    return MOUNT_LATE;
}

static enum mount kind_of_file(const char *path, const char *link, uint64_t mount) {
    struct stat st;
    if (starts_with(link, "/memfd:") || starts_with(link, "/dmabuf:"))
        return MOUNT_MEMORY;
    /* Looking at a device's node touches no disk. */
    if (starts_with(link, "/dev/"))
        return stat(path, &st) == 0 && S_ISBLK(st.st_mode) ? MOUNT_SHARED : MOUNT_MEMORY;
    return kind_of(mount);
}

static unsigned risks_of(enum mount kind, uint64_t flags, bool uring) {
    bool late = kind == MOUNT_LATE || (uring && kind != MOUNT_MEMORY);
    bool cached = (flags & O_DIRECT) == 0 && (kind == MOUNT_LATE || kind == MOUNT_SHARED);
    return (late ? RISK_LATE : 0) | (cached ? RISK_CACHED : 0);
}

/* Of any disk: what is plugged into a running VM stands in no argument, and is driven as the others are. */
static bool uses_uring(pid_t pid) {
    static char arguments[512 * 1024];
    size_t size = 0;
    return proc_arguments(pid, pid, arguments, sizeof arguments, &size) == PROC_OK &&
           memmem(arguments, size, "io_uring", strlen("io_uring")) != NULL;
}

static bool field(const char *text, const char *name, int base, uint64_t *value) {
    const char *at = strstr(text, name);
    if (at == NULL)
        return false;
    *value = strtoull(at + strlen(name), NULL, base);
    return true;
}

/* False: the process or the file is gone, or it may not be read; errno says which. */
static bool read_info(pid_t pid, uint64_t fd, uint64_t *flags, uint64_t *mount) {
    char path[96];
    char text[1024];
    (void)snprintf(path, sizeof path, "/proc/%ld/fdinfo/%" PRIu64, (long)pid, fd);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return false;
    ssize_t length = read_whole(file, text, sizeof text - 1);
    int error = errno;
    (void)close(file); /* only read from */
    errno = length < 0 ? error : EIO;
    text[length < 0 ? 0 : length] = '\0';
    return length >= 0 && field(text, "flags:", 8, flags) && field(text, "mnt_id:", 10, mount);
}

/* False: as above. */
static bool judge(pid_t pid, uint64_t fd, bool uring, unsigned *risks) {
    char path[96];
    char link[4096];
    uint64_t flags = 0;
    uint64_t mount = 0;
    (void)snprintf(path, sizeof path, "/proc/%ld/fd/%" PRIu64, (long)pid, fd);
    ssize_t length = readlink(path, link, sizeof link - 1);
    if (length < 0)
        return false;
    link[length] = '\0';
    if (link[0] != '/')
        return true; /* a pipe, a socket */
    if (!read_info(pid, fd, &flags, &mount))
        return false;
    /* A disk is read as well; what is only written is a log. */
    if ((flags & O_ACCMODE) == O_RDWR)
        *risks = risks_of(kind_of_file(path, link, mount), flags, uring);
    return true;
}

bool disks_read(pid_t pid, unsigned risks, struct disks *disks) {
    static unsigned of_host;
    char path[64];
    const struct dirent *entry;
    disks->count = 0;
    disks->risks = 0;
    mount_count = of_host;
    if (of_host == 0) {
        add_mounts(1); /* libvirt opens some files for its VMs, and gives them mounts of their own */
        of_host = mount_count;
    }
    add_mounts(pid);
    const bool uring = (risks & RISK_LATE) && uses_uring(pid);
    (void)snprintf(path, sizeof path, "/proc/%ld/fd", (long)pid);
    DIR *fds = opendir(path);
    if (fds == NULL)
        return errno == ENOENT || errno == ESRCH; /* it has ended by itself */
    bool told = true;
    while (told && (errno = 0, entry = readdir(fds)) != NULL) {
        uint64_t fd = 0;
        unsigned found = 0;
        if (!word_number(entry->d_name, &fd))
            continue; /* "." and ".." */
        if (!judge(pid, fd, uring, &found))
            told = errno == ENOENT || errno == ESRCH; /* closed meanwhile */
        else if ((found & risks) && disks->count < DISKS_MAX)
            disks->fds[disks->count++] = (int)fd;
        else
            told = (found & risks) == 0;
        disks->risks |= found;
    }
    told = told && (errno == 0 || errno == ENOENT || errno == ESRCH);
    (void)closedir(fds); /* only read from */
    return told;
}
