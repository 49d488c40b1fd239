package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.StorageSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds block devices that several hosts cannot write at once, also below partitions, volumes and file systems. Reads
 * /dev, /proc and /sys only, so a storage that hangs does not hold it.
 */
public record UnfitDevices(Path sys, Path mountInfo) {
    public static final UnfitDevices OF_HOST = new UnfitDevices(Path.of("/sys"), Mounts.TABLE);

    private static final long EXCLUSIVE_LOCK = 4;

    /** One line for each storage that is unfit. */
    public List<String> among(List<StorageSpec> storages) {
        return storages.stream()
                .flatMap(storage -> whyUnfit(storage).map(why -> "storage " + storage.id() + ": " + why).stream())
                .toList();
    }

    /** Why this cannot be a quorum storage, and what to use instead; empty also when it is not attached now. */
    public Optional<String> whyUnfit(StorageSpec storage) {
        try {
            Optional<Path> device = deviceOf(storage).filter(Files::exists);
            return device.isPresent() ? whyUnfit(device.get()) : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.of("its device cannot be examined: " + Causes.of(e));
        }
    }

    private Optional<Path> deviceOf(StorageSpec storage) throws IOException {
        if (storage.mount().isPresent()) {
            return Mounts.read(mountInfo)
                    .at(Path.of(storage.mount().get()))
                    .map(Mounts.Mount::device)
                    .map(sys.resolve("dev/block")::resolve);
        }
        Path node = Path.of(storage.path());
        return node.startsWith("/dev") && Files.exists(node)
                ? Optional.of(
                        sys.resolve("class/block").resolve(node.toRealPath().getFileName()))
                : Optional.empty();
    }

    private Optional<String> whyUnfit(Path link) throws IOException {
        Path device = link.toRealPath();
        String name = device.getFileName().toString();
        if (name.matches("drbd\\d+")) {
            return Optional.of("lies on the DRBD device " + name + ", which two hosts at most can write and which can"
                    + " split; use kind: etcd, or export the volume over NFS or iSCSI");
        }
        if (name.matches("rbd\\d+") && hasExclusiveLock(name.substring("rbd".length()))) {
            return Optional.of("lies on the RBD image " + name + " with exclusive-lock, so a dead host would stall the"
                    + " others; use kind: rados, or an image made with --image-feature layering");
        }
        for (Path lower : below(device)) {
            Optional<String> why = whyUnfit(lower);
            if (why.isPresent()) {
                return why;
            }
        }
        return Optional.empty();
    }

    private boolean hasExclusiveLock(String id) throws IOException {
        String features =
                Files.readString(sys.resolve("bus/rbd/devices").resolve(id).resolve("features"));
        return (Long.decode(features.strip()) & EXCLUSIVE_LOCK) != 0;
    }

    private static List<Path> below(Path device) throws IOException {
        if (Files.exists(device.resolve("partition"))) {
            return List.of(device.resolve(".."));
        }
        try (Stream<Path> lower = Files.list(device.resolve("slaves"))) {
            return lower.toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }
}
