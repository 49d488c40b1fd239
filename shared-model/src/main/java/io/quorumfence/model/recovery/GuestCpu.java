package io.quorumfence.model.recovery;

import io.quorumfence.model.message.Phrases;
import java.util.List;
import java.util.Optional;

/**
 * The CPU features of a running guest, which the destination of a live migration must have. They are the id of the
 * part that states its {@link Requirement.Cpu}. No agent refuses a start because of them.
 *
 * <p>A host that cannot take the running guest reports the part as missing, with a reason. An older agent reports it as
 * missing too, but without a reason.
 */
public final class GuestCpu {
    /** Begins the part's need, which goes on with the guest's CPU definition. */
    public static final String NEED = CatalogCodec.CPU;

    /** Begins the reason of a host that lacks features. The doctor looks for it in plans. */
    public static final String LACKS = "lacks the guest's CPU ";

    public static final String REMEDY =
            "restart the VM with a CPU model that all hosts have; see docs/reference/migration.md#cpus";

    private GuestCpu() {}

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

    /** The new description of a guest that has kept running, with the features that it had in the earlier one. */
    public static Machine kept(Machine now, Machine earlier) {
        Optional<Part> known = earlier.parts().stream()
                .filter(part -> isFeatures(part) && !part.ids().isEmpty())
                .findFirst();
        return known.isEmpty()
                ? now
                : now.madeOf(now.parts().stream()
                        .map(part -> isFeatures(part) ? known.get() : part)
                        .toList());
    }
}
