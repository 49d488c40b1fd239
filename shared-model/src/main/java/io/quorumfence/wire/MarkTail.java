package io.quorumfence.wire;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Encodes a host's unconfirmed catalog changes ({@link BeatMarks}) as extra elements at the end of its beat's VM list.
 * Released agents reject a beat with unknown bytes, but accept any list of UUIDs. The nil UUID twice begins the tail:
 * no list of VMs has a duplicate.
 */
final class MarkTail {
    static final int MARKS_MAX = 16;

    private static final UUID NIL = new UUID(0, 0);
    /** The separator, and the element that holds the form and {@code omitted}. */
    private static final int FIXED = 3;
    /** Never 0, so that the element behind the separator is never nil. */
    private static final long FORM = 1;

    /** In place of a mark's edit. Older agents read the settled stamp as the mark of a VM that does not exist. */
    private static final long SETTLED = -1;

    private MarkTail() {}

    /** The elements for these marks, at most {@code room} of them. */
    static List<UUID> of(BeatMarks marks, int room) {
        if (marks.equals(BeatMarks.NONE) || room < FIXED) {
            return List.of();
        }
        BeatMarks kept = marks.limitedTo(Math.min(MARKS_MAX, (room - FIXED) / 2));
        List<UUID> tail = new ArrayList<>(List.of(NIL, NIL, new UUID(FORM, kept.omitted())));
        for (BeatMarks.Mark mark : kept.newest()) {
            // A released agent would read the plain id as "this VM may run here", and refuse to start it elsewhere.
            tail.add(inverted(mark.vm().value()));
            tail.add(new UUID(mark.run(), mark.edit()));
        }
        if (marks.settled() > 0 && tail.size() + 2 <= room) {
            tail.add(inverted(NIL));
            tail.add(new UUID(marks.settled(), SETTLED));
        }
        return tail.size() == FIXED && kept.omitted() == 0 ? List.of() : tail;
    }

    /** How many of a list's elements are VMs. Of three nil UUIDs in a row, the first is a VM. */
    static int start(List<UUID> elements) {
        for (int i = 0; i + 1 < elements.size(); i++) {
            if (isNil(elements, i) && isNil(elements, i + 1)) {
                return isNil(elements, i + 2) ? i + 1 : i;
            }
        }
        return elements.size();
    }

    /** A tail of another form or length has no marks: fencing needs the beat whatever recovery wrote into it. */
    static BeatMarks read(List<UUID> tail) {
        if (tail.size() < FIXED || (tail.size() - FIXED) % 2 != 0) {
            return BeatMarks.NONE;
        }
        UUID head = tail.get(FIXED - 1);
        if (head.getMostSignificantBits() != FORM) {
            return BeatMarks.NONE;
        }
        List<BeatMarks.Mark> marks = new ArrayList<>();
        UUID last = tail.get(tail.size() - 1);
        boolean hasSettled =
                tail.get(tail.size() - 2).equals(inverted(NIL)) && last.getLeastSignificantBits() == SETTLED;
        for (int i = FIXED; i < tail.size() - (hasSettled ? 2 : 0); i += 2) {
            UUID version = tail.get(i + 1);
            marks.add(new BeatMarks.Mark(
                    new VmId(inverted(tail.get(i))),
                    version.getMostSignificantBits(),
                    version.getLeastSignificantBits()));
        }
        return new BeatMarks(marks, head.getLeastSignificantBits(), hasSettled ? last.getMostSignificantBits() : 0);
    }

    private static boolean isNil(List<UUID> elements, int index) {
        return index < elements.size() && elements.get(index).equals(NIL);
    }

    private static UUID inverted(UUID id) {
        return new UUID(~id.getMostSignificantBits(), ~id.getLeastSignificantBits());
    }
}
