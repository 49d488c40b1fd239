package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.DiskGuard;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One question of the hook to recovery. The hook refuses by itself if no answer comes within its deadline. */
final class SimHookQuestion {

    private static final long AGAIN_NS = 50 * SimCell.MILLI;

    private final SimHost host;
    private final SimRecovery recovery;
    private final VmId vm;
    private final Optional<SimHost> source;
    private final Consumer<Boolean> passes;
    private final long askedNs;
    private @Nullable SimRecoveryProcess asked;
    private boolean isOver;

    /** @param source the host from which the VM migrates */
    SimHookQuestion(SimHost host, SimRecovery recovery, VmId vm, Optional<SimHost> source, Consumer<Boolean> passes) {
        this.host = host;
        this.recovery = recovery;
        this.vm = vm;
        this.source = source;
        this.passes = passes;
        askedNs = host.nowNs();
    }

    void aboutDisks() {
        // Empty if the VM gets a new disk.
        Optional<SimImages.Image> disk = source.flatMap(
                        from -> recovery.domains(from).running(vm))
                .or(() -> recovery.domains(host).stored(vm))
                .map(VmSpec::disk)
                .or(() -> recovery.owners.existingDisk(host, vm));
        ask(process -> {
            boolean isByHand =
                    source.isEmpty() && process.core.disks.ordered(vm).isEmpty();
            return new HostInput.DisksAsked(vm, () -> request(process, disk), refusal -> {
                disk.filter(any -> refusal.isEmpty() && isByHand && !isOver)
                        .ifPresent(image -> recovery.watch.admitsDisk(host, vm, image));
                end(refusal.map(why -> "disk-in-use: " + why));
            });
        });
    }

    /** @param isFirst the agent asks once more after its fencing core has admitted the start */
    void aboutDefinition(boolean isFirst) {
        ask(process -> new HostInput.StartAsked(vm, source.isPresent(), answer -> {
            if (answer.refusal().isEmpty()) {
                recovery.domains(host)
                        .install(
                                vm, answer.firmware().files(), answer.firmware().local());
            }
            if (answer.refusal().isEmpty() && isFirst && !isOver && source.isEmpty()) {
                recovery.domains(host).passedGuard(vm);
            }
            end(answer.refusal().map(why -> answer.code() + ": " + why));
        }));
    }

    /** Waits for an agent, as libvirt's start does. If that agent dies, its socket closes and the hook refuses. */
    private void ask(Function<SimRecoveryProcess, HostInput> question) {
        if (host.nowNs() - askedNs >= host.config.hook().deadline().toNanos()) {
            end(Optional.of("recovery has not answered the hook"));
        }
        SimRecoveryProcess running = recovery.agent(host).awake().orElse(null);
        if (asked != null && asked != recovery.agent(host).present().orElse(null)) {
            end(Optional.of("the agent has died before it answered the hook"));
        }
        if (!isOver && running != null && asked == null) {
            asked = running;
            running.tell(question.apply(running));
        }
        if (!isOver) {
            host.after(AGAIN_NS, () -> ask(question));
        }
    }

    private void end(Optional<String> refusal) {
        if (!isOver) {
            isOver = true;
            refusal.ifPresent(host::note);
            passes.accept(refusal.isEmpty());
        }
    }

    private DiskGuard.Request request(SimRecoveryProcess running, Optional<SimImages.Image> disk) {
        List<Part> parts = disk.map(image -> recovery.images.parts(new VmSpec(vm, 0, image, false)))
                .orElse(List.of());
        Map<String, Part.View> views = running.hypervisor.scans.views(parts);
        return new DiskGuard.Request(
                vm,
                vm.toString(),
                parts.stream()
                        .map(part -> new Part(
                                part.need(),
                                part.use(),
                                Objects.requireNonNull(views.get(part.need())).ids()))
                        .toList(),
                source.isPresent());
    }
}
