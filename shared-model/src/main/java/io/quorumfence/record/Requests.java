package io.quorumfence.record;

import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.message.StartRefusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What waits for the register, in the order it was asked, and how what waited ended.
 *
 * <p>A request may be answered from a decided version that is at least as new as everything that was decided when it
 * was asked. Only a read of a majority that began after the request tells which version that is; until then nothing
 * answers it.
 */
final class Requests {
    private static final long NOT_YET_ASKED = Long.MAX_VALUE;
    private static final long NOT_YET_KNOWN = Long.MAX_VALUE - 1;

    private final Map<Long, Waiting> waiting = new LinkedHashMap<>();
    private final List<RegisterOutcome> outcomes = new ArrayList<>();
    /**
     * What the first pass had to answer from; 0 before it. A change that an earlier process of this host brought to a
     * minority may still be decided in the next version, and in no later one.
     */
    private long firstVersion;
    /** Other hosts' joins. They go with whatever this host proposes, and begin no pass. */
    private List<PeerMessage.JoinRequest> joins = List.of();

    /**
     * @param change empty for a read
     * @param answerableFrom the first version that may answer it
     */
    private record Waiting(Optional<RecordChange> change, long answerableFrom) {
        boolean isInPass() {
            return answerableFrom != NOT_YET_ASKED;
        }

        Waiting from(long version) {
            return new Waiting(change, version);
        }
    }

    void change(long request, RecordChange change) {
        waiting.put(request, new Waiting(Optional.of(change), NOT_YET_ASKED));
    }

    void includeJoins(List<PeerMessage.JoinRequest> requests) {
        joins = List.copyOf(requests);
    }

    void read(long request) {
        waiting.put(request, new Waiting(Optional.empty(), NOT_YET_ASKED));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean hasNoNews() {
        return outcomes.isEmpty();
    }

    List<RegisterOutcome> takeOutcomes() {
        if (outcomes.isEmpty()) {
            return List.of();
        }
        List<RegisterOutcome> taken = List.copyOf(outcomes);
        outcomes.clear();
        return taken;
    }

    /** A pass begins: what it will read is newer than everything that waits now. */
    void beginPass() {
        waiting.replaceAll((request, one) -> one.isInPass() ? one : one.from(NOT_YET_KNOWN));
    }

    /** Whether something waits that the pass in progress covers. */
    boolean isPassOpen() {
        return !waiting.isEmpty() && waiting.values().stream().anyMatch(Waiting::isInPass);
    }

    /** The pass has read a majority: everything decided before it began is at most this version. */
    void answerableFrom(long version) {
        firstVersion = firstVersion == 0 ? version : firstVersion;
        waiting.replaceAll((request, one) -> one.isInPass() && one.answerableFrom > version ? one.from(version) : one);
    }

    /** Answers what a decided record answers. What stays would change it. */
    void settle(CellRecord record) {
        waiting.entrySet()
                .removeIf(entry -> entry.getValue().answerableFrom <= record.version()
                        && answered(entry.getKey(), entry.getValue(), record));
    }

    private boolean answered(long request, Waiting one, CellRecord record) {
        // A closed record is no answer: the request waits, and on the new storages it opens the record (rule 22).
        if (StorageList.isClosed(record) && !(one.change.orElse(null) instanceof RecordChange.CloseStorages)) {
            return false;
        }
        if (one.change.isEmpty()) {
            return outcomes.add(new RegisterOutcome.ReadDone(request, record));
        }
        ChangeResult result = one.change.get().applyTo(record);
        if (result instanceof ChangeResult.Rejected no) {
            return outcomes.add(new RegisterOutcome.Refused(request, record, no.code(), no.detail()));
        }
        // Who acts on what was so before must not find it undone by his predecessor: a version of his own comes first.
        return result instanceof ChangeResult.Already
                && record.version() > firstVersion
                && outcomes.add(new RegisterOutcome.Decided(request, record));
    }

    /**
     * The next version: as many waiting changes as go together and fit. One that is void only because of another waits
     * for the next pass, which judges it on what was decided. One that came during the read is folded in too, and the
     * next pass answers it without a vote. Empty when nothing fits; that is then refused.
     */
    Optional<CellRecord> fold(CellRecord base, BlockRoom room) {
        Optional<CellRecord> next = fitting(fencesFirst(), base, room);
        if (next.isEmpty()) {
            waiting.entrySet().removeIf(entry -> isTooLarge(entry.getKey(), entry.getValue(), base, room));
        }
        return next;
    }

    /** The same on a record that may be old: empty unless a change applies, and nothing is refused. */
    Optional<CellRecord> changed(CellRecord base, BlockRoom room) {
        List<RecordChange> changes = fencesFirst();
        boolean applies = changes.stream().anyMatch(change -> change.applyTo(base) instanceof ChangeResult.Applied);
        return applies ? fitting(changes, base, room) : Optional.empty();
    }

    private Optional<CellRecord> fitting(List<RecordChange> changes, CellRecord base, BlockRoom room) {
        if (StorageList.isClosed(base)) {
            return Optional.of(StorageRules.opened(base));
        }
        for (int most = changes.size(); most > 0; most /= 2) {
            CellRecord next = folded(base, changes.subList(0, most));
            if (room.takes(base, next)) {
                return Optional.of(withJoins(base, next, room));
            }
        }
        return Optional.empty();
    }

    private CellRecord withJoins(CellRecord base, CellRecord next, BlockRoom room) {
        if (joins.isEmpty() || StorageList.isClosed(next)) {
            return next;
        }
        CellRecord all = next;
        for (PeerMessage.JoinRequest request : joins) {
            all = JoinRules.granting(request, all);
        }
        all = all.withVersion(next.version());
        return room.takes(base, all) ? all : next;
    }

    /** Permits come last, so that a burst of them does not hold up what they rest on. */
    private List<RecordChange> fencesFirst() {
        List<RecordChange> changes = new ArrayList<>();
        List<RecordChange> grants = new ArrayList<>();
        for (Waiting one : waiting.values()) {
            if (one.change.isPresent()) {
                RecordChange change = one.change.get();
                boolean permits = change instanceof RecordChange.GrantPermit
                        || change instanceof RecordChange.GrantRedeemed
                        || change instanceof RecordChange.TakeClaim
                        || change instanceof RecordChange.ReserveMove
                        || change instanceof RecordChange.TakeMoved;
                (permits ? grants : changes).add(change);
            }
        }
        changes.addAll(grants);
        return changes;
    }

    private static CellRecord folded(CellRecord base, List<RecordChange> changes) {
        CellRecord next = base;
        for (RecordChange change : changes) {
            if (!StorageList.isClosed(next) && change.applyTo(next) instanceof ChangeResult.Applied applied) {
                next = applied.next();
            }
        }
        return next.withVersion(base.version() + 1);
    }

    private boolean isTooLarge(long request, Waiting one, CellRecord base, BlockRoom room) {
        if (!one.isInPass() || one.change.isEmpty()) {
            return false;
        }
        CellRecord alone = folded(base, List.of(one.change.get()));
        return !room.takes(base, alone)
                && outcomes.add(new RegisterOutcome.Refused(
                        request,
                        base,
                        StartRefusal.RECORD_FULL.code(),
                        "the cell record has no room for it; end permits first"));
    }
}
