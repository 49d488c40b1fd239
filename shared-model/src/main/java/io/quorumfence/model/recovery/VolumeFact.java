package io.quorumfence.model.recovery;

import java.util.HashMap;
import java.util.List;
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
     * The replicas that have all of the VM's writes, by their hosts' names with commas between. Empty if the storage
     * itself keeps old replicas from being used.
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
    public static Stream<RecoveryCalls.Finding> drawbacks(Part part, Part.Sight here) {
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

    /** The sight, with a flaw if this host has only a part of the disk, an old state of it, or cannot open it. */
    public static Part.Sight compared(Part part, Part.Sight here) {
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

    private static Optional<String> outdated(Part part, Map<VolumeFact, String> here) {
        String read = here.getOrDefault(READ_REPLICAS, "");
        return CURRENT_REPLICAS
                .of(part)
                .filter(current -> names(current).noneMatch(one -> names(read).anyMatch(other -> isSame(one, other))))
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
