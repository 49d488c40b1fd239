/* The queues below the packet filter. A write that waits there would leave when the link returns. */
#ifndef QF_FREEZE_QUEUES_H
#define QF_FREEZE_QUEUES_H

#include <stdbool.h>

/* Whether everything that the host sends through shows what it has queued. Changes nothing. */
bool queues_check(void);

/* Drops the packets that wait for a neighbour's address. True if all other queues are visible and empty. */
bool queues_drain(void);

#endif
