package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.agent.vm.host.xml.DomainXml;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.libvirt.Connect;
import org.libvirt.Domain;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;

/** Stores definitions with the disks that their VMs now use. Calls block. */
record DefinitionUpdates(Connect connection, Backups backups) {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionUpdates.class);
    /** The children of a disk element that describe its image rather than the guest's device. */
    private static final Set<String> OF_IMAGE = Set.of("source", "backingStore", "auth", "encryption");

    /** Returns whether it has defined the domain. */
    boolean adopt(Domain domain, Definition source) throws LibvirtException, IOException {
        if (domain.isPersistent() == 1) {
            return false;
        }
        List<String> pending = new ArrayList<>(DiskXml.written(DomainDefinition.parse(source.persistent())));
        pending.removeAll(DiskXml.written(DomainDefinition.parse(source.live())));
        define(domain, DomainXml.named(source.persistent(), domain.getName()), DomainReader.liveXml(domain), pending);
        LOG.info("VM {} was persistent before its migration, so it is now defined on this host.", domain.getName());
        return true;
    }

    /** Returns whether it has changed the definition. */
    boolean updateDisks(Domain domain, String digest, Definition current, List<String> pending)
            throws LibvirtException, IOException {
        String stored = DomainReader.storedXml(domain);
        if (!DomainReader.digest(stored).equals(digest)) {
            return false;
        }
        String live = domain.isActive() == 1 ? DomainReader.liveXml(domain) : current.live();
        if (countDisks(withDisksOf(stored, live, pending)) < countDisks(stored)) {
            backups.keep(VmId.of(domain.getUUIDString()), stored, Definition.Extras.NONE);
        }
        define(domain, stored, live, pending);
        LOG.info(
                "The definition of VM {} on this host now names the VM's current disks. It named {}.",
                domain.getName(),
                DiskXml.written(DomainDefinition.parse(stored)));
        return true;
    }

    private static long countDisks(String xml) throws IOException {
        return DomainDefinition.parse(xml).disks().size();
    }

    private void define(Domain domain, String stored, String live, List<String> pending)
            throws LibvirtException, IOException {
        String defined = "";
        String wanted = withDisksOf(stored, live, pending);
        // libvirt does not apply a snapshot to a definition that is stored just after it.
        while (!wanted.equals(defined)) {
            connection.domainDefineXML(wanted).free();
            defined = wanted;
            if (domain.isActive() == 1) {
                wanted = withDisksOf(stored, DomainReader.liveXml(domain), pending);
            }
        }
    }

    /** Each disk that the VM no longer writes gets the image that is now at its target, or is left out. */
    static String withDisksOf(String stored, String live, List<String> pending) throws IOException {
        DomainDefinition domain = DomainDefinition.parse(stored);
        DomainDefinition running = DomainDefinition.parse(live);
        Set<String> valid = new HashSet<>(pending);
        valid.addAll(DiskXml.written(running));
        for (DomainDisk disk : domain.disks()) {
            if (!valid.containsAll(DiskXml.written(disk))) {
                running.disks().stream()
                        .filter(now -> now.target().equals(disk.target())
                                && !DiskXml.written(now).isEmpty())
                        .findFirst()
                        .ifPresentOrElse(
                                now -> copyImage(now.xml(), disk.xml()),
                                () -> disk.xml().getParentNode().removeChild(disk.xml()));
            }
        }
        return Xml.print(domain.xml());
    }

    private static void copyImage(Element from, Element to) {
        image(to).forEach(to::removeChild);
        // libvirt would trust a stored chain, which a later pull or commit makes wrong. It reads the images instead.
        image(from).stream()
                .filter(child -> !child.getTagName().equals("backingStore"))
                .forEach(child -> to.appendChild(to.getOwnerDocument().importNode(child, true)));
        to.setAttribute("type", from.getAttribute("type"));
        Xml.first(to, "driver").ifPresent(driver -> driver.setAttribute("type", Xml.attribute(from, "driver", "type")));
    }

    private static List<Element> image(Element disk) {
        return Xml.children(disk)
                .filter(child -> OF_IMAGE.contains(child.getTagName()))
                .toList();
    }
}
