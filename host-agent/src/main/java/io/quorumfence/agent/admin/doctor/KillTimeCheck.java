package io.quorumfence.agent.admin.doctor;

import static io.quorumfence.agent.libvirt.Xml.all;
import static io.quorumfence.agent.libvirt.Xml.first;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.DurationText;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.message.Phrases;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the VMs that a self-fence could not kill within {@code deadlines.act}. A killed qemu ends only when the kernel
 * has freed its memory. The VMs end side by side, so the slowest one counts. bench/README.md has the measurement.
 */
final class KillTimeCheck {
    static final String CHECK = "kill-time";

    private static final double SMALL_PAGES_MS_PER_GIB = 43;
    private static final double SHARED_MS_PER_GIB = 118;
    private static final double HUGE_PAGES_MS_PER_GIB = 4.8;

    /** The fence helper's listings, and its wait for late writes. */
    private static final long HELPER_MS = 1_500;
    /** One run of the helper waits 2 s. The agent repeats it every 2 s, and a later run finds the VM gone. */
    private static final long REPEAT_MS = 2_000;
    /** For a busy host, and a slower CPU than the measured one. */
    private static final double RESERVE = 1.5;

    private static final long ACT_MAX_S = 600;

    private KillTimeCheck() {}

    /**
     * Empty unless the host kills its VMs before a watchdog resets it.
     *
     * @param transparentShare how much of the host's private memory is in transparent huge pages, 0 to 1
     */
    static Optional<Finding> of(CellConfig cell, List<DomainDefinition> running, double transparentShare) {
        if (cell.action() != SelfFenceAction.STOP_VMS
                || cell.mustFreeze()
                || !cell.watchdog().isCounted()) {
            return Optional.empty();
        }
        Duration act = cell.deadlines().act();
        List<DomainDefinition> slow = running.stream()
                .filter(vm -> vm.declared() != DeclaredClass.IGNORE && !fits(killMs(vm, transparentShare), act))
                .sorted(Comparator.comparingLong(vm -> -killMs(vm, transparentShare)))
                .toList();
        if (slow.isEmpty()) {
            return Optional.of(Finding.ok(CHECK, "each VM that runs here can be killed within deadlines.act"));
        }
        long killMs = killMs(slow.get(0), transparentShare);
        Duration advised = Duration.ofSeconds(
                Math.min(ACT_MAX_S, (long) Math.ceil((RESERVE * killMs + HELPER_MS + REPEAT_MS) / 1000)));
        return Optional.of(Finding.warn(
                CHECK,
                "killing "
                        + Phrases.some(slow.stream()
                                .map(vm -> vm.name() + " (" + vm.memoryMiB() / 1024 + " GiB)")
                                .toList())
                        + " may take " + Phrases.seconds(killMs) + ", too long for deadlines.act: "
                        + DurationText.of(act) + "; a self-fence would end in a reset of this host",
                "set agent: {deadlines: {act: " + DurationText.of(advised)
                        + "}} in the cell file and run qf cell apply (an armed host must be drained for it);"
                        + " a failover by time then takes "
                        + DurationText.of(advised.minus(act)) + " longer"));
    }

    /** The helper's own time counts at most half, or every VM would be too large for the profile fast. */
    private static boolean fits(long killMs, Duration act) {
        long helperMs = Math.min(HELPER_MS, act.toMillis() / 2) + (killMs > REPEAT_MS ? REPEAT_MS : 0);
        return killMs + helperMs <= act.toMillis() || act.toSeconds() >= ACT_MAX_S;
    }

    private static long killMs(DomainDefinition vm, double transparentShare) {
        double msPerGiB;
        if (first(vm.xml(), "memoryBacking", "hugepages").isPresent()) {
            msPerGiB = HUGE_PAGES_MS_PER_GIB;
        } else if (isShared(vm)) {
            msPerGiB = SHARED_MS_PER_GIB;
        } else {
            msPerGiB = transparentShare * HUGE_PAGES_MS_PER_GIB + (1 - transparentShare) * SMALL_PAGES_MS_PER_GIB;
        }
        return Math.round(msPerGiB * vm.memoryMiB() / 1024);
    }

    /** As virtiofs and vhost-user need it. By default such memory gets no transparent huge pages. */
    private static boolean isShared(DomainDefinition vm) {
        return all(vm.xml(), "memoryBacking", "access")
                        .anyMatch(access -> access.getAttribute("mode").equals("shared"))
                || all(vm.xml(), "memoryBacking", "source")
                        .anyMatch(source -> !source.getAttribute("type").equals("anonymous"))
                || all(vm.xml(), "cpu", "numa", "cell")
                        .anyMatch(cell -> cell.getAttribute("memAccess").equals("shared"));
    }
}
