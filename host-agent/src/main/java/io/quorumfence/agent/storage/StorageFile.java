package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** Creates and sizes the file of a quorum storage on a shared mount. Workers never make or lengthen a file. */
final class StorageFile {
    private final StorageSpec storage;
    private final Path path;

    StorageFile(StorageSpec storage) {
        this.storage = storage;
        path = Path.of(storage.path());
    }

    /** Makes an empty file where there is none; below a mount only while something is mounted there. */
    void create() throws StorageInitException {
        Optional<String> unfit = UnfitDevices.OF_HOST.whyUnfit(storage);
        if (unfit.isPresent()) {
            throw problem(unfit.get());
        }
        try {
            if (storage.remote().isPresent() || Files.exists(path)) {
                return;
            }
            if (storage.mount().isPresent() && !isMounted(storage.mount().get())) {
                throw problem("nothing is mounted on " + storage.mount().get() + "; mount the storage first");
            }
            if (path.startsWith("/dev")) {
                throw problem("there is no such device");
            }
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            // Another host has made it, and this NFS client had cached its absence.
        } catch (IOException e) {
            throw problem("cannot be created: " + why(e));
        }
    }

    /** Bytes it has now; of a device or a service, {@code Long.MAX_VALUE}: the worker knows better. */
    long size() throws StorageInitException {
        try {
            return storage.remote().isEmpty() && Files.isRegularFile(path) ? Files.size(path) : Long.MAX_VALUE;
        } catch (IOException e) {
            throw problem("its size cannot be read: " + e.getMessage());
        }
    }

    /** Gives a file at least this length; formatting then writes every block, so that none can be missing later. */
    void lengthen(long size) throws StorageInitException {
        if (size() >= size) {
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(size);
        } catch (IOException e) {
            throw problem("cannot be resized to " + size + " bytes: " + why(e));
        }
    }

    /** Asked beforehand: what a full file system says in the middle of a write is no help to anybody. */
    void requireRoom(Layout layout, StorageLink link) throws StorageInitException, WorkerGoneException {
        if (size() == Long.MAX_VALUE && link.read(layout.last()).isEmpty()) {
            throw problem("needs " + layout.size() + " bytes for " + layout.capacity() + " hosts, and is shorter or"
                    + " cannot be read there; enlarge it or lower --capacity; nothing was changed");
        }
        long bytes = layout.size() - size();
        try {
            long left = bytes > 0 ? Files.getFileStore(path).getUsableSpace() : 0;
            if (bytes > 0 && left < bytes) {
                throw problem("needs " + bytes + " bytes more, and its file system has " + left
                        + " left; make room on it; nothing was changed");
            }
        } catch (IOException e) {
            throw problem("its file system cannot be examined: " + why(e));
        }
    }

    private static boolean isMounted(String directory) throws IOException {
        return Mounts.read().at(Path.of(directory)).isPresent();
    }

    /** The kernel's word without the path, which stands before it already, and what would help. */
    String why(IOException e) {
        if (e instanceof AccessDeniedException || String.valueOf(e.getMessage()).endsWith("(Permission denied)")) {
            return isOnNfs()
                    ? "permission denied. An NFS export with root_squash denies root access; export it with"
                            + " no_root_squash, or give the directory to the export's anonymous user"
                    : "permission denied";
        }
        String reason = e instanceof FileSystemException f && f.getReason() != null ? f.getReason() : e.getMessage();
        String text = String.valueOf(reason);
        return text.contains("Read-only file system") ? text + "; mount it for writing" : text;
    }

    private boolean isOnNfs() {
        try {
            return Mounts.read().of(storage.path()).type().startsWith("nfs");
        } catch (IOException e) {
            return false;
        }
    }

    private StorageInitException problem(String what) {
        return new StorageInitException("storage " + storage.id() + ": " + path + ": " + what);
    }
}
