package io.quorumfence.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.event.JournalEvent;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DecisionLogTest {
    private static final HostId H1 = new HostId("h1");
    private static final Incarnation FIRST = new Incarnation(1, new UUID(2, 2));
    private static final FenceToken CLAIM = new FenceToken(7);
    private static final VmId WEB = new VmId(new UUID(1, 1));

    private final KnownVmNames names = new KnownVmNames();

    @Test
    void theClaimerTellsOfItsClaimOnce() {
        JournalEvent seen = new JournalEvent.ClaimSeen(CLAIM, H1, FIRST, "CLAIMED");

        assertThat(logged(seen)).containsExactly("INFO h1 is being fenced (fence claim 7).");
        assertThat(logged(seen, new JournalEvent.ClaimDecided(CLAIM, H1, FIRST)))
                .containsExactly("WARN This host is fencing h1 (fence claim 7).");
    }

    @Test
    void aVmIsNamedOnOneLine() {
        names.learn(WEB, "web\nERROR {}");

        assertThat(logged(new JournalEvent.StartRefused(WEB, "permit-exists", "h2 has it")))
                .containsExactly("WARN The hook refuses to start VM web ERROR {} here (permit-exists): h2 has it.");
    }

    @Test
    void onlyTheNamesThatWereNotUsedForLongestAreForgotten() {
        names.learn(WEB, "web");
        for (int i = 0; i < KnownVmNames.KEPT; i++) {
            names.learn(new VmId(new UUID(9, i)), "vm" + i);
            assertThat(names.of(WEB)).contains("web");
        }
        assertThat(names.of(new VmId(new UUID(9, 0)))).isEmpty();
    }

    private List<String> logged(JournalEvent... step) {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger log = (Logger) LoggerFactory.getLogger(DecisionLog.class);
        log.setLevel(ch.qos.logback.classic.Level.INFO);
        log.addAppender(lines);
        try {
            new DecisionLog(names).say(List.of(step));
        } finally {
            log.detachAppender(lines);
            log.setLevel(null);
        }
        return lines.list.stream()
                .map(line -> line.getLevel() + " " + line.getFormattedMessage())
                .toList();
    }
}
