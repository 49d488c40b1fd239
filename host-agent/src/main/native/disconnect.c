/* qf-disconnect: shuts down a qemu's migration connections from outside, because its monitor hangs while it waits for
 * them. See docs/internals/native.md. */
#include <dirent.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "pidfd.h"
#include "words.h"

#define PROGRAM "qf-disconnect"
#define USAGE "usage: " PROGRAM " list|close PID ADDRESS FIRST_PORT LAST_PORT [SPARED_PORT]..."
#define PORTS 65536
#define CONNECTIONS_MAX 512

struct connection {
    int fd;
    unsigned own_port;
    unsigned peer_port;
    bool is_established;
};

static bool allowed[PORTS];
static bool listening[PORTS];
static struct connection connections[CONNECTIONS_MAX];
static unsigned count;

static unsigned port_of(const struct sockaddr_storage *address) {
    return ntohs(address->ss_family == AF_INET ? ((const struct sockaddr_in *)address)->sin_port
                                               : ((const struct sockaddr_in6 *)address)->sin6_port);
}

static bool is_among(const struct sockaddr_storage *peer, const struct addrinfo *host) {
    for (; host != NULL; host = host->ai_next) {
        if (host->ai_family != peer->ss_family)
            continue;
        if (peer->ss_family == AF_INET
                ? ((const struct sockaddr_in *)peer)->sin_addr.s_addr ==
                      ((const struct sockaddr_in *)host->ai_addr)->sin_addr.s_addr
                : IN6_ARE_ADDR_EQUAL(&((const struct sockaddr_in6 *)peer)->sin6_addr,
                                     &((const struct sockaddr_in6 *)host->ai_addr)->sin6_addr))
            return true;
    }
    return false;
}

/* True if it keeps the descriptor, which is then a TCP connection to an allowed port of the host. */
static bool examine(int fd, const struct addrinfo *host) {
    struct tcp_info info;
    struct sockaddr_storage own = {0};
    struct sockaddr_storage peer = {0};
    socklen_t info_size = sizeof info;
    socklen_t size = sizeof own;
    if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &info_size) != 0 ||
        getsockname(fd, (struct sockaddr *)&own, &size) != 0)
        return false;
    if (info.tcpi_state == TCP_LISTEN)
        listening[port_of(&own)] = true;
    /* Unlike getpeername, this also answers while the socket connects. */
    if (getsockopt(fd, SOL_SOCKET, SO_PEERNAME, &peer, &size) != 0 || !is_among(&peer, host) ||
        !allowed[port_of(&peer)] || count == CONNECTIONS_MAX)
        return false;
    connections[count++] = (struct connection){fd, port_of(&own), port_of(&peer), info.tcpi_state == TCP_ESTABLISHED};
    return true;
}

/* It copies only sockets, because closing the copy of a file can block on its storage. */
static bool collect(pid_t pid, const struct addrinfo *host) {
    char path[64];
    (void)snprintf(path, sizeof path, "/proc/%ld/fd", (long)pid);
    const int process = pidfd_of(pid);
    DIR *fds = process < 0 ? NULL : opendir(path);
    if (fds == NULL)
        return false;
    for (const struct dirent *entry; (entry = readdir(fds)) != NULL;) {
        uint64_t number = 0;
        char link[sizeof "socket:"] = "";
        if (!word_number(entry->d_name, &number) || readlinkat(dirfd(fds), entry->d_name, link, sizeof link - 1) < 0 ||
            strcmp(link, "socket:") != 0)
            continue;
        const int fd = pidfd_take(process, (int)number);
        if (fd < 0 && errno != EBADF)
            return false;
        if (fd >= 0 && !examine(fd, host))
            (void)close(fd); /* only a copy */
    }
    return closedir(fds) == 0;
}

static int list(void) {
    for (unsigned i = 0; i < count; i++)
        if (connections[i].is_established && !listening[connections[i].own_port])
            (void)printf("%u\n", connections[i].peer_port);
    return EXIT_OK;
}

/* All connections of a migration go to one port. Those that qemu has accepted, as for VNC, are not among them. */
static int close_all(void) {
    const struct linger discard = {.l_onoff = 1, .l_linger = 0};
    unsigned port = 0;
    for (unsigned i = 0; i < count; i++) {
        if (listening[connections[i].own_port])
            continue;
        if (port != 0 && port != connections[i].peer_port) {
            say(PROGRAM, "closed nothing, because both port %u and port %u could be the migration's", port,
                connections[i].peer_port);
            return EXIT_UNAVAILABLE;
        }
        port = connections[i].peer_port;
    }
    for (unsigned i = 0; i < count; i++) {
        if (listening[connections[i].own_port])
            continue;
        (void)setsockopt(connections[i].fd, SOL_SOCKET, SO_LINGER, &discard, sizeof discard); /* only saves traffic */
        if (shutdown(connections[i].fd, SHUT_RDWR) == 0) /* fails only for a connection that has ended */
            (void)printf("%u\n", port);
    }
    return EXIT_OK;
}

static bool read_ports(int words, char **word) {
    uint64_t first = 0, last = 0, spared = 0;
    if (!word_number(word[0], &first) || !word_number(word[1], &last) || first == 0 || last >= PORTS)
        return false;
    for (uint64_t port = first; port <= last; port++)
        allowed[port] = true;
    for (int i = 2; i < words; i++) {
        if (!word_number(word[i], &spared))
            return false;
        if (spared < PORTS)
            allowed[spared] = false;
    }
    return true;
}

int main(int words, char **word) {
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *host = NULL;
    uint64_t pid = 0;
    if (!descriptors_clean())
        return EXIT_UNAVAILABLE;
    if (words < 6 || (strcmp(word[1], "list") != 0 && strcmp(word[1], "close") != 0) || !word_number(word[2], &pid) ||
        pid > INT32_MAX || !read_ports(words - 4, word + 4)) {
        say(PROGRAM, USAGE);
        return EXIT_BAD_INPUT;
    }
    const int failure = getaddrinfo(word[3], NULL, &hints, &host);
    if (failure != 0) {
        say(PROGRAM, "cannot resolve %s: %s", word[3], gai_strerror(failure));
        return EXIT_UNAVAILABLE;
    }
    if (!collect((pid_t)pid, host)) {
        say(PROGRAM, "cannot reach the sockets of process %s: %s", word[2], strerror(errno));
        return EXIT_UNAVAILABLE;
    }
    return strcmp(word[1], "list") == 0 ? list() : close_all();
}
