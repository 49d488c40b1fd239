package io.quorumfence.agent.journal;

import io.quorumfence.model.Proof;
import io.quorumfence.model.event.JournalEvent;
import java.lang.reflect.RecordComponent;
import java.util.Set;

/** Lets a replay compare decisions apart from their wording, which another release may have changed. */
final class Wording {
    /** The fields of events that hold a text for people. */
    private static final Set<String> PROSE =
            Set.of("why", "detail", "evidence", "text", "then", "planes", "verdict", "what", "request", "action");

    private Wording() {}

    static boolean isSameDecision(JournalEvent one, JournalEvent other) {
        return one.equals(other) || (one.getClass() == other.getClass() && hasSameFacts(one, other));
    }

    private static boolean hasSameFacts(Object one, Object other) {
        for (RecordComponent field : one.getClass().getRecordComponents()) {
            Object mine = value(field, one);
            Object theirs = value(field, other);
            boolean isProse = field.getType() == String.class && PROSE.contains(field.getName());
            if (!isProse && !(mine instanceof Proof ? hasSameFacts(mine, theirs) : mine.equals(theirs))) {
                return false;
            }
        }
        return true;
    }

    private static Object value(RecordComponent field, Object of) {
        try {
            return field.getAccessor().invoke(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("events are public records", e);
        }
    }
}
