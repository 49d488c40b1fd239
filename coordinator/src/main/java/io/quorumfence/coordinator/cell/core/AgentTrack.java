package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The latest polls of one agent, by which {@link CellView} tells whether it answers and how recent its status is.
 *
 * @param latest how the newest poll ended, null before the first
 * @param lastAnswer the newest poll that was answered readably
 */
public record AgentTrack(
        @Nullable AgentReport latest, @Nullable Answered lastAnswer, StorageRound storage) {
    public static final AgentTrack UNTRIED = new AgentTrack(null, null, StorageRound.UNMEASURED);

    AgentTrack with(AgentReport report) {
        // A late report must not bring an older view back. It may still be the newest answer.
        if (latest != null && report.startedNs() < latest.startedNs()) {
            return report instanceof Answered late
                            && answeredSince(late.startedNs()).isEmpty()
                    ? new AgentTrack(latest, late, storage.with(late))
                    : this;
        }
        return report instanceof Answered answer
                ? new AgentTrack(report, answer, storage.with(answer))
                : new AgentTrack(report, lastAnswer, storage);
    }

    /** The newest poll, if it was answered. */
    public Optional<Answered> answered() {
        return latest instanceof Answered answer ? Optional.of(answer) : Optional.empty();
    }

    /** The last readable answer that is not older than the bound, whatever came after it. */
    public Optional<Answered> answeredSince(long sinceNs) {
        return lastAnswer != null && lastAnswer.startedNs() >= sinceNs ? Optional.of(lastAnswer) : Optional.empty();
    }

    boolean isPolledSince(long sinceNs) {
        return latest != null && latest.startedNs() >= sinceNs;
    }
}
