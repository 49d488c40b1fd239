package io.quorumfence.agent.vm.host.image;

import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.HugePages.Pool;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * This host's memory as the kernel reports it, from which the cell works out how many more VMs fit here. Immutable.
 *
 * @param availableMiB includes the free huge pages, and what ZFS's cache would give back
 * @param transparentShare the share of the processes' private memory that is in transparent huge pages, 0 to 1
 */
public record MemoryReading(long totalMiB, long availableMiB, HugePages hugePages, double transparentShare) {
    public static final MemoryReading NONE = new MemoryReading(0, 0, new HugePages(0, List.of()), 0);

    private static final Pattern ARC =
            Pattern.compile("(?m)^(size|c_min|m[rf]u_evictable_(?:meta)?data) +\\d+ +(\\d{1,18})$");
    private static final Pattern MEMINFO = Pattern.compile("(?m)^(\\w+): +(\\d+)");

    public static MemoryReading ofHost() throws IOException {
        return below(Path.of("/"));
    }

    public static MemoryReading below(Path root) throws IOException {
        Map<String, Long> kiB = MEMINFO.matcher(Files.readString(root.resolve("proc/meminfo")))
                .results()
                .collect(Collectors.toMap(line -> line.group(1), line -> Long.valueOf(line.group(2))));
        List<Pool> pools = pools(root.resolve("sys/kernel/mm/hugepages"));
        return new MemoryReading(
                kiB.getOrDefault("MemTotal", 0L) / 1024,
                kiB.getOrDefault("MemAvailable", 0L) / 1024
                        + shrinkableArcMiB(root.resolve("proc/spl/kstat/zfs/arcstats"))
                        + pools.stream().mapToLong(Pool::freeMiB).sum(),
                new HugePages(kiB.getOrDefault("Hugepagesize", 0L), pools),
                Math.min(1, kiB.getOrDefault("AnonHugePages", 0L) / (kiB.getOrDefault("AnonPages", 0L) + 1.0)));
    }

    /** The kernel counts ZFS's cache as used. ZFS frees the buffers that nobody holds, down to its minimum size. */
    private static long shrinkableArcMiB(Path statistics) {
        Map<String, Long> bytes = new HashMap<>();
        try {
            ARC.matcher(Files.exists(statistics) ? Files.readString(statistics) : "")
                    .results()
                    .forEach(line -> bytes.merge(
                            line.group(1).contains("evictable") ? "evictable" : line.group(1),
                            Long.valueOf(line.group(2)),
                            Long::sum));
        } catch (IOException e) {
            return 0;
        }
        long aboveMinimum = bytes.getOrDefault("size", 0L) - bytes.getOrDefault("c_min", Long.MAX_VALUE);
        return Math.max(0, Math.min(aboveMinimum, bytes.getOrDefault("evictable", 0L))) >> 20;
    }

    /** Those that have pages, or may get some on demand. */
    private static List<Pool> pools(Path all) throws IOException {
        List<Pool> pools = new ArrayList<>();
        if (Files.isDirectory(all)) {
            try (DirectoryStream<Path> sizes = Files.newDirectoryStream(all)) {
                for (Path size : sizes) {
                    if (count(size, "nr") > 0 || count(size, "nr_overcommit") > 0) {
                        pools.add(pool(size));
                    }
                }
            }
        }
        pools.sort(Comparator.comparingLong(Pool::pageKiB));
        return pools;
    }

    private static Pool pool(Path size) throws IOException {
        long pageKiB = Long.parseLong(String.valueOf(size.getFileName()).replaceAll("\\D", ""));
        return new Pool(
                pageKiB,
                count(size, "nr") * pageKiB / 1024,
                Math.max(0, count(size, "free") - count(size, "resv")) * pageKiB / 1024,
                Math.max(0, count(size, "nr_overcommit") - count(size, "surplus")) * pageKiB / 1024);
    }

    /** An administrator may allow any unsigned number of surplus pages. */
    private static long count(Path size, String name) throws IOException {
        String pages = Files.readString(size.resolve(name + "_hugepages")).strip();
        return pages.length() > 9 ? 1_000_000_000 : Long.parseLong(pages);
    }
}
