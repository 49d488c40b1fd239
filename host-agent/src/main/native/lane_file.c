#include "lane_file.h"

#include <errno.h>
#include <pthread.h>
#include <string.h>
#include <unistd.h>

#include "lane_steps.h"
#include "rawclock.h"

static struct lane_open storage = {.fd = -1};

struct path_check {
    const struct lane_target *target;
    int error;
    int64_t took_ns;
};

static void *check_path(void *argument) {
    struct path_check *check = argument;
    int64_t start = raw_now();
    check->error = lane_target_check_path(check->target, &storage);
    check->took_ns = raw_now() - start;
    return NULL;
}

static int close_storage(void) {
    int error = storage.fd >= 0 && close(storage.fd) != 0 ? errno : 0;
    storage.fd = -1;
    return error;
}

/* An open file keeps its file system from being unmounted, so it stays open only while opening is slow, with two
 * exceptions. Each close of a written block device makes udev probe it. And an NFSv4 server serves open files while it
 * delays new opens: in its grace period after a restart, and until a dead client's delegation has expired. */
static bool worth_keeping(const struct lane_target *target, int64_t resolve_ns) {
    return target->keep_open && (storage.block_device || storage.nfs || resolve_ns >= target->slow_open_ns);
}

/* Returns whether the file should stay open. */
static bool run_fresh(const struct lane_target *target, const struct lane_request *request, int answers,
                      struct lane_outcome *outcome) {
    (void)close_storage(); /* every write to it was synchronous and has been answered */
    int64_t start = raw_now();
    outcome->error = lane_target_open(target, &storage, outcome);
    int64_t took = raw_now() - start;
    if (outcome->error == 0)
        lane_steps_run(request, &storage, answers, outcome);
    return outcome->error == 0 && worth_keeping(target, took);
}

/* How soft mounts report a server that does not answer. */
static bool is_nfs_timeout(int error) { return storage.nfs && (error == ETIMEDOUT || error == EIO); }

/* An op counts only if the path led to its file at some moment of the op, exactly as with a fresh open. A second
 * thread resolves the path while the steps run. Returns whether the file should stay open. */
static bool run_kept(const struct lane_target *target, const struct lane_request *request, int answers,
                     struct lane_outcome *outcome) {
    struct path_check check = {.target = target};
    pthread_t thread;
    if (pthread_create(&thread, NULL, check_path, &check) != 0)
        return run_fresh(target, request, answers, outcome);
    lane_steps_run(request, &storage, answers, outcome);
    (void)pthread_join(thread, NULL);
    if (outcome->error == 0 && is_nfs_timeout(check.error))
        lane_fail(outcome, check.error, request->count, "the path cannot be checked");
    /* The server may be restarting. The descriptor is at fault only if EIO repeats while the server answers. */
    storage.failures = outcome->error == EIO && !is_nfs_timeout(check.error) ? storage.failures + 1 : 0;
    if (outcome->error != 0)
        return is_nfs_timeout(outcome->error) && storage.failures < 2;
    if (check.error == 0)
        return worth_keeping(target, check.took_ns);
    bool keep = run_fresh(target, request, answers, outcome);
    /* All writes have landed in the former file, and the path may lead to it again. */
    if (outcome->error != 0)
        outcome->failed_step = request->count;
    return keep;
}

/* Formatting lengthens a file between two ops. */
static bool within_known_size(const struct lane_request *request) {
    struct lane_outcome unused;
    return lane_steps_fit(request, storage.size, &unused);
}

void lane_file_run(const struct lane_target *target, const struct lane_request *request, int answers,
                   struct lane_outcome *outcome) {
    memset(outcome, 0, sizeof *outcome);
    /* Before the open: a renewal counts from here, and an earlier start can only shorten a lease. */
    outcome->start_ns = raw_now();
    bool kept = storage.fd >= 0 && within_known_size(request) && lane_target_same_mount(target, &storage);
    bool keep = (kept ? run_kept : run_fresh)(target, request, answers, outcome);
    /* After the last step: what was read was true at the latest now. */
    outcome->end_ns = raw_now();
    if (keep)
        return;
    int error = close_storage();
    if (error != 0 && outcome->error == 0)
        lane_fail(outcome, error, request->count, "close"); /* NFS reports a failed write-back here at the latest */
}
