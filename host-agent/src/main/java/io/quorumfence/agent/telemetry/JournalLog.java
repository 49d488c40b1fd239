package io.quorumfence.agent.telemetry;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.fencing.EventLog;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.journal.Journal;
import io.quorumfence.agent.journal.JournalSpec;
import io.quorumfence.agent.journal.JournalStart;
import io.quorumfence.agent.journal.SpareJournal;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Writes the loop's observations and decisions to the journal and the logs, each with its wall time. */
public final class JournalLog implements EventLog {
    private final JournalAlerts alerts;
    private final Journal journal;
    private final SpareJournal spare;
    private final ReasonLines lines;
    private final KnownVmNames names;
    private final DecisionLog decisions;
    private final WithheldActions withheld;

    /** Also teaches {@code names} the names of this host's VMs. */
    public JournalLog(AgentConfig config, UUID boot, ReasonLines lines, WithheldActions withheld, KnownVmNames names) {
        this.names = names;
        decisions = new DecisionLog(names);
        this.withheld = withheld;
        this.lines = lines;
        Map<String, String> about = Map.of(
                "cell", config.cell().cell().value(),
                "host", config.cell().host().value(),
                "boot", boot.toString());
        alerts = new JournalAlerts("journal", config.cell().host(), System::nanoTime);
        journal = Journal.start(JournalSpec.in(config.journal(), about), alerts);
        spare = new SpareJournal(
                config.run().resolve("journal"),
                about,
                new JournalAlerts("spare journal", config.cell().host(), System::nanoTime));
    }

    /** The journal's alerts that stand. */
    public List<StatusMessage.Alert> alerts() {
        return alerts.standing();
    }

    /** Before the first step. */
    public void started(JournalStart start, long nowNs) {
        journal.started(start, nowNs, System.currentTimeMillis());
    }

    /** Writes what waits, for two seconds at most. */
    public void close() {
        journal.close();
        spare.close();
    }

    @Override
    public void ticked(long nowNs) {
        journal.tick(nowNs, System.currentTimeMillis());
    }

    @Override
    public CompletionStage<Void> append(List<JournalEvent> events, long nowNs) {
        lines.say(events); // a datagram, at once: it is out whatever the journal's disk does
        decisions.say(events);
        long wallMs = System.currentTimeMillis();
        withheld.note(events, wallMs);
        return spare.keep(events, nowNs, wallMs, journal.append(events, nowNs, wallMs));
    }

    @Override
    public void reached(AgentState state, long nowNs) {
        journal.reached(state, nowNs, System.currentTimeMillis());
    }

    @Override
    public void observed(Observation observation, long nowNs) {
        journal.observe(observation, nowNs, System.currentTimeMillis());
        if (observation instanceof LocalObservation.VmsListed listed) {
            names.learn(listed.vms());
        }
    }
}
