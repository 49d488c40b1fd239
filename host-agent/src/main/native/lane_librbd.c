#include "lane_librbd.h"

#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "words.h"

/* POSIX lets a function pointer be written this way. */
static bool find(void *library, const char *name, void *function) {
    void *found = dlsym(library, name);
    memcpy(function, &found, sizeof found);
    return found != NULL;
}

#define RBD_FIND(result, name, parameters) found = find(library, #name, &client->name) && found;
#define RBD_TRY(result, name, parameters) (void)find(library, #name, &client->name);

/* librbd brings librados with it. */
static bool load(struct rbd_client *client) {
    void *library = dlopen("librbd.so.1", RTLD_LAZY | RTLD_LOCAL);
    bool found = true;
    if (library == NULL)
        return false;
    RBD_CALLS(RBD_FIND)
    RBD_NEWER_CALLS(RBD_TRY)
    return found;
}

static const char *or_null(const char *text) { return text[0] == '\0' ? NULL : text; }

static int set(const struct rbd_client *client, const char *option, const char *value) {
    return value[0] == '\0' ? 0 : client->rados_conf_set(client->cluster, option, value);
}

static int connect_to(struct rbd_client *client) {
    char *const *field = client->field;
    int error = client->rados_create(&client->cluster, or_null(field[USER]));
    if (error < 0)
        return error;
    error = client->rados_conf_read_file(client->cluster, or_null(field[CONFIG]));
    if (error < 0 && field[CONFIG][0] != '\0')
        return error;
    /* A site's configuration may give each client a log and a socket, which would pile up. */
    (void)client->rados_conf_set(client->cluster, "log_file", "");
    (void)client->rados_conf_set(client->cluster, "admin_socket", "");
    if ((error = set(client, "mon_host", field[MONITORS])) < 0 ||
        (error = set(client, field[KEY][0] == '/' ? "keyring" : "key", field[KEY])) < 0)
        return error;
    return client->rados_connect(client->cluster);
}

int rbd_client_open(struct rbd_client *client) {
    char *pool = client->field[NAME];
    char *first = strchr(pool, '/');
    char *last = strrchr(pool, '/');
    if (first == NULL)
        return -EINVAL;
    *first = *last = '\0';
    int error = client->rados_ioctx_create(client->cluster, pool, &client->io);
    if (error < 0)
        return error;
    if (first != last)
        client->rados_ioctx_set_namespace(client->io, first + 1);
    return client->rbd_open_read_only(client->io, last + 1, &client->image, or_null(client->field[SNAPSHOT]));
}

static void give_up(int signal_number) {
    (void)signal_number;
    _exit(write(STDOUT_FILENO, "hung\n", 5) == 5 ? EXIT_OK : EXIT_UNAVAILABLE);
}

static bool read_fields(char *field[], unsigned count) {
    static char input[16 * 1024];
    ssize_t length = read_whole(STDIN_FILENO, input, sizeof input - 1);
    ssize_t at = 0;
    for (unsigned i = 0; i < count; i++) {
        if (at >= length)
            return false;
        field[i] = input + at;
        at += (ssize_t)strlen(field[i]) + 1;
    }
    return at == length;
}

int rbd_client_run(unsigned fields, int (*work)(struct rbd_client *)) {
    static struct rbd_client client;
    uint64_t seconds = 0;
    if (!read_fields(client.field, fields) || !word_number(client.field[SECONDS], &seconds) || seconds == 0 ||
        seconds > 3600) {
        say("qf-lane", "this option needs %s texts on standard input, each ended by a zero byte",
            fields == FIELDS ? "nine" : "seven");
        return EXIT_BAD_INPUT;
    }
    (void)signal(SIGALRM, give_up); /* a valid signal: cannot fail */
    (void)alarm((unsigned)seconds);
    if (!load(&client)) {
        (void)puts("unknown librbd.so.1 cannot be loaded");
    } else {
        int error = -connect_to(&client);
        error = error > 0 ? error : -work(&client);
        (void)alarm(0);
        /* ESHUTDOWN is Ceph's answer to a client on its blocklist. After a timeout, a request may still land. */
        if (error == ETIMEDOUT)
            (void)puts("hung");
        else if (error > 0)
            (void)printf("%s %s\n", error == ESHUTDOWN || error == EIO ? "lost" : "unknown", strerror(error));
    }
    _exit(fflush(stdout) == 0 ? EXIT_OK : EXIT_UNAVAILABLE); /* the library's threads still run */
}
