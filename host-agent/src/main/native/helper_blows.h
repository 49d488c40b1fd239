/* How often any helper on this host has struck a process that was new to it: the length of a file on the tmpfs.
 * The host's own agent may end its VMs while a sibling's helper is here. A VM that somebody restarts, and that the
 * other one ends between two listings of ours, leaves both of them clean. */
#ifndef QF_HELPER_BLOWS_H
#define QF_HELPER_BLOWS_H

#include <stdint.h>

/* 0 if there was none, or it cannot be read. */
int64_t blows_read(const char *run);

/* To be called before the blow. Failing only forgets: no VM shall live on because a file cannot be written. */
void blows_add(const char *run);

/* Writes the pid to fenced/UUID, also before the blow. libvirt reports our destroy like an owner's, and recovery
 * restarts only what an owner did not stop. */
void blows_mark(const char *run, const char *uuid, long pid);

#endif
