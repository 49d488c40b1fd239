package io.quorumfence.agent.storage;

import io.quorumfence.wire.Entry;
import io.quorumfence.wire.Layout;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What this process knows of one entry it is the single writer of: which write lies in which copy, where the next one
 * goes and under which number. Confined to the worker's thread.
 */
final class OwnSlot {
    /**
     * Distance between the newest number found at the start and the first one written: a write of a predecessor that
     * lands late is always the older one, whichever copy it hits.
     */
    static final long STRIDE = 1024;

    /** Enough for what a server holds back while its clients give up. */
    private static final int GIVEN_UP_MAX = 64;

    /** One operation of a predecessor can be under way in the fabric; a second strange write is another agent's. */
    private static final int LATE_LANDINGS_MAX = 1;

    private final List<Optional<Entry.Stamp>> known;
    /** Writes whose end is unknown: they may lie in their copy, or land there later. */
    private final Entry.@Nullable Stamp[] unsure = new Entry.Stamp[Layout.COPIES];
    /** The same as it was before the newest write. */
    private final Entry.@Nullable Stamp[] unsureBefore = new Entry.Stamp[Layout.COPIES];

    /**
     * By copy: writes that ended with an error and were written over since. An error says nothing of what was written:
     * a soft mount gives a write up that its server does later, over the newer one. Each lands once at most.
     */
    private final List<Set<Entry.Stamp>> givenUp = List.of(new LinkedHashSet<>(), new LinkedHashSet<>());

    /** Where this process began: a strange write from here on is a living stranger's, never a late one. */
    private final long first;

    /** What lay in each copy when this process began: what it has written over since then never comes again. */
    private final long[] atStart = new long[Layout.COPIES];

    private final long newestAtStart;

    private long next;
    private long acknowledged;
    /** What was acknowledged lies in both copies: two late landings together are more than this bears. */
    private boolean isDouble;

    private int lateLandings;

    /** @param triedBefore highest number an earlier process of this boot is known to have tried */
    OwnSlot(Entry<?> found, long triedBefore) {
        known = new ArrayList<>(found.copies());
        long newest = found.newest().map(Entry.Stamp::writeSequence).orElse(0L);
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            atStart[copy] = known.get(copy).map(Entry.Stamp::writeSequence).orElse(newest);
        }
        newestAtStart = newest;
        first = Math.max(newest, triedBefore) + STRIDE;
        next = first;
    }

    /** The number of the next write; each is used once. */
    long takeNumber() {
        return next++;
    }

    /** Where to write so that a tear costs nothing: never over the only copy that is known to be good. */
    int nextCopy() {
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            if (unsure[copy] != null) {
                return copy;
            }
        }
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            if (known.get(copy).isEmpty()) {
                return copy;
            }
        }
        return numberIn(0) <= numberIn(1) ? 0 : 1;
    }

    private long numberIn(int copy) {
        return known.get(copy).map(Entry.Stamp::writeSequence).orElse(-1L);
    }

    void tried(int copy, Entry.Stamp stamp) {
        Entry.Stamp before = unsure[copy];
        unsureBefore[copy] = before;
        if (before != null) {
            Set<Entry.Stamp> all = givenUp.get(copy);
            all.add(before);
            if (all.size() > GIVEN_UP_MAX) {
                all.remove(all.iterator().next());
            }
        }
        unsure[copy] = stamp;
    }

    /** The newest write never began in this copy: what was good there is so still, and not the place for the next. */
    void spared(int copy) {
        Entry.Stamp before = unsureBefore[copy];
        unsure[copy] = before;
        if (before != null) {
            givenUp.get(copy).remove(before);
        }
    }

    void landed(int copy, Entry.Stamp stamp) {
        unsure[copy] = null;
        known.set(copy, Optional.of(stamp));
    }

    /** All copies of one write landed: from now on, nobody may read anything older here. */
    void acknowledge(Entry.Stamp stamp) {
        acknowledged = stamp.writeSequence();
        isDouble = numberIn(0) == numberIn(1);
    }

    /** What an own entry shows. */
    enum Verdict {
        FINE,
        /** Both copies fail their checks though one was acknowledged: nothing read here counts. */
        LOST,
        /** The storage shows an older state than it acknowledged. */
        WENT_BACK,
        /** Somebody else writes here. */
        SECOND_WRITER
    }

    Verdict judge(Entry<?> read) {
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            int place = copy;
            read.copies().get(copy).ifPresent(found -> landedLate(place, found));
        }
        long newest = read.newest().map(Entry.Stamp::writeSequence).orElse(-1L);
        if (newest < acknowledged) {
            return newest < 0 ? Verdict.LOST : Verdict.WENT_BACK;
        }
        boolean stranger = false;
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            Optional<Entry.Stamp> found = read.copies().get(copy);
            if (found.isPresent() && wasWrittenOver(copy, found.get().writeSequence())) {
                return Verdict.WENT_BACK;
            }
            if (found.isPresent() && isForeign(copy, found.get())) {
                stranger |= found.get().writeSequence() >= first || ++lateLandings > LATE_LANDINGS_MAX;
            }
        }
        return stranger ? Verdict.SECOND_WRITER : Verdict.FINE;
    }

    /** What lay in the copy is gone if an older write has landed over it. The next one goes there. */
    private void landedLate(int copy, Entry.Stamp found) {
        boolean own = givenUp.get(copy).remove(found);
        boolean ofPredecessor = found.writeSequence() > newestAtStart && found.writeSequence() < first;
        if ((own || ofPredecessor) && numberIn(copy) == acknowledged && !isDouble) {
            acknowledged = Math.max(found.writeSequence(), numberIn(Layout.COPIES - 1 - copy));
        }
        if (own) {
            known.set(copy, Optional.of(found));
        }
    }

    /**
     * Whether a copy shows again what was there before its last write. The write that is judged hides the loss in its
     * own copy, so the other one tells. A predecessor's late write is above what lay in its copy when this process
     * began; one that goes to both copies may have landed in the other by then.
     */
    private boolean wasWrittenOver(int copy, long found) {
        return found < numberIn(copy) && (found >= first || found <= atStart[copy]);
    }

    /** Takes note of what lies in a copy; true when it is not this process's and was not there before. */
    private boolean isForeign(int copy, Entry.Stamp found) {
        if (known.get(copy).filter(found::equals).isPresent()) {
            return false;
        }
        boolean ours = found.equals(unsure[copy]);
        known.set(copy, Optional.of(found));
        if (ours) {
            unsure[copy] = null;
        }
        return !ours;
    }

    String wentBack(String what, Entry<?> read) {
        return wentBack(what, read.newest().map(Entry.Stamp::writeSequence).orElse(-1L), acknowledged);
    }

    static String wentBack(String what, long found, long acknowledged) {
        return "went back in time: own " + what + " is at write " + found + ", write " + acknowledged
                + " was acknowledged; out of the quorum until storage-init";
    }
}
