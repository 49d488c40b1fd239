package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tells other hosts which of their VMs this host could run. It checks their disks for as long as they ask. */
final class Offers {
    private static final long KEPT_NS = 15 * Reads.SECOND;

    final Reads reads = new Reads(true);
    private final Map<DiskSource, Long> askedNs = new LinkedHashMap<>();

    /** Answers from the latest checks, so the first answer about a disk is no. */
    DiskCalls.Answer answer(DiskCalls.Question question, boolean isFit, long availableMiB, long nowNs) {
        List<VmId> usable = new ArrayList<>();
        long leftMiB = availableMiB;
        for (DiskCalls.Need need : question.vms()) {
            need.sources().forEach(source -> askedNs.put(source, nowNs));
            boolean hasDisks = need.sources().stream().allMatch(source -> isUsable(source, nowNs));
            if (isFit && hasDisks && need.memoryMiB() <= leftMiB) {
                usable.add(need.vm());
                leftMiB -= need.memoryMiB();
            }
        }
        return new DiskCalls.Answer(usable);
    }

    private boolean isUsable(DiskSource source, long nowNs) {
        Reads.Image image = reads.of(source);
        boolean isSame = !source.written() || !Collections.disjoint(source.ids(), image.ids);
        return image.result == ReadResult.READ && nowNs - image.begunNs < reads.freshNs(source) && isSame;
    }

    void tick(long nowNs, List<DiskCommand.Request> requests) {
        if (askedNs.isEmpty()) {
            return;
        }
        askedNs.values().removeIf(sinceNs -> nowNs - sinceNs > KEPT_NS);
        Set<DiskSource> wanted = new LinkedHashSet<>(askedNs.keySet());
        reads.watch(wanted);
        reads.begin(wanted, nowNs, requests);
    }
}
