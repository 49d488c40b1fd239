/* A write that timed out may still reach its OSD. So every write is conditional on a random token in the object's
 * attributes, and the lane replaces the token when it starts and after every failure. */
#include "lane_rados.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "lane_librados.h"
#include "lane_steps.h"
#include "rawclock.h"

static struct librados rados;
static void *cluster;
static void *pool;
static char token[33]; /* empty: none is known to be in force */

/* Calls of librados answer a negative errno. */
static bool went(int result, uint32_t step, const char *what, struct lane_outcome *outcome) {
    if (result < 0)
        lane_fail(outcome, -result, step, what);
    return result >= 0;
}

/* librados logs to standard error, which the agent reads only after the lane's end: a full pipe would stop it. */
static void silence(void) {
    int null = open("/dev/null", O_WRONLY | O_CLOEXEC);
    if (null >= 0) {
        (void)dup2(null, STDERR_FILENO);
        (void)close(null);
    }
}

/* No log file and no socket: the local disk may hang. */
static int configure(const struct lane_rados *target) {
    const char *const settings[][2] = {
        {"client_mount_timeout", target->timeout},
        {"rados_mon_op_timeout", target->timeout},
        {"rados_osd_op_timeout", target->timeout},
        {"keyring", target->keyring},
        {"log_file", ""},
        {"admin_socket", ""},
    };
    int result = 0;
    for (size_t i = 0; result == 0 && i < sizeof settings / sizeof *settings; i++)
        if (settings[i][1] != NULL)
            result = rados.conf_set(cluster, settings[i][0], settings[i][1]);
    return result;
}

static bool open_pool(const struct lane_rados *target, struct lane_outcome *outcome) {
    if (!librados_load(&rados)) {
        lane_fail(outcome, LANE_CANNOT_OPEN, 0, "librados.so.2 cannot be loaded; install the package librados2");
        return false;
    }
    silence();
    return went(rados.create(&cluster, target->user), 0, "librados cannot start", outcome) &&
           went(rados.conf_read_file(cluster, target->conf), 0, "cephConf cannot be read", outcome) &&
           went(configure(target), 0, "librados refuses a setting", outcome) &&
           went(rados.connect(cluster), 0, "cannot log in to Ceph (check its monitors, user and keyring)", outcome) &&
           went(rados.ioctx_create(cluster, target->pool, &pool), 0, "the pool cannot be opened", outcome);
}

static void close_pool(void) {
    if (pool != NULL)
        rados.ioctx_destroy(pool);
    if (cluster != NULL)
        rados.shutdown(cluster);
    pool = cluster = NULL;
}

static int send_write(const struct lane_rados *target, void *op) {
    int result = rados.write_op_operate(op, pool, target->object, NULL, RADOS_FULL_TRY);
    rados.release_write_op(op);
    return result;
}

static bool replace_token(const struct lane_rados *target, struct lane_outcome *outcome) {
    uint64_t random[2];
    if (target->writer_count == 0)
        return true;
    if (getrandom(random, sizeof random, 0) != (ssize_t)sizeof random)
        return went(-EIO, 0, "no random token", outcome);
    (void)snprintf(token, sizeof token, "%016" PRIx64 "%016" PRIx64, random[0], random[1]);
    void *op = rados.create_write_op();
    for (unsigned i = 0; i < target->writer_count; i++)
        rados.write_op_setxattr(op, target->writers[i], token, strlen(token));
    return went(send_write(target, op), 0, "the object cannot be written", outcome);
}

static int write_once(const struct lane_rados *target, const struct lane_request *request) {
    static int compared;
    void *op = rados.create_write_op();
    for (unsigned i = 0; i < target->writer_count; i++)
        rados.write_op_cmpxattr(op, target->writers[i], RADOS_COMPARE_EQUAL, token, strlen(token));
    for (uint32_t i = 0; i < request->count; i++) {
        const struct lane_step *step = &request->steps[i];
        if (step->kind == LANE_STEP_EXPECT)
            rados.write_op_cmpext(op, step->data, step->length, step->offset, &compared);
        else if (step->kind == LANE_STEP_WRITE)
            rados.write_op_write(op, step->data, step->length, step->offset);
    }
    return send_write(target, op);
}

static bool write_all(const struct lane_rados *target, const struct lane_request *request, int answers,
                      struct lane_outcome *outcome) {
    if (lane_abandoned(answers))
        return went(-EPIPE, 0, "cannot write the answer", outcome);
    int result = write_once(target, request);
    /* The token is gone: an earlier replacement landed late, or the object was restored. Nothing was written. */
    if (result == -ECANCELED || result == -ENODATA || result == -ENOENT) {
        if (!replace_token(target, outcome))
            return false;
        result = write_once(target, request);
    }
    if (result <= RADOS_MISMATCH)
        return went(-LANE_DIFFERS, 0, "the storage's header has changed", outcome);
    return went(result, LANE_STEP_UNKNOWN, result == -EFBIG ? "write beyond osd_max_object_size" : "write", outcome);
}

static void read_all(const struct lane_rados *target, const struct lane_request *request,
                     struct lane_outcome *outcome) {
    static size_t lengths[LANE_MAX_STEPS];
    static int results[LANE_MAX_STEPS];
    void *op = rados.create_read_op();
    for (uint32_t i = 0; i < request->count; i++) {
        const struct lane_step *step = &request->steps[i];
        results[i] = 0;
        if (lane_step_reads(step)) {
            memset(step->data, 0, step->length);
            rados.read_op_read(op, step->offset, step->length, step->data, &lengths[i], &results[i]);
        }
    }
    int result = rados.read_op_operate(op, pool, target->object, 0);
    rados.release_read_op(op);
    for (uint32_t i = 0; result >= 0 && i < request->count; i++)
        result = results[i];
    (void)went(result == -ENOENT ? 0 : result, request->count, "read", outcome);
}

void lane_rados_run(const struct lane_rados *target, const struct lane_request *request, int answers,
                    struct lane_outcome *outcome) {
    uint32_t reads = 0;
    for (uint32_t i = 0; i < request->count; i++)
        reads += lane_step_reads(&request->steps[i]) ? 1 : 0;
    memset(outcome, 0, sizeof *outcome);
    outcome->start_ns = raw_now();
    bool ok = lane_steps_fit(request, UINT64_MAX, outcome) && (pool != NULL || open_pool(target, outcome));
    if (ok && (token[0] == '\0' || request->count == 0))
        ok = replace_token(target, outcome);
    if (ok && reads < request->count)
        ok = write_all(target, request, answers, outcome);
    if (ok && reads > 0)
        read_all(target, request, outcome);
    outcome->end_ns = raw_now();
    if (outcome->error != 0 && outcome->error != LANE_DIFFERS) {
        token[0] = '\0';
        close_pool(); /* a client that was blocklisted never recovers */
    }
}
