/* Whether any VM is left on this host. A child process searches, because reading a process's arguments may hang. */
#ifndef QF_STAND_IN_VMS_H
#define QF_STAND_IN_VMS_H

#include <stdint.h>
#include <sys/types.h>

/* Begins as zeros. */
struct vm_search {
    pid_t child;
    int64_t begun_ns;
    int64_t empty_ns;
};

/* Does nothing while the last search is under way. */
void vms_search(struct vm_search *search, int64_t now_ns);

/* When the last finished search began, if it found no VM; otherwise 0. Never blocks. */
int64_t vms_empty_ns(struct vm_search *search);

#endif
