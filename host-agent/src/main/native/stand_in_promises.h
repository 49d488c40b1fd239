/* The agents' list of promises on tmpfs, as StateText.java has it. */
#ifndef QF_STAND_IN_PROMISES_H
#define QF_STAND_IN_PROMISES_H

#include "stand_in_core.h"

/* Adds the promise of the orders, unless it is there. False if the list is missing or damaged, or cannot be written.
 * The caller holds the agent's lock. */
bool promises_add(int run, struct span suspect, const struct stand_in_orders *orders);

#endif
