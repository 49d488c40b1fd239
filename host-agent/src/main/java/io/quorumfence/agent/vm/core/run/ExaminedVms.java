package io.quorumfence.agent.vm.core.run;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Hypervisor.Stored;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the stopped VMs whose files a scan looks at. A host with many takes turns among them, because each file that
 * it watches delays its next look at those of the running VMs. A changed definition goes first.
 */
public final class ExaminedVms {
    public static final int AT_ONCE = 64;
    private static final long TURN_NS = TimeUnit.SECONDS.toNanos(10);

    private record Turn(Stored stored, long begunNs) {}

    private final Map<VmId, Turn> turns = new HashMap<>();
    private final Set<VmId> examined = new TreeSet<>();
    private final Set<VmId> identified = new HashSet<>();

    /** @param isPublished whether the catalog has this host's present definition of the VM */
    public Set<VmId> next(Map<VmId, Stored> stopped, Predicate<VmId> isPublished, long nowNs) {
        turns.entrySet().removeIf(turn -> !turn.getValue().stored.equals(stopped.get(turn.getKey())));
        boolean isUrgent = turns.size() < stopped.size();
        examined.removeIf(vm -> !turns.containsKey(vm)
                || nowNs - turns.get(vm).begunNs >= TURN_NS
                || (isUrgent && identified.contains(vm)));
        if (examined.size() < Math.min(AT_ONCE, stopped.size())) {
            Map<VmId, Long> waiting = new TreeMap<>();
            stopped.keySet().stream().filter(vm -> !examined.contains(vm)).forEach(vm -> {
                Turn last = turns.get(vm);
                waiting.put(vm, last != null ? last.begunNs : Long.MIN_VALUE + (isPublished.test(vm) ? 1 : 0));
            });
            waiting.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .limit(AT_ONCE - examined.size())
                    .map(Map.Entry::getKey)
                    .forEach(vm -> {
                        examined.add(vm);
                        turns.put(vm, new Turn(Objects.requireNonNull(stopped.get(vm)), nowNs));
                    });
        }
        return new TreeSet<>(examined);
    }

    public void scanned(Scan scan) {
        identified.clear();
        examined.stream().filter(vm -> isIdentified(scan.described().get(vm))).forEach(identified::add);
    }

    /** Whether the host has looked for each part whose entry depends on what it finds. */
    public static boolean isIdentified(Scan.@Nullable Described found) {
        return found != null
                && found.description().parts().stream()
                        .filter(part -> part.use().needsIdentity() || part.use() == Part.Use.AS_AT_HOME)
                        .flatMap(part -> Stream.ofNullable(found.views().get(part.need())))
                        .noneMatch(view -> view.flaw().equals(Optional.of(Part.Flaw.UNCHECKED)));
    }
}
