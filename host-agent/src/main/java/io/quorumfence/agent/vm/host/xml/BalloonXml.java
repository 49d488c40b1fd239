package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.util.Optional;
import org.w3c.dom.Element;

/**
 * What a domain's XML says of a balloon that gives memory back to the host, so that placement counts the VM's real
 * size.
 *
 * @param sizeMiB the balloon's size, or its configured size if it {@code isUnconfirmed}
 * @param isUnconfirmed the running guest has all its memory although less is configured. It is still booting, it has no
 *     balloon driver, or somebody has given it all
 */
public record BalloonXml(long ceilingMiB, long sizeMiB, boolean isUnconfirmed, boolean holdsAtBoot) {
    /** A process's size is rounded up to such a fraction of the ceiling, so that the result seldom changes. */
    private static final int STEPS = 16;

    /**
     * Empty if the VM takes all its memory.
     *
     * @param stored empty for a transient domain
     */
    public static Optional<BalloonXml> of(DomainDefinition running, String stored) throws IOException {
        long ceilingMiB = running.memoryMiB();
        if (!givesMemoryBack(running.xml())) {
            return Optional.empty();
        }
        boolean isUnconfirmed = currentMiB(running.xml()) >= ceilingMiB && !stored.isEmpty();
        DomainDefinition sized = isUnconfirmed ? DomainDefinition.parse(stored) : running;
        long sizeMiB = currentMiB(sized.xml());
        return sizeMiB >= Math.min(ceilingMiB, sized.memoryMiB())
                ? Optional.empty()
                : Optional.of(new BalloonXml(ceilingMiB, sizeMiB, isUnconfirmed, !isWindows(running)));
    }

    /** @param usedMiB the memory that the VM's process has used; it counts if the guest has not confirmed the size */
    public Part part(Optional<Long> usedMiB) {
        long stepMiB = Math.max(1, ceilingMiB / STEPS);
        long touchedMiB = usedMiB.map(used -> used <= sizeMiB ? sizeMiB : (used + stepMiB - 1) / stepMiB * stepMiB)
                .orElse(ceilingMiB);
        return Balloon.part(isUnconfirmed ? Math.min(ceilingMiB, touchedMiB) : sizeMiB, holdsAtBoot);
    }

    /** The kernel pins all memory of a guest that is encrypted, or whose devices write to its memory directly. */
    private static boolean givesMemoryBack(Element domain) {
        return Xml.all(domain, "devices", "memballoon")
                        .anyMatch(device -> device.getAttribute("model").startsWith("virtio"))
                && Xml.first(domain, "memoryBacking", "hugepages").isEmpty()
                && Xml.first(domain, "memoryBacking", "locked").isEmpty()
                && Xml.all(domain, "memoryBacking", "allocation")
                        .noneMatch(how -> how.getAttribute("mode").equals("immediate"))
                && Xml.first(domain, "launchSecurity").isEmpty()
                && Xml.all(domain, "devices").flatMap(Xml::children).noneMatch(BalloonXml::pinsMemory);
    }

    private static boolean pinsMemory(Element device) {
        String type = device.getAttribute("type");
        return switch (device.getTagName()) {
            case "hostdev" -> !type.equals("usb") && !type.equals("scsi");
            case "interface" -> type.equals("hostdev") || type.equals("vdpa");
            case "disk" -> type.equals("nvme") || type.equals("vhostvdpa");
            default -> false;
        };
    }

    /** By what provisioning tools set for Windows. A wrong yes only makes the VM count with all its memory. */
    private static boolean isWindows(DomainDefinition domain) {
        return Xml.first(domain.xml(), "features", "hyperv").isPresent()
                || Xml.all(domain.xml(), "clock")
                        .anyMatch(clock -> clock.getAttribute("offset").equals("localtime")
                                || clock.getAttribute("basis").equals("localtime"))
                || domain.metadata("http://libosinfo.org/xmlns/libvirt/domain/1.0", "os")
                        .filter(os -> os.getAttribute("id").contains("microsoft.com"))
                        .isPresent();
    }

    /** libvirt prints it in KiB. */
    private static long currentMiB(Element domain) {
        String kiB = Xml.text(domain, "currentMemory").strip();
        return kiB.matches("[1-9]\\d{0,14}") ? (Long.parseLong(kiB) + 1023) / 1024 : Long.MAX_VALUE;
    }
}
