/* Changes the timeout of a watchdog that runs. */
#ifndef QF_KEEPER_TIMEOUT_H
#define QF_KEEPER_TIMEOUT_H

#include <stdbool.h>
#include <stdint.h>

#include "keeper_watchdog.h"

/* Whether it is worth trying: an open device other than ipmi_watchdog, or a FIFO whose reader shows its timeout in the
 * file PATH.timeout. */
bool keeper_timeout_is_settable(const struct keeper_watchdog *watchdog);

/* Sets whole seconds, which feeds the watchdog, and reads them back. True: it has this timeout. */
bool keeper_timeout_set(struct keeper_watchdog *watchdog, uint64_t timeout_ms);

/* Whether the hardware has this much time left at most: Linux can report a timeout that the hardware never got. False
 * for a driver that does not tell, unless it is known to count from each new timeout. */
bool keeper_timeout_counts_from(const struct keeper_watchdog *watchdog, uint64_t timeout_ms);

#endif
