#include "lane_steps.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "rawclock.h"

#define READS_AT_ONCE 32U
#define HEAD_FRESH_MAX_NS INT64_C(100000000)

/* All steps are judged before the first one runs: an op that must fail for its own shape changes nothing. A write
 * beyond the end would make a regular file longer; the storage has the size that its formatting gave it. */
bool lane_steps_fit(const struct lane_request *request, uint64_t size, struct lane_outcome *outcome) {
    for (uint32_t i = 0; i < request->count; i++) {
        const struct lane_step *step = &request->steps[i];
        if (step->length == 0 || step->length % LANE_BLOCK != 0 || step->offset % LANE_BLOCK != 0) {
            lane_fail(outcome, EINVAL, i, "offset and length must be multiples of 4096");
            return false;
        }
        if (step->offset > size || step->length > size - step->offset) {
            lane_fail(outcome, LANE_SHORT, i, "the storage is shorter than the step needs");
            return false;
        }
    }
    return true;
}

/* The reader of our answers is gone: the agent died or closed the lane. A write whose answer nobody can receive can
 * only do harm (a late landing), so it is not begun. A write that is already in the kernel cannot be called back;
 * that is what the lane's lock is for. */
bool lane_abandoned(int answers) {
    struct pollfd p = {.fd = answers, .events = 0};
    return poll(&p, 1, 0) > 0 && (p.revents & (POLLERR | POLLHUP | POLLNVAL)) != 0;
}

/* Without O_DIRECT the page cache stands in between; dropping its (clean, since O_DSYNC) pages makes the next read
 * ask the storage. Advice may be ignored, hence the "buffered" in the answer's text. */
static bool drop_cache(const struct lane_open *open, const struct lane_step *step) {
    if (open->direct)
        return true;
    int error = posix_fadvise(open->fd, (off_t)step->offset, (off_t)step->length, POSIX_FADV_DONTNEED);
    errno = error;
    return error == 0;
}

/* One read or write with its result, so that a thread can run it. */
struct transfer {
    const struct lane_open *open;
    struct lane_step step;
    int32_t error;
    const char *what;
    int64_t start_ns;
    int64_t end_ns;
};

static void *transfer(void *argument) {
    struct transfer *t = argument;
    const struct lane_step *step = &t->step;
    bool writes = step->kind == LANE_STEP_WRITE;
    ssize_t n = -1;
    t->start_ns = raw_now();
    if (writes)
        n = pwrite(t->open->fd, step->data, step->length, (off_t)step->offset);
    else if (drop_cache(t->open, step))
        n = pread(t->open->fd, step->data, step->length, (off_t)step->offset);
    if (n < 0) {
        t->error = errno;
        t->what = writes ? "write" : "read";
    } else if ((size_t)n != step->length) {
        /* An error, not a reason to go on: the rest of a torn write must not land later than its head. */
        t->error = LANE_SHORT;
        t->what = writes ? "short write" : "short read";
    } else if (writes && !drop_cache(t->open, step)) {
        t->error = errno;
        t->what = "the page cache cannot be dropped";
    }
    t->end_ns = raw_now();
    return NULL;
}

/* The answer to a read may be as old as the read took. So for that long, reading the head again adds little. */
static void note_head(struct lane_open *open, const struct transfer *t) {
    if (t->step.kind == LANE_STEP_WRITE) {
        open->head_fresh_until_ns = 0;
    } else if (t->step.offset == 0 && t->step.length >= LANE_HEAD) {
        int64_t took = t->end_ns - t->start_ns;
        memcpy(open->head, t->step.data, LANE_HEAD);
        open->head_fresh_until_ns = t->end_ns + (took < HEAD_FRESH_MAX_NS ? took : HEAD_FRESH_MAX_NS);
    }
}

/* Runs `count` steps at the same time and waits for all of them. */
static void run_together(struct lane_open *open, const struct lane_step *steps, uint32_t count, uint32_t index,
                         struct lane_outcome *outcome) {
    struct transfer transfers[READS_AT_ONCE];
    pthread_t threads[READS_AT_ONCE];
    bool threaded[READS_AT_ONCE];
    for (uint32_t i = 0; i < count; i++) {
        transfers[i] = (struct transfer){.open = open, .step = steps[i]};
        threaded[i] = i + 1 < count && pthread_create(&threads[i], NULL, transfer, &transfers[i]) == 0;
        if (!threaded[i])
            (void)transfer(&transfers[i]);
    }
    for (uint32_t i = 0; i < count; i++) {
        if (threaded[i])
            (void)pthread_join(threads[i], NULL);
        if (transfers[i].error == 0)
            note_head(open, &transfers[i]);
        else if (outcome->error == 0)
            lane_fail(outcome, transfers[i].error, index + i, transfers[i].what);
    }
}

static void expect_head(struct lane_open *open, const struct lane_step *step, uint32_t index,
                        struct lane_outcome *outcome) {
    static _Alignas(LANE_BLOCK) unsigned char head[LANE_HEAD];
    const struct lane_step read = {.kind = LANE_STEP_READ, .offset = 0, .length = LANE_HEAD, .data = head};
    if (raw_now() >= open->head_fresh_until_ns)
        run_together(open, &read, 1, index, outcome);
    if (outcome->error == 0 && memcmp(open->head, step->data, LANE_HEAD) != 0)
        lane_fail(outcome, LANE_DIFFERS, index, "the storage's header has changed");
}

/* How many steps begin together with this one. Nothing ever runs beside a write. */
static uint32_t group_at(const struct lane_request *request, uint32_t first) {
    uint32_t count = 1;
    while (lane_step_reads(&request->steps[first]) && count < READS_AT_ONCE && first + count < request->count &&
           request->steps[first + count].kind == LANE_STEP_READ_BESIDE)
        count++;
    return count;
}

void lane_steps_run(const struct lane_request *request, struct lane_open *open, int answers,
                    struct lane_outcome *outcome) {
    if (!lane_steps_fit(request, open->size, outcome))
        return;
    for (uint32_t i = 0; i < request->count && outcome->error == 0; i += group_at(request, i)) {
        if (lane_abandoned(answers))
            lane_fail(outcome, EPIPE, i, "cannot write the answer");
        else if (request->steps[i].kind == LANE_STEP_EXPECT)
            expect_head(open, &request->steps[i], i, outcome);
        else
            run_together(open, &request->steps[i], group_at(request, i), i, outcome);
    }
    if (outcome->error == 0 && !open->direct)
        (void)snprintf(outcome->text, sizeof outcome->text, "buffered: the storage has no O_DIRECT");
}
