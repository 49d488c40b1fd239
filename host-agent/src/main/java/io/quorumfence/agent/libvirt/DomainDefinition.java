package io.quorumfence.agent.libvirt;

import static io.quorumfence.agent.libvirt.Xml.all;
import static io.quorumfence.agent.libvirt.Xml.elements;
import static io.quorumfence.agent.libvirt.Xml.text;

import io.quorumfence.model.DeclaredClass;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.w3c.dom.Element;

/**
 * A domain's definition, from which each feature derives its view. One thread at a time uses it.
 *
 * @param xml for edits, and for details that only one feature reads; the other components do not follow an edit
 */
public record DomainDefinition(Element xml, String name, String uuid, List<DomainDisk> disks) {
    public static DomainDefinition parse(String xml) throws IOException {
        return of(Xml.parse(xml));
    }

    public static DomainDefinition of(Element xml) {
        List<DomainDisk> disks = all(xml, "devices", "disk").map(DomainDisk::of).toList();
        return new DomainDefinition(xml, text(xml, "name"), text(xml, "uuid").strip(), disks);
    }

    /** Without removable media, whose loss stops no guest. */
    public List<DomainDisk> fixedDisks() {
        return disks.stream().filter(disk -> !disk.isRemovable()).toList();
    }

    /** libvirt prints memory in KiB. */
    public long memoryMiB() {
        String kiB = text(xml, "memory").strip();
        return kiB.matches("\\d{1,18}") ? Long.parseLong(kiB) / 1024 : 0;
    }

    /** The first such element; {@code *} stands for any name. */
    public Optional<Element> metadata(String namespace, String name) {
        return elements(xml.getElementsByTagNameNS(namespace, name)).findFirst();
    }

    /** From {@code <qf:vm class="..."/>}. A word that is not known leaves the VM protected. */
    public DeclaredClass declared() {
        return metadata("urn:quorumfence:vm:1", "vm")
                .map(vm -> Arrays.stream(DeclaredClass.values())
                        .filter(known ->
                                known != DeclaredClass.NONE && known.word().equals(vm.getAttribute("class")))
                        .findFirst()
                        .orElse(DeclaredClass.PROTECTED))
                .orElse(DeclaredClass.NONE);
    }
}
