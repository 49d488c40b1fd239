package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.FileLooks;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.recovery.Machine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the overlay of an external snapshot that its host did not publish before it failed. Thread-safe. */
public final class Overlays {
    private static final Logger LOG = LoggerFactory.getLogger(Overlays.class);
    /** An overlay is made before qemu flushes the disk below it, and an idle guest does not write it afterwards. */
    private static final long EARLIER_NS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Looks at no subdirectory, because that may be a mount that hangs. ls takes the types from the directory, and its
     * arguments exclude the mounts, for a server that sends no types.
     */
    private static final String LIST = "exec ls -UApN \"$@\" -- \"$0\"/";

    /** A file may be gone by now. */
    private static final String DATES = "cd \"$0\" || exit; stat --printf '%f %.9Y\\0%n\\0' -- \"$@\"; exit 0";

    private static final int NAMES_PER_CALL = 2_000;

    private static final String AS_OWNER = FileLooks.AS_OWNER + "on \"$2\" sh -c \"$@\"";
    /** Bounds how long an overlay can go unnoticed that an operator makes by hand during a failover. */
    private static final long SHARED_NS = TimeUnit.SECONDS.toNanos(60);

    private final Map<Path, Directory> directories = new ConcurrentHashMap<>();
    private final Map<FenceToken, Long> provenNs = new ConcurrentHashMap<>();

    /** The files of a directory at one time. Each date and header is read once, when it is first needed. */
    private static final class Listing {
        final long begunNs = System.nanoTime();
        final Set<Path> files = new HashSet<>();
        private final Set<Path> dated = new HashSet<>();
        private final Map<Path, Long> modifiedNs = new HashMap<>();
        private final Set<Path> read = new HashSet<>();
        private final Map<Path, Path> backing = new HashMap<>();

        /** Of the regular files that are not known. On a slow storage, each costs round trips. */
        synchronized Map<Path, Long> modifiedNs(Path directory, Set<String> known) throws IOException {
            List<Path> undated = files.stream()
                    .filter(file -> !dated.contains(file) && !known.contains(file.toString()))
                    .toList();
            for (int from = 0; from < undated.size(); from += NAMES_PER_CALL) {
                Stream<String> names = undated.stream()
                        .skip(from)
                        .limit(NAMES_PER_CALL)
                        .map(file -> file.getFileName().toString());
                String[] words = asOwner(DATES, directory, names).split("\0", -1);
                for (int i = 0; i + 1 < words.length; i += 2) {
                    String[] facts = words[i].split(" ", 2);
                    if (FileLooks.isFile(Integer.parseInt(facts[0], 16))) {
                        modifiedNs.put(directory.resolve(words[i + 1]), FileLooks.nanos(facts[1]));
                    }
                }
            }
            dated.addAll(undated);
            Map<Path, Long> found = new HashMap<>(modifiedNs);
            found.keySet().removeIf(file -> known.contains(file.toString()));
            return found;
        }

        synchronized Map<Path, Path> backingFiles(Set<Path> images) throws IOException {
            List<Path> unread =
                    images.stream().filter(image -> !read.contains(image)).toList();
            backing.putAll(Qcow2.backingFiles(unread));
            read.addAll(unread);
            Map<Path, Path> found = new HashMap<>(backing);
            found.keySet().retainAll(images);
            return found;
        }
    }

    /** Starts that wait for one directory share the next listing. */
    private static final class Directory {
        private Optional<Listing> latest = Optional.empty();

        synchronized Listing list(Path path, long notBeforeNs) throws IOException {
            if (latest.filter(listing -> listing.begunNs - notBeforeNs >= 0).isEmpty()) {
                Listing listing = new Listing();
                Stream.of(asOwner(LIST, path, ignoredMounts(path)).split("\n", -1))
                        .filter(name -> !name.isEmpty() && !name.endsWith("/"))
                        .forEach(name -> listing.files.add(path.resolve(name)));
                latest = Optional.of(listing);
            }
            return latest.orElseThrow();
        }
    }

    private static String asOwner(String script, Path directory, Stream<String> words) throws IOException {
        List<String> arguments =
                Stream.concat(Stream.of(script, directory.toString()), words).toList();
        try (InputStream out = FileLooks.shell(AS_OWNER, "sh", arguments)) {
            return new String(out.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Stream<String> ignoredMounts(Path directory) throws IOException {
        Mounts mounts = Mounts.read();
        Path real = mounts.resolve(directory.toString());
        return mounts.all().stream()
                .map(Mounts.Mount::point)
                .filter(point -> real.equals(point.getParent()))
                .map(point -> "--ignore=" + point.getFileName().toString().replaceAll("[*?\\[\\\\]", "\\\\$0"));
    }

    /** From when on a listing has every overlay of the fenced host: it has made none since the proof. */
    public long sinceProof(FenceToken proof, long nowNs) {
        provenNs.values().removeIf(atNs -> nowNs - atNs > SHARED_NS);
        return provenNs.computeIfAbsent(proof, any -> nowNs);
    }

    /** Begins the listings that {@link #find} needs, so that they overlap with other looks. Returns at once. */
    public void prefetch(Collection<Path> places, long askedNs, Executor threads) {
        places.forEach(place -> threads.execute(() -> {
            try {
                list(place, askedNs);
            } catch (IOException e) {
                LOG.debug("{} will be listed again: {}", place, e.getMessage());
            }
        }));
    }

    /** Whether a listing of its directory that began at this time or later has the file. */
    public boolean lists(Path file, long askedNs) throws IOException {
        return list(Objects.requireNonNull(file.getParent()), askedNs).files.contains(file);
    }

    private Listing list(Path place, long askedNs) throws IOException {
        return directories.computeIfAbsent(place, any -> new Directory()).list(place, askedNs);
    }

    /**
     * An image that lies on one of the disks and is not older than it, or a recent one that cannot be read.
     * Blocks for as long as the file system does.
     *
     * @param disks the files that the VM would write, by their paths
     * @param places the directories to search
     * @param known images that are accounted for
     * @param askedNs no listing that began before this counts
     */
    public Optional<Path> find(
            Map<String, FileLooks.Look> disks,
            Collection<Path> places,
            Set<String> known,
            List<Machine.Leftover> leftovers,
            long askedNs)
            throws IOException {
        Map<Path, Long> sinceNs = new HashMap<>();
        disks.forEach((path, disk) -> {
            sinceNs.put(Path.of(path).normalize(), disk.modifiedNs() - EARLIER_NS);
            sinceNs.put(disk.real(), disk.modifiedNs() - EARLIER_NS);
        });
        long earliestNs = sinceNs.values().stream().reduce(Long.MAX_VALUE, Math::min);
        Map<Path, Long> candidates = new HashMap<>();
        Map<Path, Path> backing = new TreeMap<>();
        for (Path place : disks.isEmpty() ? List.<Path>of() : places) {
            Listing listing = list(place, askedNs);
            Map<Path, Long> recent = listing.modifiedNs(place, known);
            recent.entrySet()
                    .removeIf(file -> file.getValue() < earliestNs
                            || isLeftover(file.getKey().toString(), file.getValue(), leftovers));
            candidates.putAll(recent);
            backing.putAll(listing.backingFiles(recent.keySet()));
        }
        return backing.entrySet().stream()
                .filter(image -> image.getKey().equals(image.getValue())
                        || candidates.getOrDefault(image.getKey(), 0L)
                                >= sinceNs.getOrDefault(image.getValue(), Long.MAX_VALUE))
                .filter(image -> !isUnused(image.getKey(), image.getValue(), leftovers))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static boolean isLeftover(String file, long modifiedNs, List<Machine.Leftover> leftovers) {
        return leftovers.contains(new Machine.Leftover(file, modifiedNs))
                || leftovers.contains(new Machine.Leftover(file, Machine.Leftover.Kind.IN_BACKUP));
    }

    /**
     * A backup may have begun too late to be published, and a linked clone that the hook refused is in no catalog.
     * Either file could be a snapshot, so it must also be empty: then the disk below has all the data either way.
     */
    private static boolean isUnused(Path image, Path disk, List<Machine.Leftover> leftovers) {
        return (BackupJobs.hasDefaultName(image, disk)
                        || leftovers.contains(
                                new Machine.Leftover(image.toString(), Machine.Leftover.Kind.WHILE_EMPTY)))
                && Qcow2.isEmpty(image);
    }
}
