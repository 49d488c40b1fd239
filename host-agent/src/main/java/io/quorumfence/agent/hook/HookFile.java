package io.quorumfence.agent.hook;

import io.quorumfence.config.Hook;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Set;

/** What {@code qf-hook} has to know while no agent runs, in the next boot too. Blocks on the local disk. */
record HookFile(Path file, Path run, Hook hook) {
    private static final Set<PosixFilePermission> OWNERS = PosixFilePermissions.fromString("rw-------");

    /** Writes it if it is not as it should be: on a disk that is full, one that is right goes on being right. */
    void keep() throws IOException {
        String text = "# Written by qf-agent from the hook section of agent.yaml, and overwritten at its next"
                + " start.\nmode=" + hook.mode().name().toLowerCase(Locale.ROOT) + "\nsocket="
                + run.resolve(HookServer.SOCKET) + "\nrun=" + run + "\ndeadline-ms="
                + hook.deadline().toMillis() + "\n";
        if (!holds(text)) {
            DurableFiles.replace(file, text);
        }
    }

    /** As the hook wants it: a file of our own that nobody else may write. */
    private boolean holds(String text) throws IOException {
        try {
            PosixFileAttributes found =
                    Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return found.isRegularFile()
                    && found.permissions().equals(OWNERS)
                    && found.owner().equals(Files.getOwner(run))
                    && text.equals(SmallFile.text(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            return false;
        }
    }
}
