/* qf-freeze: holds back every write of a host whose lease has ended, and lets it go on again. See
 * docs/internals/native.md. */
#include <errno.h>
#include <linux/membarrier.h>
#include <poll.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "freeze_filter.h"
#include "freeze_queues.h"
#include "freeze_storage.h"
#include "freeze_text.h"
#include "freeze_vms.h"
#include "helper_proc.h"
#include "rawclock.h"

#define USAGE "usage: qf-freeze check|freeze|resume --scope machine|container --run DIR --port N [--ignore UUID]..."
#define MARKER "frozen"
#define SETTLE_NS (1500 * QF_NS_PER_MS)
#define PASS_GAP_MS 20
/* A pass can miss a packet that moves between stacked interfaces, or a process that forks. */
#define CLEAN_PASSES 3

static const char *scope = "";
static const char *run = "";
static uint64_t port;
static struct fence_request all_vms;
static struct fence_request protected_vms;
static struct listing listing;

static bool read_option(const char *name, const char *value) {
    if (strcmp(name, "--scope") == 0)
        scope = value;
    else if (strcmp(name, "--run") == 0)
        run = value;
    else if (strcmp(name, "--port") == 0)
        return word_number(value, &port);
    else if (strcmp(name, "--ignore") == 0)
        return protected_vms.kept < HELPER_MAX_KEPT && strlen(value) == UUID_CHARS &&
               word_uuid(value, protected_vms.keep[protected_vms.kept++]);
    else
        return false;
    return true;
}

static bool read_arguments(int count, char **words) {
    if (count < 2 || count % 2 != 0 || !text_matches(words[1], "check freeze resume"))
        return false;
    for (int i = 2; i < count; i += 2)
        if (!read_option(words[i], words[i + 1]))
            return false;
    return text_matches(scope, "machine container") && word_is_absolute_path(run) && port > 0 && port <= UINT16_MAX;
}

static bool list_vms(bool strict) {
    const char *fault = proc_usable();
    if (fault != NULL)
        return refuse("cannot list the processes: %s", fault);
    return listing_read(&all_vms, strict, &listing) || refuse("cannot list the processes");
}

static bool check(int cgroup) {
    return filter_check(cgroup, (uint16_t)port) && queues_check() && list_vms(false) &&
           storage_check(&listing, &protected_vms);
}

static bool marker_failed(const char *action) {
    return refuse("cannot %s %s/" MARKER ": %s", action, run, strerror(errno));
}

/* A failure that leaves the marker undoes nothing: the watchdog is about to reset the host. One that leaves none has
 * changed nothing, and the agent stops the VMs. The marker comes first, for an agent that restarts during the check. */
static bool freeze(int cgroup) {
    const bool is_there = chdir(run) == 0;
    const bool is_repeated = is_there && access(MARKER, F_OK) == 0;
    FILE *marker = is_there ? fopen(MARKER, "ae") : NULL;
    if (marker == NULL)
        return marker_failed("write");
    if (!is_repeated && !check(cgroup)) {
        (void)unlink(MARKER);
        return false;
    }
    const int64_t deadline_ns = raw_now() + SETTLE_NS;
    if (!filter_close(cgroup, (uint16_t)port))
        return false;
    /* Waits for senders that have passed the hook and not reached a queue. Under nohz_full, only the passes do. */
    (void)syscall(SYS_membarrier, MEMBARRIER_CMD_SHARED, 0, 0);
    for (int clean = 0; clean < CLEAN_PASSES; (void)poll(NULL, 0, PASS_GAP_MS)) {
        clean = list_vms(true) && vms_stop(&listing, marker) && queues_drain() ? clean + 1 : 0;
        if (clean == 0 && raw_now() >= deadline_ns)
            return false;
    }
    return storage_check(&listing, &protected_vms);
}

static bool resume(int cgroup) {
    FILE *marker = chdir(run) == 0 ? fopen(MARKER, "re") : NULL;
    if (marker == NULL)
        return marker_failed("read");
    return filter_open(cgroup) && vms_continue(marker) && (unlink(MARKER) == 0 || marker_failed("remove"));
}

static bool perform(const char *verb) {
    int cgroup = filter_cgroup(strcmp(scope, "machine") == 0);
    if (cgroup < 0)
        return false;
    if (strcmp(verb, "check") == 0)
        return check(cgroup);
    return strcmp(verb, "freeze") == 0 ? freeze(cgroup) : resume(cgroup);
}

int main(int count, char **words) {
    if (!descriptors_clean())
        return EXIT_UNAVAILABLE;
    if (!read_arguments(count, words)) {
        say("qf-freeze", USAGE);
        return EXIT_BAD_INPUT;
    }
    all_vms.all = protected_vms.all = true;
    const bool done = perform(words[1]);
    (void)puts(done ? "ok" : refusal());
    return done ? EXIT_OK : EXIT_UNAVAILABLE;
}
