/* The agent's UDP port on each plane, while the stand-in speaks. Beside an agent, which holds the port, raw sockets
 * get a copy of each datagram. Nothing here blocks. */
#ifndef QF_STAND_IN_NET_H
#define QF_STAND_IN_NET_H

#include <poll.h>

#include "stand_in_wire.h"

struct stand_in_net {
    struct pollfd planes[BRIEF_PLANES_MAX]; /* -1 where no socket is bound */
    bool raw;
};

void net_init(struct stand_in_net *net);

bool net_can_be_raw(void);

/* Binds the planes that are not bound yet, as far as they can be. */
void net_bind(struct stand_in_net *net, const struct brief *brief, bool raw);

void net_close(struct stand_in_net *net);

void net_send(const struct stand_in_net *net, const struct brief *brief, size_t plane, size_t peer, struct span bytes);

/* One datagram into DATAGRAM_BYTES_MAX bytes. Returns its length, or 0 if there is none from a peer's address. */
size_t net_receive(const struct stand_in_net *net, const struct brief *brief, size_t plane, size_t *peer,
                   uint8_t *into);

#endif
