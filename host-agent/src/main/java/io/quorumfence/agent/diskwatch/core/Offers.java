package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells a host whose disks fail which of its VMs could restart here. It checks their disks while that host asks. */
final class Offers {
    static final long KEPT_NS = 15 * Reads.SECOND;

    final Reads reads = new Reads(true);
    final MemoryBudget memory = new MemoryBudget();
    private final Reads own;
    private final Map<DiskSource, Long> askedNs = new LinkedHashMap<>();
    private final Map<VmId, Long> vmsAskedNs = new LinkedHashMap<>();

    /** @param own the checks of this host's own VMs */
    Offers(Reads own) {
        this.own = own;
    }

    /** Answers from the latest checks, so the first answer about a disk is no. */
    DiskCalls.Answer answer(DiskCalls.Question question, boolean isFit, MemoryView view, long nowNs) {
        List<VmId> usable = new ArrayList<>();
        memory.measured(view, nowNs);
        Set<String> reached =
                Stream.concat(own.workingIds(nowNs), reads.workingIds(nowNs)).collect(Collectors.toSet());
        for (DiskCalls.Need need : question.vms()) {
            vmsAskedNs.put(need.vm(), nowNs);
            need.sources().forEach(source -> askedNs.put(Replicas.plain(source), nowNs));
            boolean hasDisks = need.sources().stream().allMatch(source -> isUsable(source, reached, nowNs));
            if (isFit && hasDisks && memory.reserve(need, nowNs)) {
                usable.add(need.vm());
            } else {
                memory.release(need.vm());
            }
        }
        return new DiskCalls.Answer(usable);
    }

    private boolean isUsable(DiskSource asked, Set<String> reached, long nowNs) {
        DiskSource source = Replicas.plain(asked);
        Reads.Image image = reads.of(source);
        boolean isSame = !source.written() || !Collections.disjoint(source.ids(), image.ids);
        boolean isAbsent = image.result == ReadResult.UNKNOWN && image.ids.isEmpty();
        return nowNs - image.begunNs < reads.freshNs(source)
                && (isAbsent ? Replicas.canAttach(asked, reached) : image.result == ReadResult.READ && isSame);
    }

    /** The VMs that look for another host now. */
    Set<VmId> asked() {
        return vmsAskedNs.keySet();
    }

    void tick(long nowNs, List<DiskCommand.Request> requests) {
        vmsAskedNs.values().removeIf(sinceNs -> nowNs - sinceNs > KEPT_NS);
        if (askedNs.isEmpty()) {
            return;
        }
        askedNs.values().removeIf(sinceNs -> nowNs - sinceNs > KEPT_NS);
        Set<DiskSource> wanted = new LinkedHashSet<>(askedNs.keySet());
        reads.watch(wanted);
        reads.begin(wanted, nowNs, requests);
    }
}
