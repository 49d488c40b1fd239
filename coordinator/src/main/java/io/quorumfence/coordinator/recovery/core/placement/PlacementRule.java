package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Optional;

/** One field of a VM's policy that says where the VM belongs. */
public interface PlacementRule {

    /** Which rule gives way to which, the strongest first. */
    enum Strength {
        STRICT,
        SOFT,
        WISH
    }

    /** A VM with the policy that is in force for it, or would be. */
    public record Subject(VmEntry entry, VmPolicy policy) {
        public VmId vm() {
            return entry.vm();
        }

        public String name() {
            return entry.profile().name();
        }
    }

    Strength strength();

    boolean appliesTo(VmPolicy policy);

    /** How far the VM is from the rule on this host; 0 if it follows the rule. */
    int cost(Subject vm, HostId host, Occupancy cell);

    /** What to tell an operator of a VM that runs on this host. */
    Optional<String> breach(Subject vm, HostId host, Occupancy cell);

    /** Completes "the host ..." if the rule forbids it whatever else is placed. */
    default Optional<String> objection(Subject vm, HostId host, Occupancy cell) {
        return Optional.empty();
    }

    /** Why no placement can follow the rule. The VMs are one by itself, or several that must share a host. */
    Optional<String> contradiction(List<Subject> vms);

    static String names(List<Subject> vms) {
        return Phrases.some(vms.stream().map(Subject::name).sorted().toList());
    }
}
