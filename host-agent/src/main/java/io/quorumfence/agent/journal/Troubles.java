package io.quorumfence.agent.journal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Raises and clears each alert of the journal only once, however often a write fails. Safe from any thread. */
final class Troubles {
    private final JournalAlarm alarm;
    private final Set<String> open = ConcurrentHashMap.newKeySet();

    Troubles(JournalAlarm alarm) {
        this.alarm = alarm;
    }

    void raise(String code, String text) {
        if (open.add(code)) {
            alarm.raised(code, text);
        }
    }

    void clear(String code) {
        if (open.remove(code)) {
            alarm.cleared(code);
        }
    }
}
