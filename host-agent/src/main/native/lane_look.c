#include "lane_look.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <mntent.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#include "exits.h"
#include "lane_frames.h"

#define STACK_BYTES (256 * 1024)
#define HEAD_MAX (1024 * 1024)

/* Read-only: closing a block device that was open for writing makes udev look at it, which would hang there too. */
static int first_block(const char *path) {
    _Alignas(LANE_BLOCK) unsigned char block[LANE_BLOCK];
    int fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
    if (fd < 0 && errno == EINVAL) {
        fd = open(path, O_RDONLY | O_CLOEXEC);
        if (fd >= 0)
            (void)posix_fadvise(fd, 0, sizeof block, POSIX_FADV_DONTNEED); /* else the page cache would answer */
    }
    if (fd < 0)
        return errno;
    int error = pread(fd, block, sizeof block, 0) < 0 ? errno : 0;
    (void)close(fd); /* only read from */
    return error;
}

/* The device or the way to it is gone. Everything else, such as a file that may not be read, says nothing of it. */
static bool is_loss(int error) {
    switch (error) {
    case EIO:
    case ENXIO:
    case ENODEV:
    case ENOTCONN:
    case ETIMEDOUT:
    case EHOSTDOWN:
    case EHOSTUNREACH:
    case EREMOTEIO:
    case ESTALE: return true;
    default: return false;
    }
}

struct mount {
    struct mount *earlier;
    bool soft_nfs;
    char point[];
};

static struct mount *mounts;

/* Call it before the first thread starts. Without the table, a look at a soft mount only takes longer. */
static void read_mounts(void) {
    FILE *table = setmntent("/proc/self/mounts", "r");
    if (table == NULL)
        return;
    for (struct mntent *line; (line = getmntent(table)) != NULL;) {
        struct mount *mount = malloc(sizeof *mount + strlen(line->mnt_dir) + 1);
        if (mount == NULL)
            break;
        mount->earlier = mounts;
        mount->soft_nfs =
            strncmp(line->mnt_type, "nfs", 3) == 0 && (hasmntopt(line, "soft") || hasmntopt(line, "softerr"));
        strcpy(mount->point, line->mnt_dir);
        mounts = mount;
    }
    (void)endmntent(table); /* only read from */
}

/* On a soft NFS mount, statfs times out once, as a request of qemu does. A lookup times out several times in a row,
 * and an NFSv4 open waits for the server without end. Returns 0 or an errno. */
static int ask_soft_mount(const char *path) {
    struct statfs unused;
    const struct mount *nearest = NULL;
    for (const struct mount *mount = mounts; mount != NULL; mount = mount->earlier) {
        size_t length = strlen(mount->point);
        if (strncmp(path, mount->point, length) == 0 && path[length] == '/' &&
            (nearest == NULL || length > strlen(nearest->point)))
            nearest = mount;
    }
    return nearest != NULL && nearest->soft_nfs && statfs(nearest->point, &unused) != 0 ? errno : 0;
}

/* Opening anything but a disk may have effects, as with a watchdog. An NFS server may not trust root, and the file's
 * owner applies to the calling thread alone. */
static int look(const char *path) {
    struct stat st;
    int error = ask_soft_mount(path);
    if (is_loss(error))
        return error;
    if (stat(path, &st) != 0)
        return errno;
    if (!S_ISREG(st.st_mode) && !S_ISBLK(st.st_mode))
        return ENOTBLK;
    error = first_block(path);
    if (error == EACCES && geteuid() == 0) {
        (void)setfsgid(st.st_gid); /* the second try shows whether these worked */
        (void)setfsuid(st.st_uid);
        error = first_block(path);
    }
    return error;
}

/* One write, so that the lines of several threads do not mix. */
static bool tell(const char *head, int error) {
    char why[128];
    char line[256];
    int length = error == 0 ? snprintf(line, sizeof line, "%sread\n", head)
                            : snprintf(line, sizeof line, "%s%s %s\n", head, is_loss(error) ? "lost" : "unknown",
                                       strerror_r(error, why, sizeof why));
    return write(STDOUT_FILENO, line, (size_t)length) == length;
}

int lane_look(const char *path) {
    read_mounts();
    return tell("", look(path)) ? EXIT_OK : EXIT_UNAVAILABLE;
}

struct job {
    char head[16];
    char *path;
};

static sem_t ended;

static void *run(void *argument) {
    struct job *job = argument;
    (void)tell(job->head, look(job->path)); /* nobody listens any more */
    free(job->path);
    free(job);
    (void)sem_post(&ended); /* far below its maximum */
    return NULL;
}

int lane_look_all(void) {
    pthread_attr_t detached;
    pthread_t thread;
    unsigned running = 0;
    if (pthread_attr_init(&detached) != 0 || pthread_attr_setdetachstate(&detached, PTHREAD_CREATE_DETACHED) != 0 ||
        pthread_attr_setstacksize(&detached, STACK_BYTES) != 0 || sem_init(&ended, 0, 0) != 0)
        return EXIT_UNAVAILABLE;
    read_mounts();
    for (unsigned number = 0;; number++) {
        size_t room = 0;
        struct job *job = calloc(1, sizeof *job);
        if (job == NULL || getdelim(&job->path, &room, '\0', stdin) <= 0)
            break;
        (void)snprintf(job->head, sizeof job->head, "%u ", number);
        int error = pthread_create(&thread, &detached, run, job);
        if (error != 0)
            (void)tell(job->head, error);
        running += error == 0;
    }
    while (running > 0)
        running -= sem_wait(&ended) == 0;
    return EXIT_OK;
}

static ssize_t read_head(const char *path, unsigned char *head, size_t size) {
    struct stat st;
    if (stat(path, &st) != 0)
        return errno == ENOENT || errno == ENOTDIR || errno == ESTALE ? 0 : -1;
    if (!S_ISREG(st.st_mode) && !S_ISBLK(st.st_mode))
        return -1;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    bool as_owner = fd < 0 && (errno == EACCES || errno == EPERM) && geteuid() == 0;
    if (as_owner) {
        (void)setfsgid(st.st_gid); /* the second try shows whether these worked */
        (void)setfsuid(st.st_uid);
        fd = open(path, O_RDONLY | O_CLOEXEC);
    }
    ssize_t length = fd < 0 && errno != ENOENT ? -1 : 0;
    if (fd >= 0) {
        (void)posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM); /* else the kernel reads far ahead */
        ssize_t more = 1;
        while (more > 0 && (size_t)length < size) {
            more = read(fd, head + length, size - (size_t)length);
            length = more < 0 ? -1 : length + more;
        }
        (void)close(fd); /* only read from */
    }
    if (as_owner) {
        (void)setfsuid(0); /* root may always return */
        (void)setfsgid(getegid());
    }
    return length;
}

int lane_look_heads(const char *size) {
    static unsigned char head[HEAD_MAX];
    char *path = NULL;
    size_t room = 0;
    unsigned long wanted = strtoul(size, NULL, 10);
    if (wanted == 0 || wanted > sizeof head)
        return EXIT_BAD_INPUT;
    while (getdelim(&path, &room, '\0', stdin) > 0) {
        ssize_t length = read_head(path, head, wanted);
        uint32_t count = htonl((uint32_t)length);
        if (fwrite(&count, sizeof count, 1, stdout) != 1 ||
            (length > 0 && fwrite(head, (size_t)length, 1, stdout) != 1))
            break;
    }
    free(path);
    return fflush(stdout) == 0 && !ferror(stdout) ? EXIT_OK : EXIT_UNAVAILABLE;
}
