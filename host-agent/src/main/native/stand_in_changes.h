/* Tells the peers which VMs have changed since the agent last published them (Away.tla). The agent's watch list gives
 * the files to look at and the words to send, and only agents interpret those words. */
#ifndef QF_STAND_IN_CHANGES_H
#define QF_STAND_IN_CHANGES_H

#include <sys/types.h>

#include "payload.h"

#define REPORT_BYTES_MAX (512 * 1024)

/* Words, each behind a byte with its length. */
struct report {
    size_t length;
    uint8_t words[REPORT_BYTES_MAX];
};

/* Begins as zeros. */
struct change_watch {
    pid_t child;
    int ticks;             /* since the last look began */
    struct report *shared; /* the child writes two: one as if every VM had changed, then what it has found */
    struct report latest;
};

/* Call it once a tick while the stand-in speaks. True if `latest` has changed. A child process looks at the files,
 * because a disk can hang. */
bool changes_tick(struct change_watch *watch, const char *run);

/* Call it while the stand-in does not speak. It reaps a look that has ended since, and drops what that found. */
void changes_rest(struct change_watch *watch);

/* Keeps the words of a peer's report for this host's next agent. */
void changes_keep(int run, struct span peer, struct span words);

#endif
