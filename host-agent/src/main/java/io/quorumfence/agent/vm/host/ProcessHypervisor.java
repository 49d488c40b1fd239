package io.quorumfence.agent.vm.host;

import io.quorumfence.agent.libvirt.MigrationRoute;
import io.quorumfence.agent.vm.host.port.ConsoleAddresses;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.End;
import io.quorumfence.agent.vm.host.port.Hypervisor.StopMeans;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import net.schmizz.sshj.connection.channel.direct.Session;

/**
 * The VMs of a loopback cell: processes of one program on the agent's PATH, defined by their arguments. It cannot
 * migrate them or tell why one ended.
 */
public final class ProcessHypervisor implements Hypervisor, Hypervisor.Session {
    private final String program;
    private final Map<VmId, List<String>> arguments = new HashMap<>();

    public ProcessHypervisor(String program) {
        this.program = program;
    }

    @Override
    public Map<VmId, Active> list() {
        Map<VmId, Active> found = new HashMap<>();
        arguments.clear();
        ProcessHandle.allProcesses().forEach(process -> {
            ProcessHandle.Info info = process.info();
            if (info.command().orElse("").endsWith("/" + program)) {
                List<String> words = info.arguments().map(List::of).orElse(List.of());
                option(words, "-uuid").map(VmId::of).ifPresent(vm -> {
                    arguments.put(vm, words);
                    found.put(vm, new Active(process.pid(), true));
                });
            }
        });
        return found;
    }

    @Override
    public Optional<Description> describe(VmId vm) {
        return Optional.ofNullable(arguments.get(vm))
                .map(words -> new Description(
                        new Definition(String.join("\n", words), "", false),
                        VmProfile.plain(
                                option(words, "-name").orElse(vm.toString()).replace("guest=", ""), 0)));
    }

    @Override
    public Optional<End> endOf(VmId vm, String name) {
        return Optional.empty();
    }

    @Override
    public Set<String> resources() {
        return Set.of();
    }

    @Override
    public Session connect() {
        return this;
    }

    @Override
    public long start(Launch launch) throws IOException {
        return new ProcessBuilder(Stream.concat(
                                Stream.of(program), launch.definition().live().lines())
                        .toList())
                .inheritIO()
                .start()
                .pid();
    }

    @Override
    public void migrate(Handover handover, MigrationRoute route, String address, ConsoleAddresses consoles)
            throws IOException {
        throw new IOException("libvirt.driver process cannot migrate");
    }

    @Override
    public void stop(VmId vm, long id, StopMeans means) {
        ProcessHandle.of(id)
                .filter(process -> process.info().command().orElse("").endsWith("/" + program))
                .filter(process -> process.info()
                        .arguments()
                        .flatMap(words -> option(List.of(words), "-uuid"))
                        .map(VmId::of)
                        .equals(Optional.of(vm)))
                .ifPresent(means == StopMeans.DESTROY ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
    }

    @Override
    public void close() {}

    private static Optional<String> option(List<String> words, String name) {
        return words.stream().dropWhile(word -> !word.equals(name)).skip(1).findFirst();
    }
}
