package io.quorumfence.agent.journal;

import io.quorumfence.model.event.JournalEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * A journal event as an operator reads it. VMs appear by UUID, for {@link io.quorumfence.model.message.VmNames} to
 * replace. ERROR means that this host stops VMs or fails to, WARN that a host or VM is in trouble, INFO a step of the
 * story, and DEBUG a step of the protocol. Pure.
 */
public record EventSentence(Level level, String text) {
    /** How each kind of event is told. */
    static final class Table {
        private final Map<Class<?>, Function<JournalEvent, EventSentence>> rows = new HashMap<>();

        <E extends JournalEvent> void add(Class<E> kind, Function<E, EventSentence> sentence) {
            rows.put(kind, event -> sentence.apply(kind.cast(event)));
        }
    }

    private static final Map<Class<?>, Function<JournalEvent, EventSentence>> BY_KIND = table();

    private static Map<Class<?>, Function<JournalEvent, EventSentence>> table() {
        Table table = new Table();
        HostSentences.addTo(table);
        FencingSentences.addTo(table);
        VmSentences.addTo(table);
        return Map.copyOf(table.rows);
    }

    public static EventSentence of(JournalEvent event) {
        return Objects.requireNonNull(BY_KIND.get(event.getClass()), "every event has a sentence")
                .apply(event);
    }

    /** The events that have a sentence. The first call builds the table, so make it outside an event loop. */
    public static Set<Class<?>> kinds() {
        return BY_KIND.keySet();
    }

    static EventSentence error(String format, Object... parts) {
        return at(Level.ERROR, format, parts);
    }

    static EventSentence warn(String format, Object... parts) {
        return at(Level.WARN, format, parts);
    }

    static EventSentence info(String format, Object... parts) {
        return at(Level.INFO, format, parts);
    }

    static EventSentence debug(String format, Object... parts) {
        return at(Level.DEBUG, format, parts);
    }

    /** Each {@code {}} takes the next part. */
    private static EventSentence at(Level level, String format, Object... parts) {
        return new EventSentence(level, MessageFormatter.basicArrayFormat(format, parts));
    }

    /** The detail behind a colon, or nothing if there is none. */
    static String because(String detail) {
        return detail.isBlank() ? "" : ": " + detail;
    }
}
