/* Who stands behind a note of late writes. Told by locks on it, one byte each: they are their process's own, no child
 * inherits them, and they end with it, however it ends. */
#ifndef QF_HELPER_NOTE_H
#define QF_HELPER_NOTE_H

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "rawclock.h"

#define FLIGHT_NS (1 * QF_NS_PER_S) /* T_flight: what the kernel has sent has landed by then */

enum note_part {
    NOTE_BLOW,   /* shared, by each helper that may strike because this note is there: until it ends, the note stays */
    NOTE_READER, /* the one process that will take the note away */
    NOTE_READY,  /* it has the VM's disks */
};

/* type: F_RDLCK, F_WRLCK or F_UNLCK. False: another process has it. */
static inline bool note_lock(int note, enum note_part part, short type) {
    struct flock lock = {.l_type = type, .l_whence = SEEK_SET, .l_start = (off_t)part, .l_len = 1};
    return fcntl(note, F_SETLK, &lock) == 0;
}

/* By another process than this one. */
static inline bool note_is_locked(int note, enum note_part part) {
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = (off_t)part, .l_len = 1};
    return fcntl(note, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

/* For people, for the agent, and for the answers of later helpers. */
static inline void note_tell(int note, int error) {
    char word[64];
    int length = error == 0 ? snprintf(word, sizeof word, "reader=%ld\n", (long)getpid())
                            : snprintf(word, sizeof word, "errno=%d\n", error);
    ssize_t written = ftruncate(note, 0) == 0 ? pwrite(note, word, (size_t)length, 0) : 0;
    (void)written; /* it only tells */
}

static inline void nap(int64_t ns) {
    struct timespec left = {.tv_sec = ns / QF_NS_PER_S, .tv_nsec = ns % QF_NS_PER_S};
    while (nanosleep(&left, &left) != 0 && errno == EINTR)
        continue;
}

#endif
