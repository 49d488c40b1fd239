/* What the worker of qf-hook does when libvirt begins a start or a migration. */
#ifndef QF_HOOK_START_H
#define QF_HOOK_START_H

#include "hook.h"
#include "rawclock.h"

/* Of the deadline this much is kept from the agent, for what is to be done after its answer. */
#define AFTER_NS (150 * QF_NS_PER_MS)
#define ANSWER_CHARS 1024

/* Shared with the supervisor, which speaks for a worker that hangs. */
struct outcome {
    char uuid[UUID_CHARS + 1];
    bool told;     /* the worker has come to its end */
    bool allowed;
    bool let;      /* root lets this VM start */
    bool spent;    /* and that word is used up for this start */
    volatile int64_t since_ns; /* when the present question began */
    volatile unsigned wait_ms; /* the deadline, as the agent has moved it */
    char glass[256];
    char text[ANSWER_CHARS];
};

void refuse(struct outcome *outcome, const char *text);

/* When the worker stops waiting for the agent. */
int64_t deadline_of(const struct outcome *outcome);

/* Both need the VM's XML to have been read, and leave their result in the outcome. */
void begin_start(const struct hook_conf *conf, struct outcome *outcome);
void begin_migration(const struct hook_conf *conf, const char *domain, struct outcome *outcome);

#endif
