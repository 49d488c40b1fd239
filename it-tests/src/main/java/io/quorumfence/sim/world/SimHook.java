package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The questions that one host's libvirt hook puts to the agent. Each result is the claim, if the VM is admitted. */
final class SimHook {
    Consumer<String> listener = question -> {};

    private final SimHost host;
    private final Map<VmId, Long> timedOutNs = new HashMap<>();
    /** How to end each question that has no answer yet. */
    private final List<Runnable> connections = new ArrayList<>();

    SimHook(SimHost host) {
        this.host = host;
    }

    /** Whether the hook has refused the VM since then because its deadline passed. */
    boolean hasTimedOut(VmId vm, long sinceNs) {
        return timedOutNs.getOrDefault(vm, Long.MIN_VALUE) >= sinceNs;
    }

    /**
     * Recovery sees the question before the fencing core does.
     *
     * @param source the host from which the VM migrates
     */
    void askStart(VmId vm, Optional<SimHost> source, Consumer<Optional<Long>> result) {
        long askedNs = host.nowNs();
        host.cell.ceph.describe(host, vm);
        SimRecovery recovery = host.cell.recovery;
        Function<Runnable, Consumer<Boolean>> then =
                next -> passes -> (passes ? next : (Runnable) () -> result.accept(Optional.empty())).run();
        Consumer<Optional<Long>> admitted = yes -> {
            if (yes.isEmpty()
                    || recovery == null
                    || recovery.agent(host).awake().isEmpty()) {
                result.accept(yes);
            } else {
                new SimHookQuestion(host, recovery, vm, source, then.apply(() -> result.accept(yes)))
                        .aboutDefinition(false);
            }
        };
        Runnable admit = () -> {
            listener.accept(source.isPresent() ? "reserve" : "start");
            ask(vm, id -> new RequestObservation.StartAsked(id, vm, source.isPresent(), 0, askedNs), admitted);
        };
        if (recovery == null) {
            admit.run();
            return;
        }
        Runnable guard = () -> new SimHookQuestion(host, recovery, vm, source, then.apply(admit)).aboutDefinition(true);
        if (host.vms.attachesDisksLater) {
            guard.run();
        } else {
            listener.accept("disks");
            new SimHookQuestion(host, recovery, vm, source, then.apply(guard)).aboutDisks();
        }
    }

    void askArrival(VmId vm, long reservation, Consumer<Optional<Long>> result) {
        long askedNs = host.nowNs();
        listener.accept("arrival");
        ask(vm, id -> new RequestObservation.ArrivalAsked(id, vm, reservation, 0, askedNs), result);
    }

    /** What the agent process that was asked has added to the deadline. */
    private long extraNs(int process) {
        AgentState state = host.agent.state();
        return state != null && host.agent.process() == process
                ? CoreView.of(state).hookExtraNs()
                : 0;
    }

    /** The hook looks at what SSH fencing left as the last thing. */
    private void ask(VmId vm, Function<ReplyId, RequestObservation> question, Consumer<Optional<Long>> result) {
        int process = host.agent.process();
        Runnable hangUp = () -> result.accept(Optional.empty());
        connections.add(hangUp);
        if (!host.agent.isUp()) {
            agentIsGone();
            return;
        }
        host.cell.calls.local(
                host, host.config.hook().deadline().toNanos(), () -> extraNs(process), question, reply -> {
                    if (!connections.remove(hangUp)) {
                        return;
                    }
                    if (reply == null
                            || (reply instanceof ReplyCommand.ReplyRefused no
                                    && no.code().endsWith("-in-time"))) {
                        timedOutNs.put(vm, host.cell.time.nowNs());
                    }
                    result.accept(
                            reply instanceof ReplyCommand.ReplyAdmitted yes && !host.tmpfs.isShut(host.keeper.latched())
                                    ? Optional.of(yes.claim())
                                    : Optional.empty());
                });
    }

    /** The socket closes, so the hook refuses at once. An answer that was sent still arrives. */
    void agentIsGone() {
        for (Runnable hangUp : connections) {
            host.after(2 * SimCell.MILLI, () -> {
                if (connections.remove(hangUp)) {
                    hangUp.run();
                }
            });
        }
    }

    void powerLost() {
        connections.clear();
    }
}
