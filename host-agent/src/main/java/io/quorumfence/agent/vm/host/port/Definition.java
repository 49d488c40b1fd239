package io.quorumfence.agent.vm.host.port;

import io.quorumfence.model.recovery.UnknownFields;
import io.quorumfence.wire.Sha256;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What it takes to start a VM again. It may hold secrets, so it goes to other agents only and never to a log.
 *
 * @param live the domain as it runs, hot-plugged devices included
 * @param persistent its stored configuration; empty for a transient domain
 * @param paused whether its owner has paused it
 * @param extras null in the file of an earlier release
 */
public record Definition(
        String live,
        String persistent,
        boolean paused,
        @Nullable Extras extras,
        UnknownFields unknown) {
    public Definition(String live, String persistent, boolean paused, @Nullable Extras extras) {
        this(live, persistent, paused, extras, UnknownFields.NONE);
    }

    public Definition(String live, String persistent, boolean paused) {
        this(live, persistent, paused, null);
    }

    /**
     * What libvirt keeps for a VM on one host, outside its XML.
     *
     * @param firmware UEFI variables and TPM state
     * @param snapshots their metadata, parents first
     * @param inTransit the host that runs the VM has yet to apply autostart, snapshots and checkpoints
     */
    public record Extras(
            boolean autostart,
            List<SealedFile> firmware,
            List<Snapshot> snapshots,
            List<Snapshot> checkpoints,
            boolean inTransit,
            UnknownFields unknown) {
        public static final Extras NONE = new Extras(false, List.of(), List.of(), List.of(), false);

        public Extras(
                boolean autostart,
                List<SealedFile> firmware,
                List<Snapshot> snapshots,
                List<Snapshot> checkpoints,
                boolean inTransit) {
            this(autostart, firmware, snapshots, checkpoints, inTransit, UnknownFields.NONE);
        }

        public boolean hasHistory() {
            return !snapshots.isEmpty() || !checkpoints.isEmpty();
        }

        /** These, to be applied by the next host; unchanged if there is nothing to apply. */
        public Extras sent() {
            return new Extras(autostart, firmware, snapshots, checkpoints, autostart || hasHistory(), unknown);
        }

        public Extras withFirmware(List<SealedFile> files) {
            return new Extras(autostart, files, snapshots, checkpoints, inTransit, unknown);
        }

        @Override
        public String toString() {
            return "Extras[hidden]";
        }
    }

    /** A small file, compressed and encrypted with a key of the cell. */
    public record SealedFile(String path, String content) {
        /** Equal for equal contents of the same path, until the cell's key changes. */
        public String digest() {
            return Sha256.hex(content).substring(0, 16);
        }
    }

    /** The metadata of a snapshot or of a backup checkpoint. */
    public record Snapshot(String name, String xml, boolean current) {}

    public Extras extrasOrNone() {
        return Objects.requireNonNullElse(extras, Extras.NONE);
    }

    /** Whether these keys decrypt all of its firmware state. */
    public boolean opensWith(List<byte[]> keys) {
        try {
            for (SealedFile file : extrasOrNone().firmware()) {
                new FileSeal(keys).open(file).close();
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public Definition with(Extras others) {
        return new Definition(live, persistent, paused, others, unknown);
    }

    @Override
    public String toString() {
        return "Definition[hidden]";
    }
}
