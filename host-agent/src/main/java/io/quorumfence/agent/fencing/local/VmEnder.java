package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand.EndVms;
import io.quorumfence.model.observation.EffectObservation.VmsEnded;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has qf-fence-helper kill single VMs whose disks are lost, and verify it. It has a thread of its own, so self-fencing
 * never waits for it. Each command is answered by VmsEnded once; nobody retries here.
 */
public final class VmEnder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VmEnder.class);

    private final HelperRun helper;
    private final Consumer<Observation> sink;
    private final ExecutorService worker = Threads.queueing("vm-end", 1);

    /** @param incarnation the incarnation that the run directory names: qf-fence-helper acts for no other */
    public VmEnder(VmStopperSpec spec, Supplier<Optional<Incarnation>> incarnation, Consumer<Observation> sink) {
        helper = new HelperRun(spec, incarnation);
        this.sink = sink;
    }

    /** Kills the VMs that the command names. Returns at once. */
    public void end(EndVms command) {
        worker.execute(() -> sink.accept(run(command)));
    }

    @Override
    public void close() {
        worker.shutdown();
    }

    private VmsEnded run(EndVms command) {
        try {
            HelperAnswer answer = helper.ask(
                    command.vms().stream().sorted().map(VmId::toString).collect(Collectors.joining(",")));
            // A VM that the answer does not name was not verified.
            Set<VmId> left = command.vms().stream()
                    .filter(vm -> answer.vms().stream()
                            .noneMatch(found ->
                                    found.vm().equals(vm) && found.verdict() == HelperAnswer.Verdict.CONFIRMED_DEAD))
                    .collect(Collectors.toUnmodifiableSet());
            LOG.info("stopping VMs {}: {}, still running {}", command.vms(), answer.reason(), left);
            return new VmsEnded(command.work(), left, answer.reason());
        } catch (IOException e) {
            LOG.error("stopping VMs {}: {}", command.vms(), e.getMessage());
            return new VmsEnded(command.work(), command.vms(), String.valueOf(e.getMessage()));
        }
    }
}
