package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Slot;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.model.recovery.BeatMarks;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/** The catalog marks at the end of each beat. They reach another host only when it reads that beat from a storage. */
final class SimMarks {
    /** @param isSteady the oracle expects the marks to cover every change that the author had noticed */
    private record Tail(BeatMarks marks, long begunNs, boolean isSteady) {}

    private final SimRecovery recovery;
    private final Map<SimStorage, Map<Beat, Tail>> tails = new HashMap<>();

    SimMarks(SimRecovery recovery) {
        this.recovery = recovery;
    }

    /** The host's worker begins an operation. */
    void begins(SimHost host, SimStorage storage, StorageCommand command) {
        if (command instanceof StorageCommand.BeatRound round) {
            recovery.agent(host)
                    .present()
                    .ifPresent(process -> on(storage)
                            .put(
                                    round.beat(),
                                    new Tail(
                                            process.steps.published().marks(),
                                            host.cell.time.nowNs(),
                                            recovery.history.isSteady(host))));
        }
    }

    /** A worker that opens has read its host's own last beat. */
    void opens(SimHost host, SimStorage storage) {
        storage.beat(host.id).ifPresent(beat -> read(host, storage, host.id, Slot.of(beat)));
    }

    /** The host's worker has read this. Recovery gets the marks before the fencing core gets the beats. */
    void read(SimHost host, SimStorage storage, StorageObservation result) {
        if (result instanceof StorageObservation.BeatRoundDone round) {
            readPeers(host, storage, round.beats());
        } else if (result instanceof StorageObservation.BeatsScanned scan) {
            readPeers(host, storage, scan.beats());
        }
    }

    private void readPeers(SimHost host, SimStorage storage, Map<HostId, Slot<Beat>> beats) {
        beats.forEach((author, slot) -> {
            if (!author.equals(host.id)) {
                read(host, storage, author, slot);
            }
        });
    }

    private void read(SimHost host, SimStorage storage, HostId author, Slot<Beat> slot) {
        Tail tail = slot.value().map(on(storage)::get).orElse(null);
        if (tail == null) {
            return;
        }
        SimRecoveryAgent agent = recovery.agent(host);
        if (!tail.marks.equals(BeatMarks.NONE)) {
            agent.present().ifPresent(process -> process.tell(new HostInput.Heard(author, tail.marks)));
        }
        if (tail.isSteady) {
            recovery.history.beatRead(
                    host,
                    host.cell.host(author),
                    tail.begunNs,
                    vm -> tail.marks.newest().stream()
                            .anyMatch(mark -> mark.vm().equals(vm)));
        }
    }

    private Map<Beat, Tail> on(SimStorage storage) {
        return tails.computeIfAbsent(storage, any -> new IdentityHashMap<>());
    }
}
