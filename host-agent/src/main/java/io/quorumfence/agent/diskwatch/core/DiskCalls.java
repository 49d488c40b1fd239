package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.model.VmId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a host whose disks fail asks its peers: which of its VMs they could run, and whether it may reset itself. */
public final class DiskCalls {
    private DiskCalls() {}

    /** For which of these VMs does the host have the disks and the memory? It keeps checking while it is asked. */
    public record Question(List<Need> vms) {
        public Question {
            vms = List.copyOf(vms);
        }
    }

    /** What one VM needs. A yes reserves the memory while the question is repeated; 0 asks only about the disks. */
    public record Need(VmId vm, long memoryMiB, List<DiskSource> sources) {
        public Need {
            sources = List.copyOf(sources);
        }
    }

    /** The VMs of the question that could start on the host now. */
    public record Answer(List<VmId> usable) {
        public Answer {
            usable = List.copyOf(usable);
        }
    }

    /**
     * Answers a host that wants to reset itself.
     *
     * @param vetoed true while VMs that an earlier reset has moved hang on this host too
     */
    public record Turn(boolean given, @Nullable Boolean vetoed) {}
}
