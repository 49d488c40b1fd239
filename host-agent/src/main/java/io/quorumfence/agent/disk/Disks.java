package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.CellConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Answers whether this host can use a disk now, and if not, why. The disk watch, placement, drains and starts share
 * one object, so each sees what the others have found. Each caller brings its own threads. Thread-safe.
 */
public final class Disks {
    private static final long HANG_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(5);

    /** A setting of a storage that hinders a failover. */
    public record Advice(boolean isSerious, String text, String remedy) {}

    private record Check(long begunNs, CompletableFuture<DiskAnswer> answer, Optional<DiskAnswer> before) {
        Optional<DiskAnswer> state(long nowNs) {
            return answer.isDone()
                    ? Optional.of(answer.join())
                    : nowNs - begunNs > HANG_NS ? Optional.of(DiskAnswer.HUNG) : before;
        }
    }

    private final DiskPrograms programs;
    private final Runnable changed;
    private final Map<String, Check> checks = new ConcurrentHashMap<>();

    /** With the installed programs. */
    public Disks() {
        this(Map.of());
    }

    /** @param programs the files that replace installed programs, by names such as {@code qf-lane} */
    public Disks(Map<String, Path> programs) {
        this(programs, () -> {});
    }

    /** @param changed called when a check has found new facts, such as another size. It must not block */
    public Disks(Map<String, Path> programs, Runnable changed) {
        this.programs = new DiskPrograms(programs);
        this.changed = changed;
    }

    /** What the latest check found; empty before the first answer. Does not block. */
    public Optional<DiskAnswer> latest(String path) {
        return Optional.ofNullable(checks.get(path)).flatMap(check -> check.state(System.nanoTime()));
    }

    /**
     * Whether a host that does not run the VM has to check its disk too. The node of a dead device looks sound. For a
     * file, {@link FileLooks} reaches the server, whereas opening it could disturb the VM or win an NFS delegation.
     */
    public boolean needsCheck(String path, FileLooks.Look look) {
        return look.isBlockDevice()
                || latest(path).filter(state -> !state.isUsable()).isPresent();
    }

    /**
     * Begins to check the disks, and never waits for one. A disk has one check at a time, so hangs do not pile up.
     *
     * @param paths absolute
     * @return by path; each completes when its own check ends
     */
    public Map<String, CompletableFuture<DiskAnswer>> check(
            Identities host, Collection<String> paths, Executor threads) {
        long nowNs = System.nanoTime();
        checks.values().removeIf(check -> check.answer.isDone() && nowNs - check.begunNs > KEPT_NS);
        Map<String, CompletableFuture<DiskAnswer>> answers = new HashMap<>();
        Map<StorageKind, List<Map.Entry<Disk, Check>>> due = new HashMap<>();
        paths.stream()
                .distinct()
                .collect(Collectors.toMap(path -> path, host::locate))
                .forEach((path, disk) -> {
                    Check fresh = new Check(nowNs, new CompletableFuture<>(), latest(path));
                    Check current = checks.merge(path, fresh, (old, next) -> old.answer.isDone() ? next : old);
                    answers.put(path, current.answer);
                    if (current.equals(fresh)) {
                        var unused = fresh.answer.thenAccept(found -> {
                            if (!found.facts()
                                    .equals(fresh.before.map(DiskAnswer::facts).orElse(Map.of()))) {
                                changed.run();
                            }
                        });
                        due.computeIfAbsent(disk.kind(), kind -> new ArrayList<>())
                                .add(Map.entry(disk, fresh));
                    }
                });
        due.forEach((kind, batch) -> begin(kind, batch, threads));
        return answers;
    }

    private void begin(StorageKind kind, List<Map.Entry<Disk, Check>> batch, Executor threads) {
        List<Disk> disks = batch.stream().map(Map.Entry::getKey).toList();
        // A pool that refuses the task fails this stage too, so no check stays open.
        var unused = CompletableFuture.completedFuture(kind)
                .thenRunAsync(
                        () -> kind.check(
                                disks,
                                programs,
                                (state, i) -> batch.get(i).getValue().answer.complete(state)),
                        threads)
                .exceptionally(failure -> {
                    DiskAnswer failed = new DiskAnswer(ReadResult.UNKNOWN, "its check failed: " + Causes.of(failure));
                    batch.forEach(one -> one.getValue().answer.complete(failed));
                    return null;
                });
    }

    /** Checks the disks, and blocks until each has answered or counts as hung. */
    public Map<String, DiskAnswer> await(Collection<String> paths, Executor threads) throws IOException {
        Map<String, CompletableFuture<DiskAnswer>> answers = check(Identities.read(), paths, threads);
        answers.replaceAll(
                (path, answer) -> answer.copy().completeOnTimeout(DiskAnswer.HUNG, HANG_NS, TimeUnit.NANOSECONDS));
        return answers.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, one -> one.getValue().join()));
    }

    /** What may bring the disk with these ids to a host that lacks it; empty if nothing is known. */
    public static String activation(List<String> ids, String path) {
        return ids.stream()
                .flatMap(id -> StorageKind.ALL.stream().flatMap(kind -> kind.activation(id, path).stream()))
                .findFirst()
                .orElse("");
    }

    /** Checks an image through librbd, with the values of libvirt's secrets. Blocks. */
    public DiskAnswer checkRbd(String image, DiskSource.Ceph ceph, Function<String, Optional<byte[]>> secrets) {
        return LibRbd.check(image, ceph, secrets, programs);
    }

    /** The same for many disks, with each advice once. */
    public List<Advice> advice(Identities host, List<String> paths, CellConfig cell) {
        List<Advice> all = new ArrayList<>();
        paths.stream()
                .map(host::locate)
                .collect(Collectors.groupingBy(Disk::kind, LinkedHashMap::new, Collectors.toList()))
                .forEach((kind, disks) -> all.addAll(kind.advice(disks, cell, programs)));
        return all;
    }
}
