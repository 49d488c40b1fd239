/* What the stand-in reads and changes in the run directory: its own page, the keeper's page and the tripwire. */
#ifndef QF_STAND_IN_HOST_H
#define QF_STAND_IN_HOST_H

#include "keeper_shm.h"
#include "stand_in_core.h"

#define NOTED_PEERS_MAX 512
#define REMARK_MAY_VOTE 1
#define REMARK_STOPPED 2
#define REMARK_BITS 8

struct stand_in_slot {
    uint64_t length;
    uint8_t text[BRIEF_BYTES_MAX];
};

/* By name, because each brief may number the peers in another way. An entry never changes its name. */
struct stand_in_note {
    _Atomic uint64_t name; /* FNV-1a, with the lowest bit set; 0 ends the table */
    _Atomic int64_t acknowledged_ns;
};

/* Made by the agent, whole. The agent locks byte 0 of the file while it lives, and byte 2 if it reads the notes. The
 * stand-in locks byte 1. */
struct stand_in_page {
    _Atomic uint64_t magic;
    _Atomic uint64_t generation; /*  8 AGENT: the brief is in slot generation % 2 */
    _Atomic int64_t pid;         /* 16 */
    _Atomic int64_t tick_ns;     /* 24 */
    _Atomic int64_t renewed_ns;  /* 32: when the stand-in last renewed the lease */
    _Atomic int64_t killed_ns;   /* 40: when it last killed a stalled agent, or -1; each new agent clears it */
    _Atomic int64_t kills;       /* 48: how many in a row that made */
    _Atomic int64_t announced_ns; /* 56 AGENT */
    struct stand_in_slot even;    /* 64 AGENT */
    /* The notes lie where the slots of earlier releases were longer than any brief. */
    _Atomic int64_t spoke_ns;     /* the newest look under which it may send; stored after the other notes */
    _Atomic int64_t lease_end_ns; /* of its newest renewal */
    _Atomic uint64_t listed_generation; /* AGENT: the next two are current if this is the brief's generation */
    _Atomic int64_t unused_from;
    _Atomic int64_t unused[STAND_IN_PERMITS];
    _Atomic uint64_t remarks; /* AGENT: REMARK flags, and above them the generation of the brief that they belong to */
    uint64_t spare[1019 - STAND_IN_PERMITS];
    struct stand_in_slot odd; /* AGENT */
    struct stand_in_note peers[NOTED_PEERS_MAX];
};

_Static_assert(offsetof(struct stand_in_page, odd) == 64 + 65536 && sizeof(struct stand_in_page) == 64 + 2 * 65536,
               "the layout is a protocol");

struct stand_in_host {
    int run;
    int file;
    struct stand_in_page *page;
    struct keeper_shm *keeper;
    uint64_t generation;
    int64_t killed; /* the agent that it has signalled last */
    bool can_share; /* it can listen on a port that an agent holds */
};

/* False while an agent has not made both pages. */
bool host_open(struct stand_in_host *host, const char *run);

/* Kills another stand-in of this host and takes its place. False while that one lives. */
bool host_take_over(struct stand_in_host *host);

bool host_is_removed(const struct stand_in_host *host);

/* Fills the view. If the generation has changed, gives the core that brief: it is whole if the next look finds the same
 * generation, because the agent writes the other slot before it counts. */
void host_look(struct stand_in_host *host, struct stand_in *core, struct stand_in_view *view);

/* Notes the orders for the agent, then looks again. They may be carried out only if this returns true: then the agent
 * has changed nothing since the view, and reads the notes before it relies on a later change. */
bool host_note(struct stand_in_host *host, const struct stand_in_view *view, const struct stand_in_orders *orders,
               struct span peer);

/* Leaves the marker that keeps every later agent from using the permit (rule 20). False if an agent may have run since
 * the look. */
bool host_give_up(struct stand_in_host *host, int64_t permit);

/* Stores the core's brief and the promise where the next stand-in and agent of any release read them. False if that
 * failed, or an agent may have run since the look. */
bool host_promise(struct stand_in_host *host, const struct stand_in *core, const struct stand_in_orders *orders);

/* Writes the file that quorumfence-agent.path watches. */
void host_summon_agent(const struct stand_in_host *host);

void host_renew(struct stand_in_host *host, const struct stand_in_view *view, const struct stand_in_orders *orders);

/* True the first time that it signals this agent. */
bool host_kill_agent(struct stand_in_host *host, const struct stand_in_view *view, int64_t kills);

#endif
