package io.quorumfence.model.recovery;

import java.util.List;

/** What a {@link Part} states if it names no file or device, such as the huge pages or CPU that its VM needs. */
public sealed interface Requirement
        permits Port, Requirement.BalloonSize, Requirement.HugeMemory, Requirement.Cpu, Requirement.Declared {
    /** An optional part, so that an agent which does not know the requirement still starts the VM. */
    default Part asPart() {
        return CatalogCodec.part(this);
    }

    /**
     * The memory that the VM's balloon leaves to its guest.
     *
     * @param holdsAtBoot false if the guest touches all its memory before its balloon driver loads, as Windows does
     */
    record BalloonSize(long sizeMiB, boolean holdsAtBoot) implements Requirement {}

    /** So much of the VM's memory is in huge pages of this size. */
    record HugeMemory(long pageKiB, long memoryMiB) implements Requirement {}

    /**
     * The CPU definition of a running guest, in libvirt's words. The part's id says which features that gave it.
     *
     * @param type the domain's type
     * @param model empty if the guest has the host's CPU
     */
    record Cpu(
            String type,
            String arch,
            String machine,
            String emulator,
            String model,
            List<String> required,
            List<String> disabled)
            implements Requirement {
        public Cpu {
            required = List.copyOf(required);
            disabled = List.copyOf(disabled);
        }
    }

    /** One field of the policy in the VM's metadata that its profile lacks; none if only a later release reads it. */
    record Declared(VmPolicy policy) implements Requirement {}
}
