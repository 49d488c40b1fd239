package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.VmId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Recovery on one host across its agent's processes: the catalog on its disk, and the calls that reach it. */
final class SimRecoveryAgent {

    final SimHost host;
    final Map<VmId, SimMigrations.Note> migrationNotes = new TreeMap<>();
    final Map<Handover.Mark, Handover> handovers = new LinkedHashMap<>();
    final SimJobs jobs = new SimJobs();
    final SimWriters writers;
    boolean areFeedsStalled;
    /** The catalog's files on the host's disk, by name. */
    final Map<String, Record> files = new TreeMap<>();

    private final SimRecovery recovery;
    private @Nullable SimRecoveryProcess process;

    SimRecoveryAgent(SimHost host, SimRecovery recovery) {
        this.host = host;
        this.recovery = recovery;
        writers = new SimWriters(host, recovery);
    }

    /** The present process, which may be paused. A new one begins with what the disk holds. */
    Optional<SimRecoveryProcess> present() {
        if (!host.agent.isUp()) {
            return Optional.empty();
        }
        if (process == null || process.number != host.agent.process()) {
            SimRecoveryProcess fresh = new SimRecoveryProcess(host, recovery);
            process = fresh;
            serveFiles(fresh);
            fresh.tell(new HostInput.Started());
            fresh.tell(new HostInput.HealthWanted(true));
            writers.serve(fresh);
        }
        return Optional.of(process);
    }

    private void serveFiles(SimRecoveryProcess of) {
        of.answer(HostCommand.FindCatalog.class, any -> true);
        of.answer(HostCommand.Inherit.class, any -> {
            migrationNotes.values().removeIf(note -> note.boot() != host.boots);
            handovers.values().removeIf(note -> !note.mark().from().bootId().equals(host.bootId));
            return new HostCommand.Inherited(
                    recovery.stops.saved(host),
                    migrationNotes.values().stream()
                            .map(SimMigrations.Note::note)
                            .toList(),
                    List.copyOf(handovers.values()),
                    host.standIn.watchList.kept());
        });
        of.run(HostCommand.Watch.class, list -> host.standIn.watchList.replace(list.vms()));
        of.answer(HostCommand.ListCatalog.class, any -> List.copyOf(files.keySet()));
        of.answer(HostCommand.LoadCatalog.class, load -> {
            Map<String, Optional<Record>> all = new LinkedHashMap<>();
            load.names().forEach(name -> all.put(name, Optional.ofNullable(files.get(name))));
            return all;
        });
        of.run(HostCommand.SaveCatalog.class, save -> {
            files.putAll(save.files());
            save.obsolete().forEach(files::remove);
            recovery.followSoon();
        });
    }

    Optional<SimRecoveryProcess> awake() {
        return host.agent.isResponsive() ? present() : Optional.empty();
    }

    /** The input is lost if the agent does not answer at once. */
    void tell(HostInput input) {
        awake().ifPresent(running -> running.tell(input));
    }

    /** A call of {@code qf} on the host itself. */
    <Q extends Record> void call(AgentEndpoint<Q, ?> endpoint, Q request, HostInput.Caller<Record> caller) {
        tell(new HostInput.Called(endpoint.path(), request, caller));
    }

    /** A call from a peer or a coordinator. It is lost if the agent does not answer at once. */
    <Q extends Record, T extends Record> void call(
            int from, AgentEndpoint<Q, T> endpoint, Q request, Consumer<T> answered) {
        call(from, endpoint, request, answered, why -> {
            throw new IllegalStateException(why);
        });
    }

    <Q extends Record, T extends Record> void call(
            int from, AgentEndpoint<Q, T> endpoint, Q request, Consumer<T> answered, Consumer<String> failed) {
        SimNetwork network = host.cell.network;
        network.call(
                from,
                host.index,
                () -> call(endpoint, request, new HostInput.Caller<>() {
                    @Override
                    public void answer(Record answer) {
                        network.answer(
                                host.index,
                                from,
                                () -> answered.accept(endpoint.answer().cast(answer)));
                    }

                    @Override
                    public void fail(String why) {
                        failed.accept(why);
                    }
                }));
    }

    /** Whether the other host is off, and {@code qf status} on this one says that it is suspected. */
    boolean considersDead(SimHost other) {
        return !other.powered && suspects(other);
    }

    boolean suspects(SimHost other) {
        return present()
                .filter(running -> running.view().suspects().contains(other.id))
                .isPresent();
    }
}
