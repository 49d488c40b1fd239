#include "stand_in_net.h"

#include <linux/filter.h>
#include <netinet/in.h>
#include <netinet/udp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define IP_HEADER_BYTES_MAX 60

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

bool net_can_be_raw(void) {
    int fd = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_UDP);
    return fd >= 0 && close(fd) == 0;
}

/* Lets only the port's datagrams through. IPv4 shows its own header, and IPv6 demands a checksum. */
static bool prepare_raw(int fd, bool v4, uint16_t port) {
    struct sock_filter steps[] = {
        BPF_STMT(v4 ? BPF_LDX | BPF_B | BPF_MSH : BPF_LDX | BPF_IMM, 0),
        BPF_STMT(BPF_LD | BPF_H | BPF_IND, offsetof(struct udphdr, dest)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, port, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };
    struct sock_fprog filter = {sizeof steps / sizeof *steps, steps};
    int checksum_at = offsetof(struct udphdr, check);
    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0 &&
           (v4 || setsockopt(fd, IPPROTO_IPV6, IPV6_CHECKSUM, &checksum_at, sizeof checksum_at) == 0);
}

void net_bind(struct stand_in_net *net, const struct brief *brief, bool raw) {
    if (raw != net->raw)
        net_close(net);
    net->raw = raw;
    for (size_t plane = 0; plane < brief->plane_count; plane++) {
        if (net->planes[plane].fd >= 0 || brief->self.addresses[plane].length == 0)
            continue;
        union address own = address_of(brief->self.addresses[plane], raw ? 0 : brief->port);
        int fd = socket(own.any.sa_family, (raw ? SOCK_RAW : SOCK_DGRAM) | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_UDP);
        bool ready = fd >= 0 && (!raw || prepare_raw(fd, own.any.sa_family == AF_INET, brief->port));
        if (ready && bind(fd, &own.any, sizeof own) == 0)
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
    union address to = address_of(target, net->raw ? 0 : brief->port);
    uint8_t packet[sizeof(struct udphdr) + DATAGRAM_BYTES_MAX];
    size_t header_bytes = net->raw ? sizeof(struct udphdr) : 0;
    size_t length = header_bytes + bytes.length;
    struct udphdr header = {.source = htons(brief->port), .dest = htons(brief->port), .len = htons((uint16_t)length)};
    memcpy(packet, &header, header_bytes);
    memcpy(packet + header_bytes, bytes.at, bytes.length);
    (void)sendto(net->planes[plane].fd, packet, length, 0, &to.any, sizeof to); /* the next round asks again */
}

size_t net_receive(const struct stand_in_net *net, const struct brief *brief, size_t plane, size_t *peer,
                   uint8_t *into) {
    union address from;
    memset(&from, 0, sizeof from);
    socklen_t room = sizeof from;
    uint8_t packet[IP_HEADER_BYTES_MAX + sizeof(struct udphdr) + DATAGRAM_BYTES_MAX];
    ssize_t length = recvfrom(net->planes[plane].fd, packet, sizeof packet, MSG_TRUNC, &from.any, &room);
    size_t header_bytes = 0;
    if (net->raw && length > 0)
        header_bytes = (from.any.sa_family == AF_INET ? 4U * (packet[0] & 0xfU) : 0) + sizeof(struct udphdr);
    length -= (ssize_t)header_bytes;
    if (length <= 0 || length > DATAGRAM_BYTES_MAX)
        return 0;
    memcpy(into, packet + header_bytes, (size_t)length);
    for (*peer = 0; *peer < brief->peer_count; ++*peer)
        if (span_equals(brief->peers[*peer].host.addresses[plane], bytes_of(&from)))
            return (size_t)length;
    return 0;
}
