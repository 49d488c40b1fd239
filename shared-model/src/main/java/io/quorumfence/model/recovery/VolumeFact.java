package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a host knows about a disk besides its identity. The VM's host publishes the first three, and a destination
 * compares its own disk with them.
 */
public enum VolumeFact {
    /** In bytes. */
    SIZE,
    /**
     * The replicas that received the VM's writes when its host last looked, by their hosts' names with commas between.
     * That host may have gone on without some of them. Empty if the storage itself keeps old replicas from being used.
     */
    CURRENT_REPLICAS,
    /** Why two hosts cannot open it at once, as a live migration needs; empty if they can. */
    NO_MIGRATION,
    /** The replicas that this host would read. */
    READ_REPLICAS,
    /** How this host learns a new size. */
    REFRESH,
    /** Why qemu cannot open it here unless a hook of the site prepares it. */
    NEEDS_HOOK,
    /** Why a start has to wait. That is normal while the VM runs elsewhere, so only a migration's plan heeds it. */
    BUSY,
    /** Why this host would read and write it over the network. */
    REMOTE;

    /** Goes before a host's name, for the other one of two replicas. */
    public static final String PEER_OF = "the peer of ";

    /** Follows the current replicas if all of them had the same data after the VM's end. 0.6 takes it for one more. */
    private static final String AT_REST = ",at rest";

    static final List<VolumeFact> PUBLISHED = List.of(SIZE, CURRENT_REPLICAS, NO_MIGRATION);

    /** What the VM's host has published. */
    public Optional<String> of(Part part) {
        return Optional.ofNullable(part.facts().get(this));
    }

    /** Names this fact about the part in a host's report. An older coordinator finds no such part, and ignores it. */
    public String key(Part part) {
        return name() + " " + part.key();
    }

    /** What placement has to know about a disk without a flaw. */
    public static Stream<RecoveryCalls.Finding> drawbacks(Part part, Part.View here) {
        return Stream.of(REMOTE, BUSY)
                .filter(fact -> here.facts().containsKey(fact)
                        && !(fact == BUSY && NO_MIGRATION.of(part).isPresent()))
                .map(fact -> new RecoveryCalls.Finding(fact.key(part), Part.Flaw.SLOW));
    }

    /** The part without this fact. */
    public Part removedFrom(Part part) {
        Map<VolumeFact, String> others = new HashMap<>(part.facts());
        others.remove(this);
        return part.with(others);
    }

    /** The part with the facts that were found. Where none was found, that of the same disk among the earlier stays. */
    public static Part published(Part part, Map<VolumeFact, String> found, List<Part> earlier) {
        List<String> ids = part.ids();
        Map<VolumeFact, String> facts = new HashMap<>();
        for (VolumeFact fact : ids.isEmpty() ? List.<VolumeFact>of() : PUBLISHED) {
            Optional.ofNullable(found.get(fact))
                    .or(() -> earlier.stream()
                            .filter(old -> old.ids().contains(ids.get(0)))
                            .flatMap(old -> fact.of(old).stream())
                            .findFirst())
                    .filter(value -> !value.isEmpty())
                    .ifPresent(value -> facts.put(fact, value));
        }
        return part.with(facts);
    }

    /** The view, with a flaw if this host has only a part of the disk, an old state of it, or cannot open it. */
    public static Part.View compared(Part part, Part.View here) {
        if (part.flawIn(here)
                .filter(flaw -> flaw != Part.Flaw.SLOW && flaw != Part.Flaw.UNPREPARED)
                .isPresent()) {
            return here;
        }
        return outdated(part, here.facts())
                .or(() -> truncated(part, here.facts()))
                .map(why -> here.flawed(Part.Flaw.UNUSABLE, why))
                .or(() -> Optional.ofNullable(here.facts().get(NEEDS_HOOK))
                        .map(why -> here.flawed(Part.Flaw.CLOSED, why)))
                .orElse(here);
    }

    /**
     * Why a start on this host may lack writes that the VM's last host has acknowledged. Connected replicas are equal,
     * so it is enough to reach that host's replica, or else every one that it can have written. A migration needs
     * neither, because its source is connected.
     */
    public static Optional<String> unproven(Part part, Part.View here, HostId lastHost) {
        String current = CURRENT_REPLICAS.of(part).orElse("");
        String read = here.facts().getOrDefault(READ_REPLICAS, "");
        String last = lastHost.value().toLowerCase(Locale.ROOT);
        List<String> lacked = names(current).filter(one -> !includes(read, one)).toList();
        if (current.endsWith(AT_REST) || (names(current).anyMatch(last::equals) && includes(read, last))) {
            return outdated(part, here.facts());
        }
        return lacked.isEmpty()
                ? Optional.empty()
                : Optional.of("its data there may be old, because DRBD has no quorum rule and " + lastHost
                        + " may have written to the replica on " + String.join(" or on ", lacked)
                        + " alone; connect the replicas, and see docs/reference/drbd.md#old-replicas");
    }

    /** The same, unless this is the VM's last host and has a replica of its own. */
    public static Optional<String> unproven(Part part, Part.View here, HostId lastHost, HostId self) {
        boolean isOwn = self.equals(lastHost)
                && here.facts().containsKey(READ_REPLICAS)
                && !here.facts().containsKey(REMOTE);
        return isOwn ? Optional.empty() : unproven(part, here, lastHost);
    }

    /** The part of a stopped VM, with a note if its last host has closed the disk and still reaches each replica. */
    public static Part atRest(Part part, Part.View onLastHost) {
        String current = CURRENT_REPLICAS.of(part).orElse(AT_REST);
        String read = onLastHost.facts().getOrDefault(READ_REPLICAS, "");
        boolean isClosed = !onLastHost.facts().containsKey(CURRENT_REPLICAS);
        return isClosed && !current.endsWith(AT_REST) && names(current).allMatch(one -> includes(read, one))
                ? CURRENT_REPLICAS.set(part, current + AT_REST)
                : part;
    }

    /** The part of a VM that has just started. */
    public static Part inUse(Part part) {
        return CURRENT_REPLICAS
                .of(part)
                .map(current -> CURRENT_REPLICAS.set(part, current.replace(AT_REST, "")))
                .orElse(part);
    }

    private Part set(Part part, String value) {
        Map<VolumeFact, String> all = new HashMap<>(part.facts());
        all.put(this, value);
        return part.with(all);
    }

    private static boolean includes(String replicas, String one) {
        return names(replicas).anyMatch(other -> isSame(one, other));
    }

    private static Optional<String> outdated(Part part, Map<VolumeFact, String> here) {
        String read = here.getOrDefault(READ_REPLICAS, "");
        return CURRENT_REPLICAS
                .of(part)
                .map(current -> current.replace(AT_REST, ""))
                .filter(current -> names(current).noneMatch(one -> includes(read, one)))
                .map(current ->
                        "its data there may be old, because only the replica on " + current.replace(",", " and on ")
                                + " is known to have the VM's last writes; connect the replicas");
    }

    private static Stream<String> names(String replicas) {
        return Stream.of(replicas.split(",", -1)).filter(name -> !name.isEmpty());
    }

    /** Of two hosts a and b, the peer of a is b, and the peer of b is not. */
    private static boolean isSame(String one, String other) {
        return one.replace(PEER_OF, "").equals(other.replace(PEER_OF, ""))
                == (one.startsWith(PEER_OF) == other.startsWith(PEER_OF));
    }

    private static Optional<String> truncated(Part part, Map<VolumeFact, String> here) {
        String size = here.get(SIZE);
        return SIZE.of(part)
                .filter(whole -> size != null && Long.parseLong(size) < Long.parseLong(whole))
                .map(whole -> "it has only " + size + " of its " + whole + " bytes there; "
                        + here.getOrDefault(REFRESH, "make that host read its new size"));
    }
}
