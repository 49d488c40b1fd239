/* The spare: a copy of the keeper that holds the same open device, and sleeps. Linux feeds a watchdog only at its last
 * close, so a keeper that is killed beside its spare feeds nothing. The spare then becomes the keeper. */
#ifndef QF_KEEPER_SPARE_H
#define QF_KEEPER_SPARE_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct keeper_spare {
    pid_t pid;       /* 0: there is none */
    int line;        /* the end of a pipe that closes when the keeper dies */
    int64_t next_ns; /* no new one before this */
};

/* Starts one if none lives. Returns true in that new process, when the keeper has died: it is the keeper now, and has
 * the keeper's memory as it was at this call. */
bool keeper_spare_keep(struct keeper_spare *spare);

/* After this, the spare never runs again. It may hold the device for a moment longer. */
void keeper_spare_dismiss(struct keeper_spare *spare);

#endif
