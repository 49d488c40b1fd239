/* Tells an incoming live migration from every other start (decision 0053, Arrival.tla).
 *
 * libvirt's `migrate begin` looks the same for a live migration and for one that only copies the definition. The hook
 * puts a ticket into the definition and leaves a process that vouches for it once. A live migration starts its qemu
 * before libvirt stores anything, so that process ends as soon as libvirt stores a definition of this name. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "hook.h"
#include "rawclock.h"

#define VALID_NS (30 * QF_NS_PER_S)
/* A mark holds a ticket or a reservation. Both have up to 18 digits, and no reservation gets this large. */
#define LEAST_TICKET UINT64_C(100000000000000000)

/* Relative to the run directory, whose own path may fill a socket's address. */
static bool locate(const struct hook_conf *conf, uint64_t ticket, struct sockaddr_un *address) {
    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    (void)snprintf(address->sun_path, sizeof address->sun_path, "hook-ticket-%" PRIu64, ticket);
    return ticket != 0 && chdir(conf->run) == 0;
}

/* Reads all events so far. libvirt writes NAME.xml.new and renames it. Lost events count as a stored definition. */
static bool was_stored(int events, const char *domain) {
    _Alignas(struct inotify_event) char buffer[4096];
    size_t length = strlen(domain);
    ssize_t size;
    while ((size = read(events, buffer, sizeof buffer)) > 0) {
        for (const char *at = buffer; at < buffer + size;) {
            const struct inotify_event *event = (const void *)at;
            if (event->len == 0 ||
                (strncmp(event->name, domain, length) == 0 && strncmp(event->name + length, ".xml", 4) == 0))
                return true;
            at += sizeof *event + event->len;
        }
    }
    return size == 0 || errno != EAGAIN;
}

/* Whether a start has come for the ticket in time. */
static bool vouch(int listener, int events, const char *domain) {
    int64_t until_ns = raw_now() + VALID_NS;
    for (int64_t left = VALID_NS; left > 0; left = until_ns - raw_now()) {
        struct pollfd both[] = {{.fd = listener, .events = POLLIN}, {.fd = events, .events = POLLIN}};
        /* Events are read after the caller has shown, so they include all that libvirt did before its start. */
        if (poll(both, 2, (int)(left / QF_NS_PER_MS) + 1) < 0 || was_stored(events, domain))
            return false;
        if (both[0].revents != 0)
            return write_whole(accept(listener, NULL, NULL), "y", 1);
    }
    return false;
}

const char *ticket_issue(const struct hook_conf *conf, const char *domain, uint64_t *ticket) {
    char definitions[PATH_MAX];
    struct sockaddr_un address;
    if (getrandom(ticket, sizeof *ticket, 0) != (ssize_t)sizeof *ticket)
        return "draw a random number";
    *ticket = LEAST_TICKET + *ticket % (9 * LEAST_TICKET);
    (void)snprintf(definitions, sizeof definitions, "%s/etc/libvirt/qemu", conf->libvirt_root);
    (void)mkdir(definitions, 0700); /* libvirt makes it only for its first definition */
    int events = inotify_init1(IN_NONBLOCK);
    if (events < 0 || inotify_add_watch(events, definitions, IN_CREATE | IN_MODIFY | IN_MOVED_TO) < 0)
        return "watch /etc/libvirt/qemu with inotify";
    int listener = socket(AF_UNIX, SOCK_STREAM, 0);
    if (listener < 0 || !locate(conf, *ticket, &address) ||
        bind(listener, (const struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 1) != 0)
        return "make a socket in the agent's run directory";
    pid_t watcher = fork();
    if (watcher == 0) {
        /* The socket's file stays only as the record that a start has used the ticket. */
        if (!descriptors_detach() || !vouch(listener, events, domain))
            (void)unlink(address.sun_path);
        _exit(EXIT_OK);
    }
    return watcher < 0 ? "start a process" : NULL;
}

bool ticket_use(const struct hook_conf *conf, uint64_t ticket) {
    struct sockaddr_un address;
    char yes;
    if (!locate(conf, ticket, &address))
        return false;
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    bool valid = connect(fd, (const struct sockaddr *)&address, sizeof address) == 0 && read_whole(fd, &yes, 1) == 1;
    (void)close(fd); /* only read from */
    if (!valid)
        (void)unlink(address.sun_path);
    return valid;
}

bool ticket_discard(const struct hook_conf *conf, uint64_t ticket) {
    struct sockaddr_un address;
    return locate(conf, ticket, &address) && unlink(address.sun_path) == 0;
}

bool libvirt_receives(const struct hook_conf *conf, const char *domain) {
    static char status[1024 * 1024];
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/run/libvirt/qemu/%s.xml", conf->libvirt_root, domain);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t size = read_whole(fd, status, sizeof status - 1);
    (void)close(fd); /* only read from */
    status[size < 0 ? 0 : size] = '\0';
    const char *job = strstr(status, " async='migration in'");
    const char *definition = strstr(status, "<domain "); /* from here on the text is the VM owner's */
    return job != NULL && definition != NULL && job < definition;
}
