package io.quorumfence.agent.vmdisk;

import io.quorumfence.agent.recovery.host.SharedIds;
import io.quorumfence.agent.vmdisk.core.DiskCommand.Request;
import io.quorumfence.agent.vmdisk.core.DiskInput;
import io.quorumfence.agent.vmdisk.core.DiskSource;
import io.quorumfence.agent.vmdisk.core.DiskSource.Kind;
import io.quorumfence.agent.vmdisk.core.ReadResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks images in child processes, because a thread that hangs in the kernel would keep the agent from ending. Each
 * request is answered once, when its own check ends. No method blocks.
 */
final class DiskChecks {
    private static final Logger LOG = LoggerFactory.getLogger(DiskChecks.class);
    private static final String RBD_SECONDS = "20";

    private final String lane;
    private final String drbdsetup;
    private final UnaryOperator<String> cephKeys;
    private final Executor threads;
    private final Consumer<DiskInput> sink;
    private final Set<DiskSource> forcing = ConcurrentHashMap.newKeySet();
    private volatile String lastTrouble = "";

    private record Check(Request request, List<String> ids, Optional<String> drbdMinor) {}

    /**
     * @param cephKeys the key in a libvirt secret, or the empty text; may block
     * @param threads unbounded: the core has at most one request for each image
     */
    DiskChecks(
            Path lane, String drbdsetup, UnaryOperator<String> cephKeys, Executor threads, Consumer<DiskInput> sink) {
        this.lane = lane.toString();
        this.drbdsetup = drbdsetup;
        this.cephKeys = cephKeys;
        this.threads = threads;
        this.sink = sink;
    }

    static DiskSource describe(SharedIds host, String path, boolean isWritten) {
        Kind kind = DrbdStatus.minor(host.resolve(path)).isPresent() ? Kind.DRBD : Kind.PATH;
        return new DiskSource(kind, path, host.of(path), isWritten, null);
    }

    void read(List<Request> requests) {
        threads.execute(() -> sort(requests));
    }

    private void sort(List<Request> requests) {
        List<Check> paths = new ArrayList<>();
        List<Check> drbd = new ArrayList<>();
        Optional<SharedIds> host = requests.stream().allMatch(DiskChecks::isPlain) ? Optional.empty() : mounts();
        for (Request request : requests) {
            DiskSource source = request.source();
            Optional<Check> check = isPlain(request)
                    ? Optional.of(new Check(request, source.ids(), Optional.empty()))
                    : host.flatMap(known -> locate(known, request));
            if (check.isEmpty()) {
                sink.accept(new DiskInput.ReadEnded(request.id(), ReadResult.UNKNOWN, List.of()));
            } else if (source.kind() == Kind.RBD) {
                threads.execute(() -> answer(check.get(), readRbd(source)));
            } else {
                (check.get().drbdMinor().isPresent() ? drbd : paths).add(check.get());
            }
        }
        if (!drbd.isEmpty()) {
            threads.execute(() -> {
                DrbdStatus status = drbdStatus();
                drbd.forEach(check -> answer(check, status.of(check.drbdMinor().orElseThrow())));
            });
        }
        if (!paths.isEmpty()) {
            readPaths(paths);
        }
    }

    private static boolean isPlain(Request request) {
        Kind kind = request.source().kind();
        return kind == Kind.RBD || (kind == Kind.PATH && !request.identify());
    }

    private Optional<SharedIds> mounts() {
        try {
            return Optional.of(SharedIds.read());
        } catch (IOException e) {
            complain("cannot read the mount table: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Goes by what the path is on this host. A DRBD device is never opened, because that can prevent a promotion. */
    private static Optional<Check> locate(SharedIds host, Request request) {
        String path = request.source().name();
        try {
            return path.startsWith("/")
                    ? Optional.of(new Check(
                            request,
                            request.identify() ? host.of(path) : List.of(),
                            DrbdStatus.minor(host.resolve(path))))
                    : Optional.empty();
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    private void answer(Check check, ReadResult result) {
        sink.accept(new DiskInput.ReadEnded(check.request().id(), result, check.ids()));
    }

    private void readPaths(List<Check> checks) {
        Map<String, Check> open = new HashMap<>();
        for (int i = 0; i < checks.size(); i++) {
            open.put(Integer.toString(i), checks.get(i));
        }
        try {
            Process process = start(lane, "--look-all");
            // From another thread, because a long list and its answers fill both pipes.
            threads.execute(() -> send(
                    process,
                    checks.stream().map(check -> check.request().source().name())));
            try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    int blank = line.indexOf(' ');
                    Check check = open.remove(line.substring(0, Math.max(0, blank)));
                    if (check != null) {
                        answer(check, result(line.substring(blank + 1)));
                    }
                }
            }
        } catch (IOException e) {
            complain("cannot run " + lane + ": " + e.getMessage());
        }
        open.values().forEach(check -> answer(check, ReadResult.UNKNOWN));
    }

    private ReadResult readRbd(DiskSource source) {
        DiskSource.Ceph ceph = source.ceph();
        if (ceph == null) {
            return ReadResult.UNKNOWN;
        }
        String monitors = ceph.monitors().stream().map(DiskChecks::address).collect(Collectors.joining(","));
        String key = ceph.secret().isEmpty() ? "" : cephKeys.apply(ceph.secret());
        try {
            Process process = start(lane, "--look-rbd");
            send(
                    process,
                    Stream.of(source.name(), ceph.snapshot(), ceph.config(), ceph.user(), monitors, key, RBD_SECONDS));
            String line = output(process).strip();
            if (result(line) == ReadResult.UNKNOWN) {
                complain("cannot check an RBD image: " + line);
            }
            return result(line);
        } catch (IOException e) {
            complain("cannot run " + lane + ": " + e.getMessage());
            return ReadResult.UNKNOWN;
        }
    }

    private static String address(DiskSource.Monitor monitor) {
        String host = monitor.host().contains(":") ? "[" + monitor.host() + "]" : monitor.host();
        return monitor.port().isEmpty() ? host : host + ":" + monitor.port();
    }

    private static ReadResult result(String line) {
        if (line.startsWith("lost ")) {
            return ReadResult.FAILED;
        }
        return line.equals("read") ? ReadResult.READ : line.equals("hung") ? ReadResult.HUNG : ReadResult.UNKNOWN;
    }

    private DrbdStatus drbdStatus() {
        try {
            return DrbdStatus.parse(output(start(drbdsetup, "events2", "--now", "all")));
        } catch (IOException e) {
            complain("cannot run " + drbdsetup + ": " + e.getMessage());
            return DrbdStatus.parse("");
        }
    }

    /** The core asks again while the device stays frozen, so a request that finds another under way is dropped. */
    void failRequests(List<DiskSource> sources) {
        for (DiskSource source : sources) {
            if (forcing.add(source)) {
                threads.execute(() -> {
                    try {
                        force(DrbdStatus.minor(SharedIds.read().resolve(source.name()))
                                .orElse(""));
                    } catch (IOException e) {
                        complain("cannot run " + drbdsetup + ": " + e.getMessage());
                    } finally {
                        forcing.remove(source);
                    }
                });
            }
        }
    }

    /** Looks again first, because the quorum may have returned. */
    private void force(String minor) throws IOException {
        DrbdStatus status = drbdStatus();
        if (status.of(minor) == ReadResult.FROZEN) {
            String resource = status.resourceOf(minor).orElseThrow();
            LOG.warn("Demoting a DRBD resource without quorum, so that its writes fail. resource={}", resource);
            output(start(drbdsetup, "secondary", "--force", resource));
        }
    }

    private static Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(Path.of("/").toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private void send(Process process, Stream<String> texts) {
        try (OutputStream in = process.getOutputStream()) {
            in.write(texts.collect(Collectors.joining("\0", "", "\0")).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            complain(lane + " ended before it had its input: " + e.getMessage());
        }
    }

    private static String output(Process process) throws IOException {
        process.getOutputStream().close();
        try (InputStream out = process.getInputStream()) {
            return new String(out.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void complain(String trouble) {
        if (!trouble.equals(lastTrouble)) {
            lastTrouble = trouble;
            LOG.warn("The disk watch {}", trouble);
        }
    }
}
