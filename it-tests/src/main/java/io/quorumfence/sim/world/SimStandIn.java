package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.LeaseHandover;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.Promise;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand.ListUnusedPermits;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.DatagramCodec;
import io.quorumfence.wire.MacKey;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StandInCodec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One host's stand-in: the production core in C, the production codecs, and the files and ticks around them. */
public final class SimStandIn {
    private static final MacKeys KEYS = MacKeys.of(MacKey.ofHex("5a".repeat(32)));
    private static final long TICK_NS = StandInCore.TICK_MS * SimCell.MILLI;
    private static final byte[] NOTHING = {};

    /** From a killed agent's end to its successor's first step. */
    private static final long RESTART_NS = 2_000 * SimCell.MILLI;

    private final SimHost host;

    /** The next agent is of a release without a stand-in: it takes no lock and writes no brief. */
    public boolean nextAgentIsOlder;

    /** The next agent reads no notes, as where the two cannot share the port. */
    public boolean nextAgentReadsNoNotes;

    /** It gives no opinion or promise, as if its handover forbade that. */
    public boolean withholdsVote;
    /** Agents that it has killed. */
    public int kills;

    private boolean agentIsOlder;
    private boolean tripwireIntact;
    private @Nullable LeaseHandover handover;
    private @Nullable StandInCodec briefs;
    private @Nullable StandInCore core;
    private @Nullable DatagramCodec datagrams;
    private boolean isHandoverNew;
    /** The handover as the stand-in has changed it; null if it has not. */
    private byte @Nullable [] amended;

    private boolean agentBegan;
    private boolean mayVote;
    private boolean isAgentStopped;
    /** Whether systemd can start the agent. One that has ended in any other way than by an operator cannot. */
    private boolean isAgentStartable;

    private List<HostId> peers = List.of();
    private boolean ticking;
    private boolean speaking;
    private boolean shared;
    private long emptyNs;
    private long wokenNs;
    private ListUnusedPermits unused = StandInCore.NO_LIST;

    private int killedProcess;
    private long killsInARow;

    private final StandInDuty duty;
    final SimWatchList watchList;
    StandInNotes notes = new StandInNotes();

    SimStandIn(SimHost host) {
        this.host = host;
        duty = new StandInDuty(host);
        watchList = new SimWatchList(host);
    }

    void powerLost() {
        watchList.powerLost();
        leave(null);
        tripwireIntact = false;
        core = null;
        emptyNs = 0;
        unused = StandInCore.NO_LIST;
        killsInARow = 0;
        duty.end();
        isAgentStartable = false;
        ticking = false;
        speaking = false;
    }

    /** What an agent does before its uptime begins. */
    public void agentStarts() {
        agentIsOlder = nextAgentIsOlder || !host.cell.standIns;
        if (!agentIsOlder && !tripwireIntact) {
            leave(null);
        }
        tripwireIntact = !agentIsOlder;
        shared = !agentIsOlder && !nextAgentReadsNoNotes;
        agentBegan |= !agentIsOlder;
        isAgentStartable = false;
        notes = new StandInNotes();
        unused = shared ? unused : StandInCore.NO_LIST;
        duty.agentStarts();
        if (agentIsOlder) {
            duty.end();
        }
        wake();
    }

    /** As {@code systemctl stop quorumfence-agent}. */
    public void operatorStopsAgent() {
        if (host.agent.isUp()) {
            isAgentStopped |= shared && host.agent.isResponsive();
            isAgentStartable = true;
            host.agent.stop();
        }
    }

    void systemdStartsAgent() {
        if (isAgentStartable) {
            isAgentStartable = false;
            host.note("systemd starts the agent");
            host.after(RESTART_NS, host.agent::start);
        }
    }

    /** Its process ends, and systemd starts another. */
    public void restart() {
        core = null;
        isHandoverNew = true;
    }

    void agentTicked() {
        if (!agentIsOlder) {
            duty.agentTicked();
        }
    }

    /** How many agents it has killed in a row, if the last one was among them. */
    long takeKills() {
        long found = killsInARow;
        killsInARow = 0;
        return found;
    }

    void briefed(Optional<LeaseHandover> next) {
        if (!agentIsOlder) {
            leave(next.orElse(null));
        }
    }

    void listed(ListUnusedPermits next) {
        unused = shared ? next : StandInCore.NO_LIST;
    }

    private void leave(@Nullable LeaseHandover next) {
        handover = next;
        briefs = next == null ? null : new StandInCodec(host.config, KEYS, 1, address -> NOTHING);
        isHandoverNew = true;
        amended = null;
        mayVote = next != null && next.votes() && shared;
        isAgentStopped = false;
    }

    /** Its agent has ended or paused. While an agent steps, the real one's ticks change nothing. */
    void wake() {
        if (!ticking && host.powered && tripwireIntact) {
            ticking = true;
            wokenNs = host.cell.time.nowNs();
            host.after(host.cell.upTo(TICK_NS), this::tick);
        }
    }

    private void tick() {
        step(0, NOTHING, host.cell.plane(0));
        ticking = speaking || !host.agent.isResponsive();
        if (ticking) {
            host.after(TICK_NS, this::tick);
        }
    }

    /** Whether it listens on the host's UDP port. */
    public boolean speaks() {
        return speaking;
    }

    void take(SimHost from, Observation datagram) {
        host.after(0, () -> {
            int peer = peers.indexOf(from.id);
            if (peer >= 0 && datagram instanceof PeerObservation.AckRequestArrived arrived) {
                step(peer, datagrams().encode(arrived.request()), arrived.plane());
            } else if (peer >= 0 && datagram instanceof PeerObservation.AckArrived arrived) {
                step(peer, datagrams().encode(arrived.ack()), arrived.plane());
            } else if (peer >= 0 && datagram instanceof PeerObservation.MessageArrived arrived) {
                step(peer, datagrams().encode(arrived.message()), arrived.plane());
            }
        });
    }

    private void step(int peer, byte[] datagram, PlaneId plane) {
        StandInCore rule = follow();
        StandInCore.Orders orders = rule.step(view(), peer, datagram);
        speaking = orders.speak();
        agentBegan = false;
        if (speaking && ((host.agent.isUp() && !shared) || host.tmpfs.latched >= host.keeper.counter())) {
            host.cell.oracle.broken(
                    "RULE21", "the stand-in of " + host.id + " speaks beside an older agent, or after a latch");
        }
        if (orders.acknowledges()) {
            notes.acknowledged(peers.get(peer), host.nowNs());
        }
        if (speaking) {
            notes.spoke(orders.leaseEndNs(), host.nowNs());
        }
        if (orders.search()) {
            emptyNs = host.vms.isEmpty() && !host.tmpfs.isShutDownBySsh ? host.nowNs() : 0;
        }
        if (orders.giveUp() != 0) {
            host.tmpfs.bar(new VmId(new UUID(StartBarriers.PERMIT_MARKER, orders.giveUp())));
        }
        if (orders.extendsLease()) {
            host.keeper.set(host.keeper.counter(), orders.expiryNs());
            host.tmpfs.leaseEndNs = orders.leaseEndNs();
        }
        if (orders.promised().token() != 0) {
            store(orders.promised(), rule);
        }
        send(rule, orders, plane);
        if (speaking && datagram.length == 0) {
            watchList.tick(peers, orders.round());
        }
        if (orders.summon()) {
            systemdStartsAgent();
        }
        if (orders.kill() > 0 && killedProcess != host.agent.lockHolder()) {
            killedProcess = host.agent.lockHolder();
            killsInARow = orders.kill();
            host.note("stand-in kills the stalled agent");
            kills++;
            host.agent.stop();
            host.after(host.cell.upTo(RESTART_NS), host.agent::start);
        }
    }

    private void store(StandInCore.Promised made, StandInCore rule) {
        Promise promise = new Promise(
                new FenceToken(made.token()), peers.get(made.suspect()), made.counter(), made.recordVersion());
        host.note("stand-in promises " + promise);
        host.tmpfs.promises = Stream.concat(host.tmpfs.promises.stream(), Stream.of(promise))
                .distinct()
                .toList();
        amended = rule.copyHandover();
    }

    private void send(StandInCore rule, StandInCore.Orders orders, PlaneId plane) {
        for (int to = 0; orders.round() && to < peers.size(); to++) {
            AckRequest sent = ((DatagramCodec.Request) datagrams().decode(rule.request(to))).request();
            host.cell.oracle.standInAsks(host, sent);
            host.cell.network.send(host, new PeerCommand.SendAckRequest(sent));
        }
        DatagramCodec.Datagram answer = orders.answer().length > 0 ? datagrams().decode(orders.answer()) : null;
        if (answer instanceof DatagramCodec.Message vote) {
            host.cell.network.reply(host, new PeerObservation.MessageArrived(plane, vote.message()));
        } else if (answer != null) {
            DatagramCodec.Answer sent = (DatagramCodec.Answer) answer;
            host.cell.oracle.answered(host, sent.ack());
            host.cell.network.send(host, new PeerCommand.SendAck(plane, sent.ack()));
        }
    }

    private StandInCore.View view() {
        int holder = agentIsOlder ? 0 : host.agent.lockHolder();
        return new StandInCore.View(
                host.nowNs(),
                holder,
                tripwireIntact,
                host.keeper.counter(),
                Math.max(host.keeper.latched(), host.tmpfs.latched),
                host.keeper.expiryNs(),
                host.tmpfs.leaseEndNs,
                host.agent.movedNs(),
                holder != 0 && shared,
                holder != 0 && shared ? notes.announcedNs : 0,
                emptyNs,
                new StandInCore.Remarks(agentBegan, mayVote && !withholdsVote, isAgentStopped),
                unused);
    }

    private StandInCore follow() {
        core = core == null ? new StandInCore() : core;
        if (isHandoverNew) {
            isHandoverNew = false;
            byte[] written = handover == null || briefs == null ? NOTHING : briefs.encode(handover);
            core.handOver(Objects.requireNonNullElse(amended, written));
            peers = briefs == null
                    ? List.of()
                    : briefs.peers().stream().map(member -> member.host()).toList();
        }
        return core;
    }

    private DatagramCodec datagrams() {
        datagrams = Objects.requireNonNullElseGet(datagrams, () -> new DatagramCodec(KEYS, host.first.cell()));
        return datagrams;
    }

    /** By the manual, not by what it does: whether it ought to speak for its host now. */
    boolean isDue() {
        long graceNs = 2 * host.config.deadlines().beat().toNanos() + 2 * TICK_NS;
        boolean needed = host.agent.lockHolder() == 0 || (shared && host.agent.stalledNs() > graceNs);
        boolean hasLooked = host.cell.time.nowNs() - wokenNs >= TICK_NS;
        return needed && hasLooked && host.responds() && duty.exists();
    }

    /** By the manual: whether it ought to give opinions and promises now. */
    boolean isDueToVote() {
        return isDue()
                && host.agent.lockHolder() == 0
                && shared
                && !withholdsVote
                && duty.isJoined()
                && !host.config.reaction().shadow()
                && host.holdsLeaseAt(host.nowNs());
    }

    /** The record that it has to go by; empty while it need not speak. */
    Optional<CellRecord> dueRecord() {
        return isDue() ? duty.record() : Optional.empty();
    }
}
