package io.quorumfence.agent.ceph.core;

import io.quorumfence.agent.ceph.core.BlocklistInput.Listed;
import io.quorumfence.agent.ceph.core.BlocklistRules.Findings;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Brings the blocklist into line with the record. Every joined agent adds the fenced hosts. Only a host itself removes
 * its entries: it knows that its old processes are gone before it can join, and joining may need a RADOS storage.
 * Ceph's monitors still serve a listed client.
 *
 * <p>A check lists the entries, removes this host's and adds the missing ones, one address after the other.
 */
final class BlocklistCheck {
    /** A pure core numbers its own requests. The agent's reply router never counts this far. */
    private static final long FIRST_ID = 1L << 60;
    /** For a command that a monitor received just before its sender gave up. */
    private static final Duration COMMIT = Duration.ofSeconds(2);

    /** Time for a host to join after it removed its entries. */
    private static final Duration REJOIN = Duration.ofSeconds(50);

    private final HostId self;
    private final Map<HostId, List<String>> addresses;
    private final long timeoutNs;
    private final Set<FenceToken> blocked = new HashSet<>();
    private final Map<FenceToken, Long> missingSinceNs = new HashMap<>();
    /** The incarnation that the last check saw; -1 before the first. */
    private long joined = -1;

    private long lateEntriesUntilNs = Long.MIN_VALUE;
    private long nextId = FIRST_ID;
    private Stage stage = new Idle();
    private Optional<Findings> findings = Optional.empty();

    private sealed interface Stage {}

    private record Idle() implements Stage {}

    private record Calling(Pass pass) implements Stage {}

    private record AwaitingRenewal(Pass pass, long sinceNs) implements Stage {}

    private record ReadingRecord(Pass pass, ReplyId id, long deadlineNs) implements Stage {}

    /** One check and the work that it has left. The first element of each queue is the one in hand. */
    private static final class Pass {
        final boolean settled;
        final Deque<Claim> claims;
        final Deque<String> own = new ArrayDeque<>();
        final Deque<String> missing = new ArrayDeque<>();
        Listed entries = new Listed(Set.of(), Set.of());
        /** Why this host stays listed; empty if it does not. */
        String ownEntry = "";

        Pass(boolean settled, List<Claim> claims) {
            this.settled = settled;
            this.claims = new ArrayDeque<>(claims);
        }

        boolean isListed(String address) {
            return entries.lasting().contains(address) || entries.expiring().contains(address);
        }
    }

    BlocklistCheck(HostId self, Map<HostId, List<String>> addresses, long timeoutNs) {
        this.self = self;
        this.addresses = addresses;
        this.timeoutNs = timeoutNs;
    }

    /** Whether a reply answers a check's read of the record, in time or late. */
    static boolean isOwn(ReplyCommand reply) {
        return reply.reply().value() >= FIRST_ID;
    }

    List<Claim> fenced(FencingSummary agent) {
        return agent.record()
                .map(record -> BlocklistRules.fenced(
                        record, self, addresses.keySet(), agent.suspects().toBlocklist()))
                .orElse(List.of());
    }

    boolean isUnderWay() {
        return !(stage instanceof Idle);
    }

    /** Gives the findings of a check once, after its end. */
    Optional<Findings> takeFindings() {
        Optional<Findings> found = findings;
        findings = Optional.empty();
        return found;
    }

    void begin(Turn turn) {
        noteJoin(turn);
        // Taken before the listing: an entry counts only for a fence claim that wanted one when the listing began.
        Pass pass = new Pass(turn.nowNs() >= lateEntriesUntilNs, joined == 0 ? List.of() : fenced(turn.agent()));
        call(pass, new BlocklistCommand.ListEntries(turn.nowNs() + timeoutNs), turn);
    }

    /** A peer that read the record just before this host joined may add it for one more timeout. */
    private void noteJoin(Turn turn) {
        FencingSummary agent = turn.agent();
        boolean isNew = joined >= 0 && agent.joined() != 0 && agent.joined() != joined;
        if (isNew
                && agent.record()
                        .filter(it -> BlocklistRules.wasFenced(it, self))
                        .isPresent()) {
            lateEntriesUntilNs = turn.nowNs() + timeoutNs + COMMIT.toNanos();
        }
        joined = agent.joined();
    }

    /** Takes a tick, the result of its call or a reply of its own. */
    void take(BlocklistInput input, Turn turn) {
        if (input instanceof BlocklistInput.Result result) {
            if (!(stage instanceof Calling calling)) {
                throw new IllegalStateException(result + " ends no call");
            }
            called(calling.pass(), result, turn);
        } else if (stage instanceof AwaitingRenewal awaiting) {
            awaitRenewal(awaiting, turn);
        } else if (stage instanceof ReadingRecord reading) {
            if (input instanceof BlocklistInput.Replied replied
                    && replied.reply().reply().equals(reading.id())) {
                recordRead(reading, replied.reply() instanceof ReplyCommand.ReplyRecord, turn);
            } else if (turn.nowNs() >= reading.deadlineNs()) {
                recordRead(reading, false, turn);
            }
        }
    }

    private void called(Pass pass, BlocklistInput.Result result, Turn turn) {
        if (result instanceof Listed listed) {
            pass.entries = listed;
            addresses.getOrDefault(self, List.of()).stream()
                    .filter(pass::isListed)
                    .forEach(pass.own::add);
            liftNext(pass, turn);
        } else if (result instanceof BlocklistInput.SocketsRead read) {
            if (read.sending()) {
                stayListed(pass, "its kernel is still sending data of stopped processes", turn);
            } else {
                call(pass, new BlocklistCommand.Remove(self, pass.own.element(), turn.nowNs() + timeoutNs), turn);
            }
        } else if (result instanceof BlocklistInput.Removed) {
            pass.own.remove();
            liftNext(pass, turn);
        } else if (result instanceof BlocklistInput.Added) {
            pass.missing.remove();
            addNext(pass, turn);
        } else if (result instanceof BlocklistInput.Failed failed) {
            end(Findings.failed(failed.why()));
        }
    }

    // --- this host's entries

    private void liftNext(Pass pass, Turn turn) {
        if (pass.own.isEmpty()) {
            blockAll(pass, turn);
        } else if (pass.entries.expiring().contains(pass.own.element())) {
            stayListed(pass, "no agent made the entry", turn);
        } else {
            awaitRenewal(new AwaitingRenewal(pass, turn.nowNs()), turn);
        }
    }

    /** A fenced incarnation cannot renew, so a renewal after the listing shows that the entry is an earlier one's. */
    private void awaitRenewal(AwaitingRenewal awaiting, Turn turn) {
        stage = awaiting;
        if (turn.agent().between() || turn.agent().renewedNs() > awaiting.sinceNs()) {
            call(awaiting.pass(), new BlocklistCommand.ReadSockets(turn.nowNs() + timeoutNs), turn);
        } else if (turn.nowNs() - awaiting.sinceNs() >= timeoutNs) {
            stayListed(awaiting.pass(), "its old VMs are not proven stopped", turn);
        }
    }

    private void stayListed(Pass pass, String why, Turn turn) {
        pass.ownEntry = "host " + self + " stays on Ceph's blocklist as " + pass.own.element() + ": " + why;
        blockAll(pass, turn);
    }

    // --- the fenced hosts' entries

    private void blockAll(Pass pass, Turn turn) {
        blocked.retainAll(pass.claims.stream().map(Claim::token).toList());
        missingSinceNs.keySet().retainAll(blocked);
        blockNext(pass, turn);
    }

    private void blockNext(Pass pass, Turn turn) {
        Claim claim = pass.claims.peek();
        if (claim == null) {
            end(new Findings(blocked, pass.settled && pass.ownEntry.isEmpty() ? joined : 0, pass.ownEntry, ""));
            return;
        }
        List<String> all = addresses.get(claim.suspect());
        if (all == null) {
            end(Findings.failed("cephBlocklist.hosts does not list host " + claim.suspect()));
            return;
        }
        // Ceph keeps the expiry of an entry that is added again. If agents removed it first, one of them could do so
        // after another has given a permit.
        Optional<String> expiring =
                all.stream().filter(pass.entries.expiring()::contains).findFirst();
        if (expiring.isPresent()) {
            end(Findings.failed("the entry for " + expiring.get()
                    + " expires; remove it with ceph osd blocklist rm, and the agents add a lasting one"));
            return;
        }
        all.stream().filter(address -> !pass.isListed(address)).forEach(pass.missing::add);
        if (!pass.missing.isEmpty() && isRejoining(claim.token(), turn.nowNs())) {
            leaveClaim(pass, turn);
        } else {
            blocked.remove(claim.token());
            missingSinceNs.remove(claim.token());
            addNext(pass, turn);
        }
    }

    /** If peers put a removed entry back at once, a host whose storages are on Ceph could never join. */
    private boolean isRejoining(FenceToken token, long nowNs) {
        return blocked.contains(token) && nowNs - missingSinceNs.computeIfAbsent(token, it -> nowNs) < REJOIN.toNanos();
    }

    /** Each add follows a read of the record: one on an old record would cut the disks of a host that is back. */
    private void addNext(Pass pass, Turn turn) {
        if (pass.missing.isEmpty()) {
            blocked.add(pass.claims.element().token());
            leaveClaim(pass, turn);
        } else {
            ReplyId id = new ReplyId(nextId++);
            stage = new ReadingRecord(pass, id, turn.nowNs() + timeoutNs);
            turn.issue(new BlocklistCommand.AskCore(new RequestObservation.RecordAsked(id)));
        }
    }

    /** One timeout covers the read and the add. */
    private void recordRead(ReadingRecord reading, boolean isRead, Turn turn) {
        Pass pass = reading.pass();
        Claim claim = pass.claims.element();
        if (!isRead) {
            end(Findings.failed("the cell record could not be read within cephBlocklist.timeout"));
        } else if (!fenced(turn.agent()).contains(claim)) {
            leaveClaim(pass, turn);
        } else if (turn.nowNs() >= reading.deadlineNs()) {
            end(Findings.failed("reading the record took all of cephBlocklist.timeout"));
        } else {
            call(pass, new BlocklistCommand.Add(claim.suspect(), pass.missing.element(), reading.deadlineNs()), turn);
        }
    }

    private void leaveClaim(Pass pass, Turn turn) {
        pass.claims.remove();
        pass.missing.clear();
        blockNext(pass, turn);
    }

    private void call(Pass pass, BlocklistCommand.Call call, Turn turn) {
        stage = new Calling(pass);
        turn.issue(call);
    }

    private void end(Findings found) {
        stage = new Idle();
        findings = Optional.of(found);
    }
}
