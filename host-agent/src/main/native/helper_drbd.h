/* Lets a killed VM end whose requests DRBD holds. With suspend-io, DRBD holds them until its quorum is back, and no
 * signal interrupts that wait. A forced demotion fails them. Nothing here proves a VM gone: the listings still do. */
#ifndef QF_HELPER_DRBD_H
#define QF_HELPER_DRBD_H

#include "helper_targets.h"

/* Notes which DRBD devices the targets from `first` on have open for writing. Call it before the kill, because an
 * exiting process no longer shows them. The notes also serve later helpers, since DRBD may suspend seconds later. */
void drbd_note(const char *run, const struct targets *targets, unsigned first);

/* Demotes each suspended resource whose volumes all belong to killed VMs of this request that cannot end. */
void drbd_fail_requests(const char *run, const struct fence_request *request, int64_t deadline_ns);

#endif
