package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.HugePages;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * This host's memory just now, by which the disk watch decides whether it can take VMs from a host whose disks fail.
 *
 * @param availableMiB with the free huge pages
 * @param hugeMiB what each VM of the catalog needs in huge pages, by page size. Without a catalog no VM's need is
 *     known, and all memory counts as one kind
 * @param residentMiB what the process of the VM with this name has touched
 */
public record MemoryView(
        long availableMiB,
        @Nullable HugePages pools,
        Map<VmId, Map<Long, Long>> hugeMiB,
        ToLongFunction<String> residentMiB) {}
