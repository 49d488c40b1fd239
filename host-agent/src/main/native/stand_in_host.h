/* What the stand-in reads and changes in the run directory: its own page, the keeper's page and the tripwire. */
#ifndef QF_STAND_IN_HOST_H
#define QF_STAND_IN_HOST_H

#include "keeper_shm.h"
#include "stand_in_core.h"

struct stand_in_slot {
    uint64_t length;
    uint8_t text[BRIEF_BYTES_MAX];
};

/* Made by the agent, whole. The agent locks byte 0 of the file while it lives, and the stand-in byte 1. */
struct stand_in_page {
    _Atomic uint64_t magic;
    _Atomic uint64_t generation; /*  8 AGENT: the brief is in slot generation % 2 */
    _Atomic int64_t pid;         /* 16 */
    _Atomic int64_t tick_ns;     /* 24 */
    _Atomic int64_t renewed_ns;  /* 32: when the stand-in last renewed the lease */
    _Atomic int64_t killed_ns;   /* 40: when it last killed a stalled agent */
    uint64_t spare[2];
    struct stand_in_slot slots[2]; /* 64 AGENT */
};

struct stand_in_host {
    int run;
    int file;
    struct stand_in_page *page;
    struct keeper_shm *keeper;
    uint64_t generation;
};

/* False while an agent has not made both pages. */
bool host_open(struct stand_in_host *host, const char *run);

/* Kills another stand-in of this host and takes its place. False while that one lives. */
bool host_take_over(struct stand_in_host *host);

bool host_is_removed(const struct stand_in_host *host);

/* Fills the view. If the generation has changed, gives the core that brief: it is whole if the next look finds the same
 * generation, because the agent writes the other slot before it counts. */
void host_look(struct stand_in_host *host, struct stand_in *core, struct stand_in_view *view);

void host_renew(struct stand_in_host *host, const struct stand_in_view *view, const struct stand_in_orders *orders);

bool host_kill_agent(struct stand_in_host *host, const struct stand_in_view *view);

#endif
