package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a VM is made of, so that other hosts can check before a failover whether they could run it. Holds no secret.
 *
 * @param home the host that described it: the one that ran it, or the one where its owner edited it since
 * @param stored digest of its stored definition; empty for a transient VM
 * @param hasFirmwareState UEFI variables or TPM state travel with its definition
 * @param hasSnapshots snapshot or checkpoint metadata travels with its definition
 * @param hold why this description may not be what the VM last was; null if there is no such doubt
 * @param overlaysIgnored an operator has said that the images found on top of its disks do not matter
 * @param leftovers images that have left its disk chains, and the files of its backup jobs
 * @param failsTrial true if the host that runs it refuses its trial definition, which thus says nothing about the VM;
 *     otherwise null
 */
public record Machine(
        HostId home,
        String stored,
        List<Part> parts,
        boolean hasFirmwareState,
        boolean hasSnapshots,
        @Nullable Hold hold,
        boolean overlaysIgnored,
        List<Leftover> leftovers,
        @Nullable Boolean failsTrial,
        UnknownFields unknown) {
    /** An image that the VM no longer uses, as long as nobody modifies it. */
    public record Leftover(String path, long modifiedNs) {
        /** Why a leftover has no time. */
        public enum Kind {
            /** A backup job writes the file, so it may be modified at any time. */
            IN_BACKUP,
            /** The file no longer exists. */
            DELETED,
            /** The file is the disk of a VM that a hook has refused, unless it holds data. */
            WHILE_EMPTY
        }

        public Leftover(String path, Kind kind) {
            this(path, CatalogCodec.time(kind));
        }

        public boolean is(Kind kind) {
            return modifiedNs == CatalogCodec.time(kind);
        }
    }

    /** A reason not to start a VM from its entry. */
    public record Hold(String code, String why) {
        public static final String BEHIND = "catalog-behind";
        public static final String BLOCK_JOB = "block-job";
        public static final String OVERLAY = "newer-overlay";
        public static final String UNDEFINED = "definition-gone";

        private static final String BEFORE_HOST = "the heartbeat of ";
        private static final String AFTER_HOST = " shows a change that has not reached the other hosts";

        /** The hold of an entry that lacks a change of this host. */
        public static Hold missedFrom(HostId host) {
            return new Hold(BEHIND, BEFORE_HOST + host + AFTER_HOST);
        }

        /** The inverse of {@link #missedFrom}. */
        public Optional<HostId> missedHost() {
            return why.startsWith(BEFORE_HOST) && why.endsWith(AFTER_HOST)
                    ? Optional.of(new HostId(why.substring(BEFORE_HOST.length(), why.length() - AFTER_HOST.length())))
                    : Optional.empty();
        }

        /** The hold of an entry whose VM the stand-in of this host has reported. */
        public static Hold changedOn(HostId host) {
            return new Hold(BEHIND, "it has changed on " + host + " while the agent there was away");
        }
    }

    public Machine {
        Objects.requireNonNull(home, "home");
        parts = List.copyOf(parts);
        leftovers = List.copyOf(leftovers);
    }

    public Machine(
            HostId home,
            String stored,
            List<Part> parts,
            boolean hasFirmwareState,
            boolean hasSnapshots,
            @Nullable Hold hold,
            boolean overlaysIgnored,
            List<Leftover> leftovers) {
        this(
                home,
                stored,
                parts,
                hasFirmwareState,
                hasSnapshots,
                hold,
                overlaysIgnored,
                leftovers,
                null,
                UnknownFields.NONE);
    }

    public Machine on(HostId host) {
        return copy(host, parts, null, false);
    }

    /** What a tombstone keeps: the names of the disks, by which the host knows the definition if it comes back. */
    public Machine undefinedOn(HostId host) {
        List<Part> disks =
                disks().stream().map(need -> Part.of(need, Part.Use.DISK)).toList();
        return new Machine(host, "", disks, false, false, null, false, List.of());
    }

    public Machine madeOf(List<Part> others) {
        return copy(home, others, hold, overlaysIgnored);
    }

    public Machine held(Hold reason) {
        return copy(home, parts, reason, false);
    }

    public Machine failingTrial() {
        return new Machine(
                home, stored, parts, hasFirmwareState, hasSnapshots, hold, overlaysIgnored, leftovers, true, unknown);
    }

    /** Without its hold. */
    public Machine released(boolean ignoreOverlays) {
        return copy(home, parts, null, ignoreOverlays);
    }

    /** An operator accepts a replica that may lack the VM's last writes. */
    public Machine onAnyReplica() {
        return madeOf(
                parts.stream().map(VolumeFact.CURRENT_REPLICAS::removedFrom).toList());
    }

    private Machine copy(HostId host, List<Part> all, @Nullable Hold doubt, boolean ignores) {
        return new Machine(
                host, stored, all, hasFirmwareState, hasSnapshots, doubt, ignores, leftovers, failsTrial, unknown);
    }

    public boolean isHeldFor(String code) {
        return hold != null && hold.code().equals(code);
    }

    /** The needs of the disks that it writes. */
    public List<String> disks() {
        return parts.stream()
                .filter(part -> part.use().writesDisk())
                .map(Part::need)
                .toList();
    }

    /** The parts to compare on the host. At home, a local backing file is the one that it was described from. */
    public List<Part> partsOn(HostId host) {
        return !host.equals(home)
                ? parts
                : parts.stream().filter(part -> !part.knownByChecksum()).toList();
    }

    /** Whether every disk that it writes has an id by which another host can have the same one. */
    public boolean sharesDisks() {
        return parts.stream().noneMatch(part -> part.use().writesDisk() && part.tiesToHost());
    }

    /** Why it cannot be shown to be the same machine on another host. */
    public Optional<String> tie() {
        return firstLocalPart()
                .map(part -> switch (part.use()) {
                            case DISK, SHARED_DISK -> "its disk, ";
                            case BACKING -> "its backing file, ";
                            default -> "its ";
                        }
                        + part.need() + (part.use() == Part.Use.SAME ? "" : ",") + " is local to " + home);
    }

    private Optional<Part> firstLocalPart() {
        for (Part part : parts) {
            if (part.tiesToHost()) {
                return Optional.of(part);
            }
        }
        return Optional.empty();
    }
}
