/* qf-stand-in: renews this host's lease over the network while its agent is away or stalled
 * (docs/internals/native.md). */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "keeper_realtime.h"
#include "rawclock.h"
#include "stand_in_changes.h"
#include "stand_in_host.h"
#include "stand_in_net.h"
#include "stand_in_vms.h"
#include "words.h"

#define TICKS_PER_SECOND (1000 / STAND_IN_TICK_MS)

static struct stand_in core;
static struct stand_in_host host;
static struct stand_in_net net;
static struct vm_search vms;
static struct change_watch changes;
static bool takes_changes[BRIEF_PEERS_MAX]; /* by each peer's last request */
static const char *run;
static bool speaking;

/* Under systemd, standard error is the journal's socket. A journal that hangs loses the line. */
static void tell(const char *line) { (void)send(STDERR_FILENO, line, strlen(line), MSG_DONTWAIT | MSG_NOSIGNAL); }

static void speak(bool now, const struct stand_in_view *view) {
    if (now && !speaking && view->agent != 0)
        tell("<4>The agent has stalled. The stand-in renews this host's lease over the network.\n");
    else if (now && !speaking)
        tell("<4>No agent is running. The stand-in renews this host's lease over the network.\n");
    else if (speaking && !now && (view->agent != 0 || !view->tripwire_intact))
        tell("<6>An agent has taken over.\n");
    else if (speaking && !now)
        tell("<2>This host's lease has ended without an agent. The watchdog will reset the host.\n");
    speaking = now;
    if (now)
        net_bind(&net, &core.brief, view->agent != 0);
    else
        net_close(&net);
}

static void send_round(void) {
    uint8_t request[DATAGRAM_BYTES_MAX];
    for (size_t peer = 0; peer < core.brief.peer_count; peer++) {
        struct span bytes = {request, stand_in_request(&core, peer, request)};
        for (size_t plane = 0; plane < core.brief.plane_count; plane++)
            net_send(&net, &core.brief, plane, peer, bytes);
    }
}

static void send_changes(size_t peer) {
    uint8_t datagram[DATAGRAM_BYTES_MAX];
    for (struct span words = {changes.latest.words, changes.latest.length}; takes_changes[peer] && words.length > 0;) {
        struct span bytes = {datagram, datagram_changes(&core.brief, peer, &words, datagram)};
        for (size_t plane = 0; plane < core.brief.plane_count; plane++)
            net_send(&net, &core.brief, plane, peer, bytes);
    }
}

/* Each round repeats the report, because datagrams get lost. */
static void report_changes(bool is_round) {
    bool is_due = changes_tick(&changes, run) || is_round;
    for (size_t peer = 0; is_due && peer < core.brief.peer_count; peer++)
        send_changes(peer);
}

static void hear_of_changes(size_t peer, struct span datagram) {
    struct datagram found;
    if (!datagram_read(&core.brief, peer, datagram, &found))
        return;
    if (found.kind == DATAGRAM_CHANGES) {
        changes_keep(host.run, core.brief.peers[peer].host.name, found.words);
    } else if (found.kind == DATAGRAM_REQUEST && takes_changes[peer] != found.takes_changes) {
        takes_changes[peer] = found.takes_changes;
        send_changes(peer);
    }
}

static void summon_agent(void) {
    tell("<3>Too few hosts answer to renew this host's lease. The stand-in asks systemd to start the agent.\n");
    host_summon_agent(&host);
}

/* What an answer says must be on tmpfs before it is sent. */
static bool is_backed(const struct stand_in_orders *orders) {
    if (orders->promise == 0)
        return orders->give_up == 0 || host_give_up(&host, orders->give_up);
    bool stored = host_promise(&host, &core, orders);
    tell(stored ? "<5>The stand-in has promised to stop renewing the lease of a peer that is being fenced.\n"
                : "<4>The stand-in could not store a promise, so this host's vote is missing. Start the agent.\n");
    return stored;
}

/* The datagram has arrived before the look, so the view's time is later than the round that it may renew. */
static void step(size_t plane, size_t peer, struct span datagram) {
    struct stand_in_view view;
    struct stand_in_orders orders;
    uint8_t answer[DATAGRAM_BYTES_MAX];
    uint64_t generation = host.generation;
    host_look(&host, &core, &view);
    if (host.generation != generation) {
        /* Addresses and peers may be others now. The next look shows whether the agent overwrote this brief. */
        net_close(&net);
        memset(takes_changes, 0, sizeof takes_changes);
        return;
    }
    view.empty_ns = vms_empty_ns(&vms);
    stand_in_step(&core, &view, peer, datagram.at, datagram.length, &orders, answer);
    if (orders.kill != 0 && host_kill_agent(&host, &view, orders.kill))
        tell("<3>The agent hangs. The stand-in killed it, so that systemd starts the next one.\n");
    speak(orders.speak, &view);
    if (!orders.speak)
        changes_rest(&changes);
    if (!orders.speak || !host_note(&host, &view, &orders, core.brief.peers[peer].host.name))
        return;
    if (orders.extends)
        host_renew(&host, &view, &orders);
    if (orders.round)
        send_round();
    if (datagram.length == 0)
        report_changes(orders.round);
    else
        hear_of_changes(peer, datagram);
    if (orders.search)
        vms_search(&vms, view.now_ns);
    if (orders.summon)
        summon_agent();
    if (orders.answer_bytes != 0 && is_backed(&orders))
        net_send(&net, &core.brief, plane, peer, (struct span){answer, (size_t)orders.answer_bytes});
}

static void listen_for_a_tick(void) {
    int64_t until_ns = raw_now() + STAND_IN_TICK_MS * QF_NS_PER_MS;
    for (int64_t left_ms = STAND_IN_TICK_MS; left_ms > 0; left_ms = (until_ns - raw_now()) / QF_NS_PER_MS) {
        if (poll(net.planes, BRIEF_PLANES_MAX, (int)left_ms) <= 0)
            return;
        for (size_t plane = 0; plane < BRIEF_PLANES_MAX; plane++) {
            uint8_t bytes[DATAGRAM_BYTES_MAX];
            size_t peer = 0;
            size_t length = net.planes[plane].revents == 0 ? 0 : net_receive(&net, &core.brief, plane, &peer, bytes);
            if (length > 0)
                step(plane, peer, (struct span){bytes, length});
        }
    }
}

int main(int argc, char **argv) {
    if (!descriptors_clean())
        return EXIT_UNAVAILABLE;
    if (argc != 3 || strcmp(argv[1], "--run") != 0 || !word_is_absolute_path(argv[2])) {
        (void)fputs("usage: qf-stand-in --run /RUN/DIRECTORY\n", stderr);
        return EXIT_BAD_INPUT;
    }
    /* One that an agent started must not end with that agent's terminal. */
    (void)setsid();
    (void)signal(SIGHUP, SIG_IGN);
    /* Without the privilege for these it works all the same, only less surely on an overloaded host. */
    (void)keeper_lock_memory();
    (void)keeper_real_time();
    (void)keeper_spare_from_oom();

    run = argv[2];
    net_init(&net);
    host.can_share = net_can_be_raw();
    while (!host_open(&host, run))
        listen_for_a_tick();
    while (!host_take_over(&host))
        listen_for_a_tick();
    while (!host_is_removed(&host)) {
        for (int tick = 0; tick < TICKS_PER_SECOND; tick++) {
            step(0, 0, (struct span){NULL, 0});
            listen_for_a_tick();
        }
    }
    return EXIT_OK;
}
