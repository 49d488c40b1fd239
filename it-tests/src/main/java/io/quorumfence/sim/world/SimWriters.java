package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.vm.core.SecondWriters;
import io.quorumfence.agent.vm.core.Writer;
import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.agent.vm.host.port.ActiveQemu;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.sim.world.SimRecoveryProcess.End;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** libvirt's status files on one host, the guests that its agent pauses, and the agent's questions about them. */
public final class SimWriters {

    private static final long CALL_NS = 5 * SimCell.MILLI;
    private static final long LIMIT_NS = 2_000 * SimCell.MILLI;

    private final SimHost host;
    private final SimRecovery recovery;
    /** The run in which each guest is paused. */
    private final Map<VmId, Long> paused = new HashMap<>();

    private final Map<VmId, Part> plugged = new HashMap<>();
    private List<SecondWriters.Kept> kept = List.of();
    private int keptBoot;

    SimWriters(SimHost host, SimRecovery recovery) {
        this.host = host;
        this.recovery = recovery;
    }

    public boolean isPaused(VmId vm) {
        return host.vms.isRunning(vm) && paused.getOrDefault(vm, -1L) == host.vms.domainId(vm);
    }

    /** As {@code virsh resume}. */
    public void resume(VmId vm) {
        paused.remove(vm);
        changed();
    }

    /** As {@code virsh attach-disk}, with the disk that the other VM last had on that host. No scan shows it. */
    public void plug(VmId vm, SimHost where, VmId other, Part.Use use) {
        plugged.put(
                vm,
                Part.of(
                        Objects.requireNonNull(recovery.domains(where).live.get(other))
                                .disk()
                                .need(),
                        use));
        changed();
    }

    public void unplug(VmId vm) {
        plugged.remove(vm);
        changed();
    }

    private void changed() {
        recovery.domains(host).changed();
    }

    void serve(SimRecoveryProcess process) {
        process.answer(
                HostCommand.ReadWriters.class,
                any -> new HostCommand.WritersSeen(
                        seen().toList(),
                        CoreView.of(Objects.requireNonNull(host.agent.state()))
                                .own()
                                .isShadow()));
        process.answer(HostCommand.LoadWriters.class, any -> keptBoot == host.boots ? kept : List.of());
        process.run(HostCommand.SaveWriters.class, it -> {
            kept = it.writers();
            keptBoot = host.boots;
        });
        process.serve(HostCommand.AskWriters.class, (it, end) -> ask(process, it, end));
        process.run(HostCommand.PauseOrResume.class, it -> {
            VmId vm = it.step().vm();
            if (!it.step().pauses()) {
                resume(vm);
                return;
            }
            if (!plugged.containsKey(vm) && !hasRival(vm)) {
                host.cell.oracle.broken("PAUSE", host.id + " pauses " + vm + ", which is no second writer");
            }
            paused.put(vm, it.step().id());
            changed();
        });
        process.tell(new HostInput.WritersWanted());
    }

    /** Whether another qemu has the VM, even one that only waits for it, or an image of its chain. */
    private boolean hasRival(VmId vm) {
        List<String> chain = images(vm).stream().map(Part::need).toList();
        return host.cell.hosts().stream()
                .map(other -> recovery.agent(other).writers)
                .anyMatch(other -> other.host.vms.all().stream()
                        .anyMatch(one -> one.equals(vm)
                                ? other != this
                                : other.images(one).stream().anyMatch(image -> chain.contains(image.need()))));
    }

    private Stream<ActiveQemu> seen() {
        SimDomains domains = recovery.domains(host);
        return host.vms.all().stream()
                .filter(vm -> domains.live.containsKey(vm) && !host.vms.isStuck(vm))
                .map(vm -> new ActiveQemu(
                        vm,
                        Objects.requireNonNull(domains.live.get(vm)).name(),
                        host.vms.domainId(vm),
                        !domains.isSettled(vm)
                                ? ActiveQemu.State.SWITCHES
                                : isPaused(vm) ? ActiveQemu.State.PAUSED : ActiveQemu.State.RUNS,
                        images(vm)));
    }

    private List<Part> images(VmId vm) {
        return Stream.concat(
                        Optional.ofNullable(recovery.domains(host).live.get(vm)).stream()
                                .flatMap(spec -> recovery.images.parts(spec).stream()),
                        Stream.ofNullable(plugged.get(vm)))
                .map(part -> new Part(
                        part.need(), part.use(), SimImages.view(part, false).ids()))
                .toList();
    }

    /** It draws no random delay, so that the questions of each start leave the rest of a seed's run as it is. */
    private void ask(SimRecoveryProcess process, HostCommand.AskWriters question, End<Writer.Answer> end) {
        SimHost peer = host.cell.host(question.peer());
        boolean[] hasEnded = {false};
        Consumer<Runnable> first = ending -> {
            if (!hasEnded[0]) {
                hasEnded[0] = true;
                ending.run();
            }
        };
        process.after(LIMIT_NS, () -> first.accept(() -> end.fails(Call.Failure.of("the peer does not answer"))));
        SimFaults faults = host.cell.faults;
        if (IntStream.range(0, faults.planes())
                .allMatch(plane ->
                        faults.isCut(plane, host.index, peer.index) || faults.isCut(plane, peer.index, host.index))) {
            return;
        }
        process.after(
                CALL_NS + faults.delayNs,
                () -> recovery.agent(peer).call(HostRecovery.WRITERS, question.question(), new HostInput.Caller<>() {
                    @Override
                    public void answer(Record answer) {
                        process.after(
                                CALL_NS + faults.delayNs, () -> first.accept(() -> end.with((Writer.Answer) answer)));
                    }

                    @Override
                    public void fail(String why) {
                        peer.note("no answer about writers: " + why);
                    }
                }));
    }
}
