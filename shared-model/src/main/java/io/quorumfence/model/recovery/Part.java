package io.quorumfence.model.recovery;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A file, volume, directory or device that a VM uses, or something else that a host must have to run it.
 *
 * @param need its kind and name, such as {@code path /srv/a.qcow2} or {@code network lan}
 * @param ids what identifies it on any host, such as an export, a WWID or a checksum. One common id makes two things
 *     the same. Without an id it is local to the VM's host
 * @param facts what the VM's host has published about the disk
 * @param requirement null unless the part states one. Its need and ids then only name it in the hosts' reports
 */
public record Part(
        String need,
        Use use,
        List<String> ids,
        UnknownFields unknown,
        Map<VolumeFact, String> facts,
        @Nullable Requirement requirement) {
    public static final String PATH = "path ";
    public static final String CPU = "cpu ";
    public static final String SECRET = "secret ";
    /** Begins the need of an address on which a console listens. Any address in its network will do. */
    public static final String ADDRESS = "address ";
    /** Begins the id of a file on a server, which goes on with {@code SERVER:/PATH}. */
    public static final String EXPORT = "export ";
    /** Begins the id of a file's contents, which goes on with {@code SIZE:DIGEST}. */
    public static final String CHECKSUM = "sha256 ";

    /** How the VM uses the part. */
    public enum Use {
        /** The VM starts without it, as without most removable media. */
        OPTIONAL,
        /** Needed as long as the VM's own host has it, such as the medium from which it boots. */
        AS_AT_HOME,
        /** Anything of this name will do. */
        PRESENT,
        /** A directory, device or state file that must be the same one. */
        SAME,
        /** A backing file. */
        BACKING,
        /** A disk that only this VM writes. */
        DISK,
        /** A disk that is declared shareable. */
        SHARED_DISK;

        public boolean needsIdentity() {
            return compareTo(SAME) >= 0;
        }

        /** A disk or a backing file. */
        public boolean isImage() {
            return writesDisk() || this == BACKING;
        }

        public boolean writesDisk() {
            return this == DISK || this == SHARED_DISK;
        }
    }

    /** Why a host's thing of this name does not do, or not well. */
    public enum Flaw {
        /** Its storage has not answered for a moment. Other hosts go first. */
        SLOW,
        HUNG,
        UNCHECKED,
        MISSING,
        /** The same path on a server of another name, which may be another address of the same server. */
        OTHER_SERVER,
        DIFFERENT,
        /** Missing, on a host where the site has a libvirt hook that may make it at the start. */
        UNPREPARED,
        /** It is there, but its storage fails or is not ready. */
        UNUSABLE,
        /** It is sound, but only the site's libvirt hook can make it ready for qemu. */
        CLOSED
    }

    /**
     * What one host has under a part's name.
     *
     * @param flaw empty if it is there; never a result of comparing
     * @param why what its storage says about the flaw; may be empty
     */
    public record View(Optional<Flaw> flaw, List<String> ids, String why, Map<VolumeFact, String> facts) {
        public View(Optional<Flaw> flaw, List<String> ids) {
            this(flaw, ids, "", Map.of());
        }

        public View flawed(Flaw found, String reason) {
            return new View(Optional.of(found), ids, reason, facts);
        }

        public View with(Map<VolumeFact, String> found) {
            return new View(flaw, ids, why, found);
        }

        public static View present(List<String> ids) {
            return new View(Optional.empty(), ids);
        }

        public static View of(Flaw flaw) {
            return new View(Optional.of(flaw), List.of());
        }
    }

    public Part {
        ids = List.copyOf(ids);
        facts = facts.isEmpty() ? Map.of() : Collections.unmodifiableMap(new EnumMap<>(facts));
    }

    /** Reads the fields as {@link CatalogCodec} spells them. */
    public Part(String need, Use use, List<String> ids, UnknownFields unknown) {
        this(
                need,
                use,
                CatalogCodec.plainIds(ids),
                unknown,
                CatalogCodec.facts(ids),
                CatalogCodec.requirement(need, ids));
    }

    public Part(String need, Use use, List<String> ids) {
        this(need, use, ids, UnknownFields.NONE);
    }

    public static Part of(String need, Use use) {
        return new Part(need, use, List.of());
    }

    public Part usedAs(Use other) {
        return new Part(need, other, ids, unknown, facts, requirement);
    }

    Part with(Map<VolumeFact, String> others) {
        return new Part(need, use, ids, unknown, others, requirement);
    }

    /** Names the part in a host's report. Two VMs may mean different things by one name. */
    public String key() {
        return need + "#" + Integer.toHexString(CatalogCodec.ids(this).hashCode());
    }

    /** The need of the part with this {@link #key}. */
    public static String needOf(String key) {
        return key.substring(0, Math.max(0, key.lastIndexOf('#')));
    }

    /** Whether it states a port, an amount of memory, CPU features or a policy, which no host looks up by name. */
    public boolean isRequirement() {
        return requirement != null;
    }

    /** Whether nothing can show that another host has the same one. */
    public boolean tiesToHost() {
        return use.needsIdentity() && ids.isEmpty();
    }

    public Optional<Flaw> flawIn(View view) {
        boolean isThere = view.flaw().filter(flaw -> flaw != Flaw.SLOW).isEmpty();
        if (!isThere || ids.isEmpty() || !Collections.disjoint(ids, view.ids())) {
            return view.flaw();
        }
        return Optional.of(
                Collections.disjoint(exportedPaths(ids), exportedPaths(view.ids()))
                        ? Flaw.DIFFERENT
                        : Flaw.OTHER_SERVER);
    }

    /** Whether only its contents identify it, which takes a host long to find out after its agent has started. */
    public boolean knownByChecksum() {
        return !ids.isEmpty() && ids.stream().allMatch(id -> id.startsWith(CHECKSUM));
    }

    /**
     * Completes "the host ..." if the flaw keeps the VM off that host.
     *
     * @param hostIsNamed the VM's policy names the host
     */
    public Optional<String> objection(Flaw flaw, boolean hostIsNamed) {
        return Optional.ofNullable(
                switch (flaw) {
                    case SLOW -> null;
                    case HUNG -> use == Use.OPTIONAL ? null : "gets no answer from the storage of " + need;
                    case UNCHECKED -> "has not checked " + label() + " yet";
                    case MISSING -> use == Use.OPTIONAL ? null : missing();
                    case UNPREPARED ->
                        hostIsNamed || use == Use.OPTIONAL
                                ? null
                                : missing()
                                        + " (if a libvirt hook makes it at the start,"
                                        + " name the hosts with qf vm policy --hosts)";
                    case OTHER_SERVER -> hostIsNamed ? null : "has " + need + " from another server";
                    case DIFFERENT -> "has something else under " + need;
                    case CLOSED -> hostIsNamed ? null : "cannot open " + need;
                    case UNUSABLE -> use == Use.OPTIONAL ? null : "cannot use " + need;
                });
    }

    /** The same, with the reason of a {@link View}. */
    public Optional<String> objection(Flaw flaw, boolean hostIsNamed, String why) {
        return objection(flaw, hostIsNamed).map(text -> why.isEmpty() ? text : text + ": " + why);
    }

    private String missing() {
        if (need.startsWith(SECRET)) {
            return "does not see " + need + ", or it has no value";
        }
        if (need.startsWith(Vitals.NETWORK)) {
            return "does not see " + need + " or its bridge";
        }
        if (need.startsWith(ADDRESS)) {
            return "is not in the network of " + need + ", on which its console listens";
        }
        return label().equals(need) ? "does not see " + need : "cannot run " + label();
    }

    /** A CPU's name is its whole description. */
    private String label() {
        return need.startsWith(CPU) ? "the VM's CPU model and machine type" : need;
    }

    private static List<String> exportedPaths(List<String> ids) {
        return ids.stream()
                .filter(id -> id.startsWith(EXPORT) && id.contains(":/"))
                .map(id -> id.substring(id.indexOf(":/")))
                .toList();
    }
}
