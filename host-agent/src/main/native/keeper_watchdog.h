/* The watchdog: a kernel device, a FIFO of the lab, or none. */
#ifndef QF_KEEPER_WATCHDOG_H
#define QF_KEEPER_WATCHDOG_H

#include <stdbool.h>
#include <stdint.h>

#include "keeper_shm.h"

/* What the kernel's software watchdog and ipmi_watchdog call themselves. */
#define KEEPER_SOFTDOG "Software Watchdog"
#define KEEPER_IPMI "IPMI"

struct keeper_watchdog {
    const char *path;
    uint64_t kind;
    uint64_t timeout_ms; /* asked for; after the open of a device: what it really does */
    uint64_t asked_ms;
    uint64_t running_ms; /* the timeout with which a dead keeper left an armed host; 0 otherwise */
    uint64_t least_ms;   /* the shortest timeout that it has taken; 0 before the lower ones were tried */
    uint64_t device_ms;  /* its present timeout; 0 after an error: unknown, and timeout_ms at most */
    int64_t reset_ns;    /* the running countdown ends no later than this */
    bool accept_softdog; /* the kernel's software watchdog counts as one */
    bool nowayout;       /* its driver never disarms */
    bool pretimeout_checked;
    bool was_disabled; /* by the last keeper_watchdog_idle */
    bool is_stopped;   /* that is confirmed, so it is not fed */
    uint64_t boot_status;
    char identity[KEEPER_IDENTITY_SIZE];
    int fd; /* -1: not open */
};

/* Opens a device for good, or tries a FIFO once (no reader yet is no error). False: *why, and nothing is armed. */
bool keeper_watchdog_open(struct keeper_watchdog *watchdog, const char **why);

/* Feeds once, with this timeout; opens a FIFO again whose reader has come (back). True: the watchdog got it. The first
 * call with the device's present timeout clears its pretimeout instead, if it has one. */
bool keeper_watchdog_feed(struct keeper_watchdog *watchdog, uint64_t timeout_ms);

/* Stops it, and keeps a device open, so that no other program takes it. One that cannot be stopped gets its longest
 * timeout, and is fed on. */
void keeper_watchdog_idle(struct keeper_watchdog *watchdog);

/* True: it runs with its timeout again. */
bool keeper_watchdog_wake(struct keeper_watchdog *watchdog);

/* 'V' and close. False: the watchdog did not take it and is still open, it must be fed on. */
bool keeper_watchdog_disarm(struct keeper_watchdog *watchdog);

#endif
