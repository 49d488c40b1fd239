package io.quorumfence.agent.admin.cli.record;

import io.quorumfence.wire.Layout;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The sizes of a storage, for the commands that lay one out. What is not given comes from a default layout. */
public final class SizeOptions {
    private static final int KIB = 1024;

    @Option(names = "--capacity", paramLabel = "HOSTS", description = "room for this many hosts (default: 64)")
    private @Nullable Integer capacity;

    @Option(
            names = "--ballot-block",
            paramLabel = "KIB",
            description = "size of a ballot block (default: 16); in format 1 it bounds the cell record (default: 32)")
    private @Nullable Integer ballotBlock;

    @Option(
            names = "--beat-block",
            paramLabel = "KIB",
            description = "size of a beat, which bounds the VMs of one host at about 64 for each KiB (default: 12)")
    private @Nullable Integer beatBlock;

    @Option(
            names = "--record-room",
            paramLabel = "KIB",
            description = "room for the cell record, which bounds the VMs of the cell at about 12 for each KiB"
                    + " (default: 640)")
    private @Nullable Integer recordRoom;

    /** @throws IllegalArgumentException when a size is out of range, or does not exist in the format of the defaults */
    public Layout over(Layout defaults) {
        int hosts = capacity == null ? defaults.capacity() : capacity;
        int ballot = bytes("--ballot-block", ballotBlock, defaults.ballotBlock());
        if (defaults.format() == 1) {
            if (beatBlock != null || recordRoom != null) {
                throw new IllegalArgumentException("--beat-block and --record-room need --format 2");
            }
            return new Layout(hosts, ballot);
        }
        return new Layout(
                hosts,
                ballot,
                bytes("--beat-block", beatBlock, defaults.beatBlock()),
                bytes("--record-room", recordRoom, Math.max(ballot, defaults.checkpoint())),
                Layout.PAIR);
    }

    private static int bytes(String option, @Nullable Integer kib, int otherwise) {
        if (kib != null && (kib < 1 || kib > Integer.MAX_VALUE / KIB)) {
            throw new IllegalArgumentException(option + " " + kib + " is out of range");
        }
        return kib == null ? otherwise : kib * KIB;
    }
}
