package io.quorumfence.model.recovery;

import io.quorumfence.model.message.Phrases;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The CPU features of a running guest, which the destination of a live migration must have. They are the first id of
 * the part that states its {@link Requirement.Cpu}. No agent refuses a start because of them.
 *
 * <p>A host that cannot take the running guest reports the part as missing, with a reason.
 */
public final class GuestCpu {
    /** Begins the part's need, which goes on with the guest's CPU definition. */
    public static final String NEED = CatalogCodec.CPU;

    /** Begins the reason of a host that lacks features. The doctor looks for it in plans. */
    public static final String LACKS = "lacks the guest's CPU ";

    public static final String REMEDY =
            "restart the VM with a CPU model that all hosts have; see docs/reference/migration.md#cpus";

    private GuestCpu() {}

    /**
     * What the ids of the part say. Agents before 0.6 write and read only the features.
     *
     * @param qemu the version of the qemu that listed the features at the guest's start
     * @param processor that of the host where the guest runs now; empty if unknown
     */
    public record Origin(String features, long qemu, String processor) {
        /** The part must have ids. */
        public static Origin of(Part part) {
            List<String> ids = part.ids();
            return ids.size() >= 3 && ids.get(1).matches("\\d{1,18}")
                    ? new Origin(ids.get(0), Long.parseLong(ids.get(1)), ids.get(2))
                    : new Origin(ids.get(0), 0, "");
        }

        public List<String> ids() {
            return processor.isEmpty() ? List.of(features) : List.of(features, String.valueOf(qemu), processor);
        }

        /**
         * A guest without a CPU model sees the features of each processor to which it migrates. Its programs use them
         * from their next start on, and its kernel after a reboot, which no host notices. What another
         * qemu lists for the same kind of processor does not count, because the guest keeps its machine type.
         */
        private Origin runningOn(Origin host, boolean hasModel) {
            if (host.processor.isEmpty()) {
                return this;
            }
            if (processor.isEmpty()) {
                // No version was noted. If the host now lists other features, the guest started under an older qemu.
                return new Origin(features, features.equals(host.features) ? host.qemu : host.qemu - 1, host.processor);
            }
            boolean differsByQemu = qemu != host.qemu && processorModel().equals(host.processorModel());
            String seen = hasModel || differsByQemu
                    ? features
                    : Stream.of((features + " " + host.features).split(" "))
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(" "));
            return new Origin(seen, qemu, host.processor);
        }

        private String processorModel() {
            return processor.split(" ", 2)[0];
        }
    }

    public static boolean isFeatures(Part part) {
        return part.requirement() instanceof Requirement.Cpu;
    }

    /** The definition that a host is asked about under this need; empty for any other need. */
    public static Optional<Requirement.Cpu> named(String need) {
        return CatalogCodec.requirement(need, List.of()) instanceof Requirement.Cpu cpu
                ? Optional.of(cpu)
                : Optional.empty();
    }

    /** Completes "the host ...". */
    public static String lacking(List<String> features) {
        return LACKS + Phrases.agreeing(features.size(), "feature ", "features ") + Phrases.some(features) + " ("
                + REMEDY + ")";
    }

    /** The new description of a guest that has kept running, which still needs its earlier features. */
    public static Machine kept(Machine now, Machine earlier) {
        Optional<Part> known = earlier.parts().stream()
                .filter(part -> isFeatures(part) && !part.ids().isEmpty())
                .findFirst();
        return known.isEmpty()
                ? now
                : now.madeOf(now.parts().stream()
                        .map(part -> isFeatures(part) ? kept(part, known.get()) : part)
                        .toList());
    }

    private static Part kept(Part now, Part known) {
        boolean hasModel = known.requirement() instanceof Requirement.Cpu cpu
                && !cpu.model().isEmpty();
        return now.ids().isEmpty()
                ? known
                : new Part(
                        known.need(),
                        known.use(),
                        Origin.of(known).runningOn(Origin.of(now), hasModel).ids(),
                        known.unknown());
    }
}
