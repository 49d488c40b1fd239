package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * What the hosts have stored of one VM while it does not run, so that operators can list and start it. It is apart from
 * the VM's {@link VmEntry}, so that no heartbeat names it, no failover reads it, and no older coordinator can take it
 * for a VM to restart.
 *
 * @param copies at most one for each host, by host
 */
public record StoredVm(VmId vm, List<Copy> copies) {
    private static final UUID NO_BOOT = new UUID(0, 0);

    /** Later than every stamp: an operator may start a VM whose disk another VM has used in between. */
    private static final long LATEST_EDIT = Long.MAX_VALUE / 2;

    private static final Comparator<Copy> BEST_FIRST = Comparator.<Copy, Boolean>comparing(
                    copy -> !copy.machine.hasFirmwareState())
            .thenComparing(Copy::presence)
            .thenComparingLong(Copy::version);

    public StoredVm {
        copies = List.copyOf(copies);
    }

    /** How much of the VM a host has. */
    public enum Presence {
        /** The definition, the firmware state and the snapshots. */
        COMPLETE,
        /** Only the definition. The catalog has the rest from another host. */
        DEFINITION,
        /** Nothing, as after a new installation. The catalog still has all of it. */
        ERASED,
        /** Its owner has undefined it there, or it has run there since. */
        ENDED
    }

    /**
     * Says that a host's copy is out of date, up to this version.
     *
     * @param remove an operator has moved the VM on, so that host removes its definition
     */
    public record Superseded(HostId host, long version, boolean remove) {}

    /**
     * One host's stored definition. It holds no secret.
     *
     * @param run the run that the copy follows; 0 before the VM's first. The next run makes the copy obsolete
     * @param version rises when the definition changes
     * @param revision rises with every change of this record
     * @param firmware a digest of the encrypted firmware state; empty if there is none
     * @param supersedes kept in all later versions, so that an undefine does not bring an older copy back
     */
    public record Copy(
            long run,
            long version,
            long revision,
            Presence presence,
            VmProfile profile,
            Machine machine,
            String firmware,
            List<Superseded> supersedes,
            UnknownFields unknown) {
        public Copy {
            supersedes = List.copyOf(supersedes);
        }

        public Copy(
                long run,
                long version,
                long revision,
                Presence presence,
                VmProfile profile,
                Machine machine,
                String firmware,
                List<Superseded> supersedes) {
            this(run, version, revision, presence, profile, machine, firmware, supersedes, UnknownFields.NONE);
        }

        /** With the unknown fields of an earlier revision of the same version. */
        public Copy keeping(Copy earlier) {
            return new Copy(run, version, revision, presence, profile, machine, firmware, supersedes, earlier.unknown);
        }

        public HostId host() {
            return machine.home();
        }

        public String digest() {
            return machine.stored();
        }
    }

    public Optional<Copy> on(HostId host) {
        return copies.stream().filter(copy -> copy.host().equals(host)).findFirst();
    }

    /** The copies that an operator may choose from after this run, the most complete one first. */
    public List<Copy> usable(long run) {
        return copies.stream()
                .filter(copy -> copy.run == run && copy.presence != Presence.ENDED && !mustGo(copy))
                .sorted(BEST_FIRST)
                .toList();
    }

    /** Those of {@link #usable} that no other copy is known to be newer than. */
    public List<Copy> latest(long run) {
        return usable(run).stream()
                .filter(copy -> against(copy).findAny().isEmpty())
                .toList();
    }

    /** Whether the copy's host has to remove its definition. */
    public boolean mustGo(Copy copy) {
        return against(copy).anyMatch(Superseded::remove);
    }

    /** Whether these copies would start different machines. */
    public static boolean differ(List<Copy> copies) {
        return copies.stream().map(Copy::digest).distinct().count() > 1
                || copies.stream()
                                .filter(copy -> copy.presence == Presence.COMPLETE && !copy.firmware.isEmpty())
                                .map(Copy::firmware)
                                .distinct()
                                .count()
                        > 1;
    }

    /** The copy in the form that placement and the start checks take. No catalog holds this entry. */
    public static VmEntry entry(VmId vm, Copy copy, VmEntry.State state) {
        return new VmEntry(
                vm,
                copy.run,
                LATEST_EDIT,
                new VmEntry.Location(copy.host(), NO_BOOT, 0),
                state,
                copy.profile,
                0,
                List.of(),
                copy.machine);
    }

    StoredVm merged(StoredVm other) {
        BinaryOperator<Copy> newer =
                BinaryOperator.maxBy(Comparator.comparingLong(Copy::revision).thenComparing(RowOrder.BY_CONTENT));
        Map<HostId, Copy> byHost = new TreeMap<>();
        Stream.concat(copies.stream(), other.copies.stream()).forEach(copy -> byHost.merge(copy.host(), copy, newer));
        return new StoredVm(vm, List.copyOf(byHost.values()));
    }

    private Stream<Superseded> against(Copy copy) {
        return copies.stream()
                .flatMap(other -> other.supersedes.stream())
                .filter(old -> old.host.equals(copy.host()) && old.version >= copy.version);
    }
}
