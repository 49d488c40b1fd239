package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import java.util.Optional;
import java.util.stream.Stream;

/** How often starts or migrations of a VM failed in one way on one destination, and the latest reason. */
public record VmFailure(HostId host, Kind kind, int count, String reason) {
    /** What failed. */
    public enum Kind {
        /** libvirt could not start it. */
        START,
        /** qemu could not lock a disk image. The lock of a dead NFSv4 client ends with its lease. */
        IMAGE_LOCK,
        /** The destination was not ready, which says nothing about the VM. */
        REFUSED,
        MIGRATION
    }

    /**
     * Who aborted a migration. Only the reasons {@link #unreached} and {@link #unready} blame the destination.
     *
     * <p>Release 0.4 cannot read a new {@link Kind}, and drops a new field when it relays an entry. So an abort is a
     * failure of kind {@link Kind#MIGRATION} whose reason begins with fixed words, which must never change. It counts
     * as {@link #TRIES} failures, after which a 0.4 coordinator does not try that destination again.
     */
    public enum Abort {
        /** The source's agent: the migration made no progress, or throttled the guest for too long. */
        AGENT("aborted by the agent: "),
        /** Somebody else, as with {@code virsh domjobabort}. */
        OPERATOR("aborted by an operator: ");

        static final int TRIES = 2;

        private final String prefix;

        Abort(String prefix) {
            this.prefix = prefix;
        }

        /** Begins the agent's reason if the destination has stopped taking memory. */
        public static String unreached(HostId destination) {
            return "no memory reached " + destination;
        }

        /** Begins the agent's reason if the destination never began to take memory. */
        public static String unready(HostId destination) {
            return destination + " was not ready";
        }

        /** The reason of the failure that records this abort. */
        public String reason(String why) {
            return prefix + why;
        }
    }

    /** Who aborted the latest of these migrations; empty if it failed in another way. */
    public Optional<Abort> abort() {
        return Stream.of(Abort.values())
                .filter(by -> kind == Kind.MIGRATION && reason.startsWith(by.prefix))
                .findFirst();
    }
}
