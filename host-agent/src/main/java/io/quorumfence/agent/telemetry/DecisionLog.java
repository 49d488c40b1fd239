package io.quorumfence.agent.telemetry;

import io.quorumfence.agent.journal.EventSentence;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.VmNames;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Tells the core's decisions in the agent's log: a sentence for people, and the event's name for programs. */
public final class DecisionLog {
    private static final Logger LOG = LoggerFactory.getLogger(DecisionLog.class);

    private final VmNames names;

    public DecisionLog(VmNames names) {
        this.names = names;
        EventSentence.kinds();
    }

    /** Takes the events of one step. */
    public void say(List<JournalEvent> events) {
        for (JournalEvent event : events) {
            EventSentence sentence = EventSentence.of(event);
            boolean isRepeated = event instanceof JournalEvent.ClaimSeen seen && decides(events, seen.token());
            if (!isRepeated && LOG.isEnabledForLevel(sentence.level())) {
                LoggingEventBuilder line = LOG.atLevel(sentence.level())
                        .addKeyValue("event", event.getClass().getSimpleName());
                if (event instanceof JournalEvent.PermitDecided decided) {
                    line = line.addKeyValue("vm", decided.permit().vm());
                }
                line.log("{}", line(sentence, names));
            }
        }
    }

    /** One line, whatever a VM is called or an operator gave as a reason. */
    static String line(EventSentence sentence, VmNames names) {
        return names.in(sentence.text()).replaceAll("\\p{Cntrl}", " ");
    }

    private static boolean decides(List<JournalEvent> events, FenceToken token) {
        return events.stream()
                .anyMatch(event -> event instanceof JournalEvent.ClaimDecided own
                        && own.token().equals(token));
    }
}
