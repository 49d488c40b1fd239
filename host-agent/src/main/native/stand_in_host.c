#include "stand_in_host.h"

#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "pidfd.h"
#include "rawclock.h"
#include "stand_in_promises.h"

#define PAGE_MAGIC UINT64_C(0x3130495346514B51)
#define AGENT_BYTE 0
#define STAND_IN_BYTE 1
#define SHARING_BYTE 2
#define HOLDER_UNKNOWN (-1)
#define NO_KILL (-1)

/* An agent that knows no stand-in overwrites this file and renames it, before its uptime begins. */
#define TRIPWIRE "agent.new"
#define TRIPWIRE_BYTES 64

static void *map_page(int fd, size_t size, uint64_t magic) {
    struct stat file;
    uint64_t found = 0;
    if (fstat(fd, &file) != 0 || (size_t)file.st_size < size || pread(fd, &found, sizeof found, 0) != sizeof found ||
        found != magic)
        return NULL;
    void *page = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    return page == MAP_FAILED ? NULL : page;
}

bool host_open(struct stand_in_host *host, const char *run) {
    host->run = open(run, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (host->keeper == NULL) {
        int keeper = openat(host->run, "keeper", O_RDWR | O_CLOEXEC | O_NOFOLLOW);
        host->keeper = map_page(keeper, KEEPER_SHM_SIZE, KEEPER_MAGIC);
        (void)close(keeper);
    }
    host->file = openat(host->run, "stand-in", O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    host->page = host->keeper == NULL ? NULL : map_page(host->file, sizeof *host->page, PAGE_MAGIC);
    if (host->page != NULL)
        return true;
    (void)close(host->file);
    (void)close(host->run);
    return false;
}

static struct flock lock_of(off_t byte) {
    return (struct flock){.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = byte, .l_len = 1};
}

/* 0 for nobody. */
static pid_t holder(const struct stand_in_host *host, off_t byte) {
    struct flock lock = lock_of(byte);
    if (fcntl(host->file, F_GETLK, &lock) != 0)
        return HOLDER_UNKNOWN;
    return lock.l_type == F_UNLCK ? 0 : lock.l_pid > 0 ? lock.l_pid : HOLDER_UNKNOWN;
}

/* Looks again once it has the process by descriptor, because a pid may be given to another process. */
static bool kill_holder(const struct stand_in_host *host, off_t byte, pid_t pid) {
    int process = pid > 0 ? pidfd_of(pid) : -1;
    bool killed = process >= 0 && holder(host, byte) == pid && pidfd_kill(process, SIGKILL);
    if (process >= 0)
        (void)close(process);
    return killed;
}

bool host_take_over(struct stand_in_host *host) {
    struct flock lock = lock_of(STAND_IN_BYTE);
    if (fcntl(host->file, F_SETLK, &lock) != 0) {
        (void)kill_holder(host, STAND_IN_BYTE, holder(host, STAND_IN_BYTE));
        return false;
    }
    atomic_store(&host->page->pid, getpid());
    return true;
}

bool host_is_removed(const struct stand_in_host *host) {
    struct stat file;
    return fstat(host->file, &file) == 0 && file.st_nlink == 0;
}

static bool is_tripwire_intact(const struct stand_in_host *host) {
    struct stat wire;
    return fstatat(host->run, TRIPWIRE, &wire, 0) == 0 && wire.st_size == TRIPWIRE_BYTES;
}

void host_look(struct stand_in_host *host, struct stand_in *core, struct stand_in_view *view) {
    struct keeper_shm *keeper = host->keeper;
    view->now_ns = raw_now();
    /* The mark before the lock: an agent that takes the lock after this look clears the mark after it too. */
    int64_t cleared = 0;
    view->agent_began = atomic_compare_exchange_strong(&host->page->killed_ns, &cleared, NO_KILL);
    view->agent = holder(host, AGENT_BYTE);
    view->shared = host->can_share && view->agent > 0 && holder(host, SHARING_BYTE) == view->agent;
    view->announced_ns = view->shared ? atomic_load(&host->page->announced_ns) : 0;
    view->tripwire_intact = is_tripwire_intact(host);
    view->counter = (int64_t)atomic_load(&keeper->incarnation);
    uint64_t by_keeper = atomic_load(&keeper->latched);
    uint64_t by_agent = atomic_load(&keeper->agent_latched);
    view->latched = (int64_t)(by_keeper > by_agent ? by_keeper : by_agent);
    view->expiry_ns = atomic_load(&keeper->expiry_ns);
    view->lease_end_ns = atomic_load(&keeper->lease_end_ns);
    view->moved_ns = atomic_load(&keeper->moved_ns);
    atomic_store(&host->page->tick_ns, view->now_ns);

    bool listed = atomic_load(&host->page->listed_generation) == host->generation;
    view->unused_from = listed ? atomic_load(&host->page->unused_from) : 0;
    for (size_t i = 0; i < STAND_IN_PERMITS; i++)
        view->unused[i] = atomic_load(&host->page->unused[i]);

    uint64_t remarks = atomic_load(&host->page->remarks);
    bool remarked = remarks >> REMARK_BITS == host->generation;
    view->may_vote = remarked && (remarks & REMARK_MAY_VOTE) != 0;
    view->agent_stopped = remarked && (remarks & REMARK_STOPPED) != 0;

    uint64_t generation = atomic_load(&host->page->generation);
    if (generation != host->generation) {
        const struct stand_in_slot *slot = generation % 2 == 0 ? &host->page->even : &host->page->odd;
        stand_in_brief(core, slot->text, slot->length);
        atomic_thread_fence(memory_order_seq_cst);
        host->generation = generation;
    }
}

static bool note_acknowledgement(struct stand_in_page *page, struct span peer, int64_t now_ns) {
    uint64_t name = UINT64_C(0xcbf29ce484222325);
    for (size_t i = 0; i < peer.length; i++)
        name = (name ^ peer.at[i]) * UINT64_C(0x100000001b3);
    name |= 1;
    for (struct stand_in_note *note = page->peers; note < page->peers + NOTED_PEERS_MAX; note++) {
        uint64_t found = atomic_load(&note->name);
        if (found == 0 || found == name) {
            atomic_store(&note->name, name);
            atomic_store(&note->acknowledged_ns, now_ns);
            return true;
        }
    }
    return false;
}

bool host_note(struct stand_in_host *host, const struct stand_in_view *view, const struct stand_in_orders *orders,
               struct span peer) {
    struct stand_in_page *page = host->page;
    if (orders->acknowledges && !note_acknowledgement(page, peer, view->now_ns))
        return false;
    if (orders->lease_end_ns > atomic_load(&page->lease_end_ns))
        atomic_store(&page->lease_end_ns, orders->lease_end_ns);
    atomic_store(&page->spoke_ns, view->now_ns);
    /* The announcement before the lease: a successor clears the first, and leaves the second. */
    bool announced_more = view->shared && atomic_load(&page->announced_ns) > view->announced_ns;
    return !announced_more && atomic_load(&host->keeper->lease_end_ns) <= view->lease_end_ns &&
           atomic_load(&page->generation) == host->generation;
}

static bool set_agent_lock(const struct stand_in_host *host, short type) {
    struct flock lock = lock_of(AGENT_BYTE);
    lock.l_type = type;
    return fcntl(host->file, F_SETLK, &lock) == 0;
}

/* Under the agent's lock. An agent that has run since the look has written a brief before it allowed any start. */
bool host_give_up(struct stand_in_host *host, int64_t permit) {
    char name[64];
    (void)snprintf(name, sizeof name, "barriers/00000000-0000-0e4d-%04" PRIx64 "-%012" PRIx64, (uint64_t)permit >> 48,
                   (uint64_t)permit & UINT64_C(0xffffffffffff));
    if (!set_agent_lock(host, F_WRLCK))
        return false;
    bool unchanged = atomic_load(&host->page->generation) == host->generation && is_tripwire_intact(host);
    int marker = unchanged ? openat(host->run, name, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600) : -1;
    (void)set_agent_lock(host, F_UNLCK);
    return marker >= 0 && close(marker) == 0;
}

/* As an agent does it. What belonged to the last generation belongs to this one. */
static void store_brief(struct stand_in_host *host, const struct stand_in *core) {
    struct stand_in_page *page = host->page;
    uint64_t last = host->generation++;
    struct stand_in_slot *slot = host->generation % 2 == 0 ? &page->even : &page->odd;
    slot->length = stand_in_copy_brief(core, slot->text);
    atomic_store(&page->generation, host->generation);
    if (atomic_load(&page->listed_generation) == last)
        atomic_store(&page->listed_generation, host->generation);
    if (atomic_load(&page->remarks) >> REMARK_BITS == last)
        atomic_fetch_add(&page->remarks, UINT64_C(1) << REMARK_BITS);
}

bool host_promise(struct stand_in_host *host, const struct stand_in *core, const struct stand_in_orders *orders) {
    if (!set_agent_lock(host, F_WRLCK))
        return false;
    bool alone = atomic_load(&host->page->killed_ns) != 0 && atomic_load(&host->page->generation) == host->generation;
    bool listed = alone && promises_add(host->run, core->brief.peers[orders->suspect].host.name, orders);
    if (listed)
        store_brief(host, core);
    (void)set_agent_lock(host, F_UNLCK);
    /* The tripwire last: an agent that takes no lock cuts it before it reads the list. */
    return listed && is_tripwire_intact(host);
}

void host_summon_agent(const struct stand_in_host *host) {
    int file = openat(host->run, "agent-wanted", O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (file >= 0)
        (void)close(file);
}

/* An agent may have started or woken since the look. What it has stored stays, such as a lifted expiry. */
void host_renew(struct stand_in_host *host, const struct stand_in_view *view, const struct stand_in_orders *orders) {
    int64_t expiry_ns = view->expiry_ns;
    int64_t lease_end_ns = view->lease_end_ns;
    if (atomic_compare_exchange_strong(&host->keeper->expiry_ns, &expiry_ns, orders->expiry_ns) &&
        atomic_compare_exchange_strong(&host->keeper->lease_end_ns, &lease_end_ns, orders->lease_end_ns))
        atomic_store(&host->page->renewed_ns, view->now_ns);
}

bool host_kill_agent(struct stand_in_host *host, const struct stand_in_view *view, int64_t kills) {
    if (!kill_holder(host, AGENT_BYTE, (pid_t)view->agent) || host->killed == view->agent)
        return false;
    host->killed = view->agent;
    atomic_store(&host->page->kills, kills);
    atomic_store(&host->page->killed_ns, view->now_ns);
    return true;
}
