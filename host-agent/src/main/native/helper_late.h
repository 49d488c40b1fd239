/* VMs that are gone and whose last writes may not be (decision 0193). Each has a note on the tmpfs, written before the
 * blow, and a reader: a process of its own that keeps the VM's disks open, reads from them once the VM has ended, and
 * takes the note away when these reads have come back. While a storage hangs, so does the reader. */
#ifndef QF_HELPER_LATE_H
#define QF_HELPER_LATE_H

#include "helper_targets.h"

/* To be called before the blow, for the targets from `first` on. False: a note or a reader cannot be had, and a blow
 * would be forgotten. */
bool late_watch(const char *run, const struct targets *targets, unsigned first);

/* Starts a follower of the process "UUID.PID.START", which flushes its cached disks whatever ends it. It has a note of
 * its own from now on. False: errno. */
bool late_follow(const char *run, const char *process);

/* Is there a note of a VM that was asked for? Also when that cannot be told. */
bool late_left(const char *run, const struct fence_request *request);

/* Is there a note of this process? */
bool late_is_noted(const char *run, const struct identity *vm);

/* Makes a survivor of each VM that was asked for and has a note. */
void late_judge(const char *run, const struct fence_request *request, struct fence_report *report);

#endif
