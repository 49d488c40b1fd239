package io.quorumfence.agent.probe.libvirt;

import io.quorumfence.agent.host.DomainDisk;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmTraits;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What the definitions of the running domains say. Each costs libvirtd a call, and the list of VMs, on which proofs
 * wait, is not made before: so a list pays for only so many, new domains first, then those that were read longest ago.
 * Used by one thread.
 */
final class Descriptions {
    /** Enough for all of a host's domains, unless libvirtd is slow. */
    static final long SPEND_NS = 200_000_000;

    private final LongSupplier nowNs;
    private final DomainDisk.Volumes volumes;
    private final Map<VmId, Described> known = new HashMap<>();
    private long reads;

    /**
     * @param run the domain's number, another one after each start
     * @param whole whether the paths of all its volumes were found
     */
    private record Described(int run, long read, String text, Optional<VmTraits> traits, boolean whole) {}

    Descriptions(LongSupplier nowNs, DomainDisk.Volumes volumes) {
        this.volumes = volumes;
        this.nowNs = nowNs;
    }

    /**
     * Reads some of them anew.
     *
     * @param running the number of each domain that runs
     * @param source gives a domain's description, empty when it cannot be had
     */
    void refresh(Map<VmId, Integer> running, Function<VmId, Optional<String>> source) {
        known.entrySet().removeIf(old -> !Objects.equals(old.getValue().run(), running.get(old.getKey())));
        List<Map.Entry<VmId, Integer>> turns = running.entrySet().stream()
                .sorted(Comparator.comparingLong(domain -> lastRead(domain.getKey())))
                .toList();
        long beganNs = nowNs.getAsLong();
        for (Map.Entry<VmId, Integer> domain : turns) {
            if (nowNs.getAsLong() - beganNs >= SPEND_NS) {
                return;
            }
            VmId vm = domain.getKey();
            String text = source.apply(vm).orElse("");
            Described before = known.get(vm);
            boolean same = before != null && before.whole() && before.text().equals(text);
            known.put(
                    vm,
                    same
                            ? new Described(domain.getValue(), ++reads, text, of(vm), true)
                            : describe(domain.getValue(), text));
        }
    }

    private Described describe(int run, String text) {
        Map<String, Optional<String>> paths = new HashMap<>();
        DomainDisk.Volumes askedOnce =
                (pool, volume) -> paths.computeIfAbsent(pool + "/" + volume, key -> volumes.path(pool, volume));
        Optional<VmTraits> traits = DomainTraits.of(text, askedOnce);
        return new Described(run, ++reads, text, traits, !paths.containsValue(Optional.empty()));
    }

    private long lastRead(VmId vm) {
        Described before = known.get(vm);
        return before == null ? 0 : before.read();
    }

    /** Empty when its description was not read yet, or could not be. */
    Optional<VmTraits> of(VmId vm) {
        return Optional.ofNullable(known.get(vm)).flatMap(Described::traits);
    }
}
