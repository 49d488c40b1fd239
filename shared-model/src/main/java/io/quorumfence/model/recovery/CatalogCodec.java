package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine.Leftover;
import io.quorumfence.model.recovery.Requirement.BalloonSize;
import io.quorumfence.model.recovery.Requirement.Cpu;
import io.quorumfence.model.recovery.Requirement.Declared;
import io.quorumfence.model.recovery.Requirement.HugeMemory;
import io.quorumfence.model.recovery.VmFailure.Abort;
import io.quorumfence.model.recovery.VmProfile.SavedMemory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How files and messages spell the catalog's typed values. Releases up to 0.5 drop a field that they do not know, so
 * these values travel inside fields that every release keeps. The records' released constructors read the spellings,
 * and {@link #spelled} writes them. Pure.
 *
 * <p>No spelling may change, and none is added: new data gets a field, which is kept among the {@link UnknownFields}.
 * A row must be written exactly as it was read, or an agent of 0.6 would take its own entry for another one.
 */
public final class CatalogCodec {
    static final String PAUSED = "it came back paused, as it was before the failure, and its guest has not booted";
    static final String CPU = "cpu-features ";
    private static final long IN_BACKUP = -1;
    private static final long DELETED = -2;
    private static final long WHILE_EMPTY = -3;

    private static final String BALLOON = "balloon";
    private static final String BALLOON_AFTER_BOOT = "balloon after-boot";
    private static final String HUGE = "huge-memory ";
    private static final String PORT = "port ";
    private static final String POLICY = "policy ";
    private static final Pattern HUGE_MEMORY = Pattern.compile(HUGE + "(\\d{1,15})MiB in (\\d{1,15})kB");
    private static final Pattern PAGE_SIZE = Pattern.compile(HugePages.NEED + " of (\\d{1,15})kB");
    private static final Pattern PORT_NEED = Pattern.compile(PORT + "(CONSOLE|AUTOMATIC|OTHER) (\\S+) (\\d{1,5})");
    private static final int CPU_WORDS = 7;

    private CatalogCodec() {}

    /** The record with its typed values moved into its older fields. It is only for writing those fields. */
    public static Record spelled(Record row) {
        if (row instanceof VmProfile profile) {
            return new VmProfile(
                    profile.name(),
                    profile.memoryMiB(),
                    profile.needs(),
                    profile.policy(),
                    profile.bestEffort(),
                    pinned(profile),
                    profile.startsAtBoot(),
                    warnings(profile),
                    profile.unknown(),
                    null,
                    false,
                    null);
        }
        return row instanceof Part part
                ? new Part(part.need(), part.use(), ids(part), part.unknown(), Map.of(), null)
                : row;
    }

    // A profile: the last warnings say that it came back paused and why it was stopped; "pinned" tells of saved memory.

    static List<String> warnings(VmProfile profile) {
        List<String> all = new ArrayList<>(profile.warnings());
        if (profile.cameBackPaused()) {
            all.add(PAUSED);
        }
        Optional.ofNullable(profile.plannedStop()).ifPresent(plan -> all.add(sentence(plan)));
        return all;
    }

    static List<String> plainWarnings(List<String> warnings) {
        return warnings.isEmpty()
                ? warnings
                : warnings.stream()
                        .filter(warning -> !warning.equals(PAUSED) && plannedStop(List.of(warning)) == null)
                        .toList();
    }

    static @Nullable PlannedStop plannedStop(List<String> warnings) {
        for (PlannedStop plan : PlannedStop.values()) {
            if (warnings.contains(sentence(plan))) {
                return plan;
            }
        }
        return null;
    }

    private static String sentence(PlannedStop plan) {
        return switch (plan) {
            case CELL_SHUTDOWN -> "it was shut down with the cell";
            case MAINTENANCE -> "it was shut down for the maintenance of its host";
            case RESTART -> "it was shut down for a restart";
            case RETRIED -> "it no longer waits for its host";
        };
    }

    static String pinned(VmProfile profile) {
        SavedMemory saved = profile.savedMemory();
        return saved == null ? profile.pinned() : sentence(saved);
    }

    static @Nullable SavedMemory savedMemory(String pinned) {
        for (SavedMemory saved : SavedMemory.values()) {
            if (sentence(saved).equals(pinned)) {
                return saved;
            }
        }
        return null;
    }

    private static String sentence(SavedMemory saved) {
        return switch (saved) {
            case WITH_HOST -> "its memory was saved there when the host shut down";
            case BY_OWNER -> "its memory was saved there (virsh managedsave-remove discards it)";
        };
    }

    // An abort: a failed migration whose reason begins with fixed words.

    static String reason(Abort by, String why) {
        return (by == Abort.AGENT ? "aborted by the agent: " : "aborted by an operator: ") + why;
    }

    static String unreached(HostId destination) {
        return "no memory reached " + destination;
    }

    static String unready(HostId destination) {
        return destination + " was not ready";
    }

    static @Nullable Abort abort(VmFailure.Kind kind, String reason) {
        return Stream.of(Abort.values())
                .filter(by -> kind == VmFailure.Kind.MIGRATION && reason.startsWith(reason(by, "")))
                .findFirst()
                .orElse(null);
    }

    static boolean blamesDestination(HostId destination, VmFailure.Kind kind, String reason) {
        return kind == VmFailure.Kind.MIGRATION
                && Stream.of(unreached(destination), unready(destination))
                        .anyMatch(why -> reason.startsWith(reason(Abort.AGENT, why)));
    }

    // A leftover's kind: a negative time.

    static long time(Leftover.Kind kind) {
        return switch (kind) {
            case IN_BACKUP -> IN_BACKUP;
            case DELETED -> DELETED;
            case WHILE_EMPTY -> WHILE_EMPTY;
        };
    }

    // A fact about a disk: one more id, "ID //NAME=VALUE". No other disk has it, as no path has two slashes in a row.

    static List<String> ids(Part part) {
        if (part.facts().isEmpty() || part.ids().isEmpty()) {
            return part.ids();
        }
        List<String> ids = new ArrayList<>(part.ids());
        part.facts().forEach((fact, value) -> ids.add(mark(ids, fact) + value));
        return ids;
    }

    static List<String> plainIds(List<String> ids) {
        return ids.size() < 2
                ? ids
                : ids.stream()
                        .filter(id -> VolumeFact.PUBLISHED.stream().noneMatch(fact -> id.startsWith(mark(ids, fact))))
                        .toList();
    }

    static Map<VolumeFact, String> facts(List<String> ids) {
        if (ids.size() < 2) {
            return Map.of();
        }
        Map<VolumeFact, String> facts = new EnumMap<>(VolumeFact.class);
        for (VolumeFact fact : VolumeFact.PUBLISHED) {
            String mark = mark(ids, fact);
            ids.stream()
                    .filter(id -> id.startsWith(mark))
                    .forEach(id -> facts.putIfAbsent(fact, id.substring(mark.length())));
        }
        return facts;
    }

    private static String mark(List<String> ids, VolumeFact fact) {
        return ids.get(0) + " //" + fact.name() + "=";
    }

    // A requirement: the need and the ids of an optional part. Hosts report on it under that name.

    static Part part(Requirement requirement) {
        if (requirement instanceof BalloonSize balloon) {
            // The size is the id, because every new need makes all hosts look for it.
            return optional(balloon.holdsAtBoot() ? BALLOON : BALLOON_AFTER_BOOT, Long.toString(balloon.sizeMiB()));
        } else if (requirement instanceof HugeMemory huge) {
            return optional(HUGE + huge.memoryMiB() + "MiB in " + huge.pageKiB() + "kB");
        } else if (requirement instanceof Port port) {
            return optional(PORT + port.kind() + " " + port.address() + " " + port.number());
        } else if (requirement instanceof Cpu cpu) {
            String features = String.join(" ", cpu.required()) + "\t" + String.join(" ", cpu.disabled());
            return optional(CPU
                    + String.join("\t", cpu.type(), cpu.arch(), cpu.machine(), cpu.emulator(), cpu.model(), features));
        }
        List<Part> parts = parts(((Declared) requirement).policy());
        if (parts.size() != 1) {
            throw new IllegalArgumentException("a part declares one field of a policy, not " + parts.size());
        }
        return parts.get(0);
    }

    static List<Part> parts(VmPolicy declared) {
        return PolicyRow.ALL.stream()
                .flatMap(field -> Stream.ofNullable(field.words(declared))
                        .filter(words -> !words.isEmpty())
                        .map(words -> new Part(field.key, Part.Use.OPTIONAL, words)))
                .toList();
    }

    private static Part optional(String need, String... ids) {
        return new Part(need, Part.Use.OPTIONAL, List.of(ids));
    }

    static @Nullable Requirement requirement(String need, List<String> ids) {
        if (need.equals(BALLOON) || need.equals(BALLOON_AFTER_BOOT)) {
            return new BalloonSize(balloonMiB(ids), need.equals(BALLOON));
        } else if (need.startsWith(HUGE)) {
            Matcher huge = HUGE_MEMORY.matcher(need);
            return huge.matches() ? new HugeMemory(Long.parseLong(huge.group(2)), Long.parseLong(huge.group(1))) : null;
        } else if (need.startsWith(PORT)) {
            Matcher port = PORT_NEED.matcher(need);
            return port.matches()
                    ? new Port(Port.Kind.valueOf(port.group(1)), port.group(2), Integer.parseInt(port.group(3)))
                    : null;
        } else if (need.startsWith(CPU)) {
            // A word that is missing counts as empty.
            String[] words = (need.substring(CPU.length()) + "\t".repeat(CPU_WORDS)).split("\t", -1);
            return new Cpu(words[0], words[1], words[2], words[3], words[4], names(words[5]), names(words[6]));
        } else if (need.startsWith(POLICY)) {
            return new Declared(PolicyRow.ALL.stream()
                    .filter(field -> field.key.equals(need))
                    .map(field -> field.read(ids))
                    .findFirst()
                    .orElse(VmPolicy.UNSET));
        }
        return null;
    }

    /** A size that cannot be read leaves the guest all its memory. */
    private static long balloonMiB(List<String> ids) {
        try {
            long sizeMiB = ids.isEmpty() ? 0 : Long.parseLong(ids.get(0));
            return sizeMiB > 0 ? sizeMiB : Long.MAX_VALUE;
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }

    private static List<String> names(String features) {
        return features.isEmpty() ? List.of() : List.of(features.split(" "));
    }

    /** An older agent names only the sizes. The result is exact unless the VM's NUMA nodes differ in their pages. */
    static Map<Long, Long> estimatedHugeMemory(Machine machine, long memoryMiB) {
        List<Long> sizes = machine.parts().stream()
                .map(part -> PAGE_SIZE.matcher(part.need()))
                .filter(Matcher::matches)
                .map(need -> Long.valueOf(need.group(1)))
                .toList();
        Map<Long, Long> needed = new TreeMap<>();
        sizes.stream()
                .filter(size -> size > HugePages.ORDINARY_KIB)
                .forEach(size -> needed.put(size, memoryMiB / sizes.size()));
        return sizes.isEmpty() ? Map.of(HugePages.DEFAULT_SIZE, memoryMiB) : needed;
    }

    /**
     * The policy fields that release 0.4 does not know. That release keeps the policy of any id, whether a VM has that
     * id or not. So an operator's value is a row of its own, under an id that is derived from the VM and the constant's
     * name, with the value's words in {@link VmPolicy#after}. The id does not reveal the VM, so the row stays as it is
     * until somebody asks for the VM's policy.
     */
    enum PolicyRow {
        TOGETHER,
        SPREAD,
        PREFER,
        MAINTENANCE;

        static final List<PolicyRow> ALL = List.of(values());

        private final String key = POLICY + name().toLowerCase(Locale.ROOT);

        VmId id(VmId vm) {
            return new VmId(UUID.nameUUIDFromBytes((key + " " + vm).getBytes(StandardCharsets.UTF_8)));
        }

        /** A policy that sets only this field. It sets nothing if only a later release can read the value. */
        VmPolicy read(Catalog.Policy row) {
            List<String> words = row.policy().after();
            return words == null ? VmPolicy.UNSET : read(words);
        }

        private VmPolicy read(List<String> words) {
            try {
                return switch (this) {
                    case TOGETHER -> VmPolicy.ofPlacement(words, null, null, null);
                    case SPREAD -> VmPolicy.ofPlacement(null, words, null, null);
                    case PREFER ->
                        VmPolicy.ofPlacement(
                                null, null, words.stream().map(HostId::new).toList(), null);
                    case MAINTENANCE -> VmPolicy.ofPlacement(null, null, null, String.join(" ", words));
                };
            } catch (IllegalArgumentException e) {
                return VmPolicy.UNSET;
            }
        }

        /** The row that replaces the given one; empty if the field keeps its value. */
        Optional<Catalog.Policy> edit(Catalog.Policy before, VmPolicy next, long revision) {
            VmPolicy value = VmPolicy.ofGuest(words(next), null, null, null);
            return Objects.equals(before.policy().after(), value.after())
                    ? Optional.empty()
                    : Optional.of(new Catalog.Policy(before.vm(), revision, value, revision));
        }

        /** Null if the policy does not set this field. */
        private @Nullable List<String> words(VmPolicy policy) {
            return switch (this) {
                case TOGETHER -> policy.together();
                case SPREAD -> policy.spread();
                case PREFER ->
                    policy.prefer() == null
                            ? null
                            : policy.preferOrDefault().stream()
                                    .map(HostId::value)
                                    .toList();
                case MAINTENANCE ->
                    policy.maintenance() == null
                            ? null
                            : List.of(policy.maintenanceOrDefault().word());
            };
        }
    }
}
