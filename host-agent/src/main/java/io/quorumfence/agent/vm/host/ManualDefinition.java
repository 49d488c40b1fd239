package io.quorumfence.agent.vm.host;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.vm.host.domain.DomainReader;
import io.quorumfence.agent.vm.host.domain.DomainStart;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import org.libvirt.Domain;
import org.xml.sax.SAXParseException;

/** Stores a definition that an operator has chosen in this host's libvirt. Calls block. */
public final class ManualDefinition {
    private ManualDefinition() {}

    /** Whether the VM last wrote other disks than its stored definition names, as after a hot-plug. */
    public static boolean disksDiffer(Definition definition) throws IOException {
        return !definition.persistent().isEmpty() && !disks(definition.live()).equals(disks(definition.persistent()));
    }

    /** Without its UUID, libvirt would make a second VM on the same disks. */
    public static void requireUuid(String xml, VmId vm) throws IOException {
        DomainDefinition domain;
        try {
            domain = DomainDefinition.parse(xml);
        } catch (IOException e) {
            throw new IOException(
                    "the definition is not well-formed XML"
                            + (e.getCause() instanceof SAXParseException at ? " in line " + at.getLineNumber() : ""),
                    e);
        }
        if (!domain.uuid().equalsIgnoreCase(vm.toString())) {
            throw new IOException("the definition must keep <uuid>" + vm + "</uuid>");
        }
    }

    /**
     * Touches no disk and no firmware state.
     *
     * @param extras the autostart, snapshots and checkpoints to apply
     * @param warnings gets libvirt's reason for each of them that it refuses
     * @return the digest of what libvirt has stored
     */
    public static String define(String uri, String xml, Definition.Extras extras, Consumer<String> warnings)
            throws IOException {
        try {
            return Libvirt.once(
                    uri,
                    client -> Libvirt.using(client.domainDefineXML(xml), Domain::free, domain -> {
                        DomainStart.restore(domain, extras).forEach(warnings);
                        return DomainReader.digest(DomainReader.storedXml(domain));
                    }));
        } catch (IOException e) {
            throw new IOException("libvirt: " + e.getMessage(), e);
        }
    }

    private static Set<String> disks(String xml) throws IOException {
        return Set.copyOf(DiskXml.written(DomainDefinition.parse(xml)));
    }
}
