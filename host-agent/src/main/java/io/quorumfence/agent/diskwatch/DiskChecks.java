package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.disk.DiskAnswer;
import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.diskwatch.core.DiskCommand.Request;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.Replicas;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.recovery.VolumeFact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the core's checks. Each request is answered once, when its own check ends. No method blocks. */
final class DiskChecks {
    private static final Logger LOG = LoggerFactory.getLogger(DiskChecks.class);

    private final Disks disks;
    private final Function<String, Optional<byte[]>> cephSecrets;
    private final Executor threads;
    private final Consumer<DiskInput> sink;

    /** @param cephSecrets the value of a libvirt secret; may block */
    DiskChecks(
            Disks disks, Function<String, Optional<byte[]>> cephSecrets, Executor threads, Consumer<DiskInput> sink) {
        this.disks = disks;
        this.cephSecrets = cephSecrets;
        this.threads = threads;
        this.sink = sink;
    }

    void read(List<Request> requests) {
        List<Request> paths = new ArrayList<>();
        for (Request request : requests) {
            DiskSource source = request.source();
            DiskSource.Ceph ceph = source.ceph();
            if (ceph != null) {
                inBackground(() -> readRbd(request, ceph), () -> giveUp(request));
            } else if (source.name().startsWith("/") && source.name().indexOf('\0') < 0) {
                paths.add(request);
            } else {
                giveUp(request);
            }
        }
        inBackground(() -> readPaths(paths), () -> paths.forEach(this::giveUp));
    }

    private void readRbd(Request request, DiskSource.Ceph ceph) {
        answer(
                request,
                disks.checkRbd(request.source().name(), ceph, cephSecrets),
                request.source().ids());
    }

    private void readPaths(List<Request> requests) throws IOException {
        Identities host = Identities.read();
        Map<String, List<Request>> byPath = requests.stream()
                .collect(Collectors.groupingBy(request -> request.source().name()));
        disks.check(host, byPath.keySet(), threads).forEach((path, check) -> {
            for (Request request : byPath.getOrDefault(path, List.of())) {
                List<String> ids = request.identify() ? host.byPlace(path) : List.of();
                var unused = check.thenAccept(state -> answer(request, state, ids));
            }
        });
    }

    private void giveUp(Request request) {
        answer(request, DiskAnswer.UNKNOWN, List.of());
    }

    private void answer(Request request, DiskAnswer state, List<String> ids) {
        List<String> all = new ArrayList<>(ids);
        Optional.ofNullable(state.facts().get(VolumeFact.READ_REPLICAS))
                .ifPresent(nodes -> all.addAll(Replicas.ids(nodes, nodeName())));
        sink.accept(new DiskInput.ReadEnded(request.id(), state.result(), all));
    }

    /** Without the name, this host's own replica counts as one more that a peer has to reach. */
    private static String nodeName() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
        } catch (IOException e) {
            return "";
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private void inBackground(Work work, Runnable otherwise) {
        threads.execute(() -> {
            try {
                work.run();
            } catch (IOException | RuntimeException e) {
                LOG.warn("The disk watch cannot check a disk: {}", Causes.of(e));
                otherwise.run();
            }
        });
    }
}
