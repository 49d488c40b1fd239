package io.quorumfence.sim.world;

import io.quorumfence.model.HostId;
import io.quorumfence.model.LockAnswer;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The distributed lock: saves work as a rule, and at times has two holders, none, or gives no answer. */
public final class SimLock {
    private record Asker(SimHost host, int process, HostId suspect) {}

    private final SimCell cell;
    private final Map<Asker, Long> asked = new HashMap<>();
    private final Map<HostId, SimHost> holders = new HashMap<>();
    private final Set<HostId> kept = new HashSet<>();
    public boolean lies;
    /** Whoever asks has it: what a cut cluster does. */
    public boolean everybodyHolds;

    SimLock(SimCell cell) {
        this.cell = cell;
    }

    void take(SimHost host, LocalCommand.TakeLock command) {
        if (command.work() == asked.getOrDefault(new Asker(host, host.agent.process(), command.suspect()), 0L)) {
            return; // a renewal: this lock has no lease
        }
        asked.put(new Asker(host, host.agent.process(), command.suspect()), command.work());
        if (lies && cell.chance(0.3)) {
            return;
        }
        int process = host.agent.process();
        host.after(cell.upTo(20 * SimCell.MILLI), () -> {
            if (host.agent.process() == process) {
                host.agent.offer(new EffectObservation.LockAnswered(command.work(), answer(host, command.suspect())));
            }
        });
    }

    private LockAnswer answer(SimHost host, HostId suspect) {
        if (lies) {
            return LockAnswer.values()[(int) cell.upTo(LockAnswer.values().length)];
        }
        if (everybodyHolds) {
            return LockAnswer.ACQUIRED;
        }
        SimHost holder = holders.putIfAbsent(suspect, host);
        return holder == null || holder == host ? LockAnswer.ACQUIRED : LockAnswer.HELD_ELSEWHERE;
    }

    /** The host has it from now on, whoever asks. */
    public void hold(SimHost host, HostId suspect) {
        holders.put(suspect, host);
        kept.add(suspect);
    }

    void release(SimHost host, HostId suspect) {
        if (!kept.contains(suspect)) {
            holders.remove(suspect, host);
        }
    }

    void died(SimHost host) {
        holders.values().removeIf(holder -> holder == host);
    }
}
