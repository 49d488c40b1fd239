#include "stand_in_net.h"

#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

union address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static union address address_of(struct span bytes, uint16_t port) {
    union address address;
    memset(&address, 0, sizeof address);
    if (bytes.length == sizeof address.v4.sin_addr) {
        address.v4.sin_family = AF_INET;
        address.v4.sin_port = htons(port);
        memcpy(&address.v4.sin_addr, bytes.at, bytes.length);
    } else if (bytes.length == sizeof address.v6.sin6_addr) {
        address.v6.sin6_family = AF_INET6;
        address.v6.sin6_port = htons(port);
        memcpy(&address.v6.sin6_addr, bytes.at, bytes.length);
    }
    return address;
}

static struct span bytes_of(const union address *address) {
    if (address->any.sa_family == AF_INET)
        return (struct span){(const uint8_t *)&address->v4.sin_addr, sizeof address->v4.sin_addr};
    return (struct span){(const uint8_t *)&address->v6.sin6_addr, sizeof address->v6.sin6_addr};
}

void net_init(struct stand_in_net *net) {
    for (size_t plane = 0; plane < BRIEF_PLANES_MAX; plane++)
        net->planes[plane] = (struct pollfd){.fd = -1, .events = POLLIN};
}

void net_bind(struct stand_in_net *net, const struct brief *brief) {
    for (size_t plane = 0; plane < brief->plane_count; plane++) {
        if (net->planes[plane].fd >= 0 || brief->self.addresses[plane].length == 0)
            continue;
        union address own = address_of(brief->self.addresses[plane], brief->port);
        int fd = socket(own.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (fd >= 0 && bind(fd, &own.any, sizeof own) == 0)
            net->planes[plane].fd = fd;
        else if (fd >= 0)
            (void)close(fd);
    }
}

void net_close(struct stand_in_net *net) {
    for (size_t plane = 0; plane < BRIEF_PLANES_MAX; plane++)
        if (net->planes[plane].fd >= 0)
            (void)close(net->planes[plane].fd);
    net_init(net);
}

void net_send(const struct stand_in_net *net, const struct brief *brief, size_t plane, size_t peer, struct span bytes) {
    struct span target = brief->peers[peer].host.addresses[plane];
    if (net->planes[plane].fd < 0 || target.length == 0)
        return;
    union address to = address_of(target, brief->port);
    (void)sendto(net->planes[plane].fd, bytes.at, bytes.length, 0, &to.any, sizeof to); /* the next round asks again */
}

size_t net_receive(const struct stand_in_net *net, const struct brief *brief, size_t plane, size_t *peer,
                   uint8_t *into) {
    union address from;
    memset(&from, 0, sizeof from);
    socklen_t room = sizeof from;
    ssize_t length = recvfrom(net->planes[plane].fd, into, DATAGRAM_BYTES_MAX, MSG_TRUNC, &from.any, &room);
    if (length <= 0 || length > DATAGRAM_BYTES_MAX)
        return 0;
    for (*peer = 0; *peer < brief->peer_count; ++*peer)
        if (span_equals(brief->peers[*peer].host.addresses[plane], bytes_of(&from)))
            return (size_t)length;
    return 0;
}
