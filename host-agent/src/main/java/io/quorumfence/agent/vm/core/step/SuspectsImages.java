package io.quorumfence.agent.vm.core.step;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Looks at the images of a suspected host's VMs, so that their starts need little from a slow storage after the proof.
 * One look is under way at a time, and the most important VMs come first.
 */
final class SuspectsImages {
    private static final int VMS_PER_LOOK = 10;

    /** A start takes no look that is much older. */
    private static final long AGAIN_NS = 20 * Agenda.SECOND;

    private final Agenda agenda;
    private final Catalog catalog;

    SuspectsImages(Agenda agenda, Catalog catalog) {
        this.agenda = agenda;
        this.catalog = catalog;
    }

    void watch() {
        agenda.await(() -> !agenda.cell().suspects().isEmpty(), Agenda.YEARS, () -> {
            Set<HostId> suspects = agenda.cell().suspects();
            look(
                    suspects,
                    catalog.wanted().stream()
                            .filter(entry -> suspects.contains(entry.at().host()) && entry.machine() != null)
                            .sorted(catalog.byImportance())
                            .toList());
        });
    }

    private void look(Set<HostId> suspects, List<VmEntry> vms) {
        if (vms.isEmpty() || !suspects.equals(agenda.cell().suspects())) {
            agenda.await(() -> !suspects.equals(agenda.cell().suspects()), AGAIN_NS, this::watch);
            return;
        }
        int count = Math.min(VMS_PER_LOOK, vms.size());
        List<Part> parts = vms.subList(0, count).stream()
                .flatMap(entry -> Objects.requireNonNull(entry.machine()).parts().stream())
                .toList();
        agenda.attempt(new HostCommand.LookAhead(parts), any -> look(suspects, vms.subList(count, vms.size())));
    }
}
