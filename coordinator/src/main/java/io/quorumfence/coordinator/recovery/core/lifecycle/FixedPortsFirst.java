package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Lets VMs with a fixed port reach a host before those with an automatic one. libvirt gives those the lowest free
 * port, which may be the one that the plan has promised to another VM.
 */
public final class FixedPortsFirst {
    private static final int FIRST_AUTOMATIC = 5900;

    /** VNC, SPICE and its TLS port. */
    private static final int PORTS_PER_VM = 3;

    /** The other VM may wait for much longer, as for an image lock. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(20);

    private record Rival(VmEntry entry, int port) {}

    private final VmFailure.Kind move;
    private final Map<VmId, Long> sinceNs = new HashMap<>();
    private List<Rival> rivals = List.of();

    public FixedPortsFirst(VmFailure.Kind move) {
        this.move = move;
    }

    /** @param moving the VMs that are to be started or migrated, or are on their way */
    public void observe(List<VmEntry> moving) {
        sinceNs.keySet().retainAll(moving.stream().map(VmEntry::vm).collect(Collectors.toSet()));
        rivals = moving.stream()
                .flatMap(entry -> Port.fixed(entry).stream().map(port -> new Rival(entry, port.number())))
                .toList();
    }

    /** Why the VM does not go to the host yet. */
    public Optional<String> objection(Pass pass, VmEntry entry, HostId host) {
        if (rivals.isEmpty() || Port.of(entry).stream().noneMatch(port -> port.kind() == Port.Kind.AUTOMATIC)) {
            return Optional.empty();
        }
        int end = FIRST_AUTOMATIC + PORTS_PER_VM * (pass.placer.cell.vmsOn(host) + 1);
        List<Rival> inReach = rivals.stream()
                .filter(rival -> rival.port >= FIRST_AUTOMATIC && rival.port < end)
                .toList();
        if (inReach.stream().anyMatch(rival -> rival.entry.vm().equals(entry.vm())) || hasWaited(pass, entry)) {
            return Optional.empty();
        }
        return inReach.stream()
                .filter(rival -> host.equals(pass.placer.placed().get(rival.entry.vm()))
                        || pass.placer.objection(rival.entry, move, host).isEmpty())
                .findFirst()
                .map(rival ->
                        "VM " + rival.entry.profile().name() + " goes first, because it needs port " + rival.port);
    }

    /** Only a VM that is down loses anything by waiting. */
    private boolean hasWaited(Pass pass, VmEntry entry) {
        return pass.facts.isDown(entry) && pass.nowNs - sinceNs.computeIfAbsent(entry.vm(), vm -> pass.nowNs) > WAIT_NS;
    }
}
