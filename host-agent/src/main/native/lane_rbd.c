#include "lane_rbd.h"

#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "words.h"

enum field { NAME, SNAPSHOT, CONFIG, USER, MONITORS, KEY, SECONDS, FIELDS };

static struct {
    int (*create)(void **cluster, const char *user);
    int (*conf_read_file)(void *cluster, const char *path);
    int (*conf_set)(void *cluster, const char *option, const char *value);
    int (*connect)(void *cluster);
    int (*ioctx_create)(void *cluster, const char *pool, void **io);
    void (*set_namespace)(void *io, const char *name);
    int (*open_read_only)(void *io, const char *name, void **image, const char *snapshot);
    ssize_t (*read)(void *image, uint64_t offset, size_t length, char *data);
} ceph;

/* POSIX lets a function pointer be written this way. */
static bool find(void *library, const char *name, void *function) {
    void *found = dlsym(library, name);
    memcpy(function, &found, sizeof found);
    return found != NULL;
}

/* librbd brings librados with it. */
static bool load(void) {
    void *library = dlopen("librbd.so.1", RTLD_LAZY | RTLD_LOCAL);
    return library != NULL && find(library, "rados_create", &ceph.create) &&
           find(library, "rados_conf_read_file", &ceph.conf_read_file) &&
           find(library, "rados_conf_set", &ceph.conf_set) && find(library, "rados_connect", &ceph.connect) &&
           find(library, "rados_ioctx_create", &ceph.ioctx_create) &&
           find(library, "rados_ioctx_set_namespace", &ceph.set_namespace) &&
           find(library, "rbd_open_read_only", &ceph.open_read_only) && find(library, "rbd_read", &ceph.read);
}

static const char *or_null(const char *text) { return text[0] == '\0' ? NULL : text; }

/* As qemu does. Returns 0 or a negative errno. */
static int connect_to(char *const field[], void **cluster) {
    int error = ceph.create(cluster, or_null(field[USER]));
    if (error < 0)
        return error;
    error = ceph.conf_read_file(*cluster, or_null(field[CONFIG]));
    if (error < 0 && field[CONFIG][0] != '\0')
        return error;
    /* A site's configuration may give each client a log and a socket, which would pile up. */
    (void)ceph.conf_set(*cluster, "log_file", "");
    (void)ceph.conf_set(*cluster, "admin_socket", "");
    if (field[MONITORS][0] != '\0' && (error = ceph.conf_set(*cluster, "mon_host", field[MONITORS])) < 0)
        return error;
    if (field[KEY][0] != '\0' && (error = ceph.conf_set(*cluster, "key", field[KEY])) < 0)
        return error;
    return ceph.connect(*cluster);
}

/* Read-only, so that it takes no lock and is no watcher: clouds take a watcher for a running VM. */
static int first_block(char *const field[]) {
    char block[512];
    void *cluster = NULL;
    void *io = NULL;
    void *image = NULL;
    char *first = strchr(field[NAME], '/');
    char *last = strrchr(field[NAME], '/');
    if (first == NULL)
        return -EINVAL;
    *first = *last = '\0';
    int error = connect_to(field, &cluster);
    if (error < 0 || (error = ceph.ioctx_create(cluster, field[NAME], &io)) < 0)
        return error;
    if (first != last)
        ceph.set_namespace(io, first + 1);
    error = ceph.open_read_only(io, last + 1, &image, or_null(field[SNAPSHOT]));
    ssize_t length = error < 0 ? error : ceph.read(image, 0, sizeof block, block);
    return length < 0 ? (int)length : 0;
}

static void give_up(int signal_number) {
    (void)signal_number;
    _exit(write(STDOUT_FILENO, "hung\n", 5) == 5 ? EXIT_OK : EXIT_UNAVAILABLE);
}

static bool read_fields(char *field[]) {
    static char input[16 * 1024];
    ssize_t length = read_whole(STDIN_FILENO, input, sizeof input - 1);
    ssize_t at = 0;
    for (unsigned i = 0; i < FIELDS; i++) {
        if (at >= length)
            return false;
        field[i] = input + at;
        at += (ssize_t)strlen(field[i]) + 1;
    }
    return at == length;
}

int lane_rbd_look(void) {
    char *field[FIELDS];
    uint64_t seconds = 0;
    if (!read_fields(field) || !word_number(field[SECONDS], &seconds) || seconds == 0 || seconds > 3600) {
        say("qf-lane", "--look-rbd needs seven texts on standard input, each ended by a zero byte");
        return EXIT_BAD_INPUT;
    }
    (void)signal(SIGALRM, give_up); /* a valid signal: cannot fail */
    (void)alarm((unsigned)seconds);
    if (!load()) {
        (void)puts("unknown librbd.so.1 cannot be loaded");
    } else {
        int error = -first_block(field);
        (void)alarm(0);
        /* ESHUTDOWN is Ceph's answer to a client on its blocklist. After a timeout, a request may still land. */
        if (error == 0 || error == ETIMEDOUT)
            (void)puts(error == 0 ? "read" : "hung");
        else
            (void)printf("%s %s\n", error == ESHUTDOWN || error == EIO ? "lost" : "unknown", strerror(error));
    }
    _exit(fflush(stdout) == 0 ? EXIT_OK : EXIT_UNAVAILABLE); /* the library's threads still run */
}
