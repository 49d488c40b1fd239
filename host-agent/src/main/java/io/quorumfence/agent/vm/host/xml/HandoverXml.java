package io.quorumfence.agent.vm.host.xml;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.w3c.dom.Element;

/**
 * The mark in a migrated guest's metadata, which names the migration and says that this copy waits, paused, for its
 * release. libvirt shows such a copy as paused by its owner, and keeps the mark in the live definition across its own
 * restarts. The script {@code migration-guard.sh} reads it too.
 *
 * @param resumes the guest ran on the source
 */
public record HandoverXml(Handover.Mark mark, boolean resumes) {

    public static final String NAMESPACE = "urn:quorumfence:handover:1";

    /** Empty also for a mark that somebody has damaged, whose guest then stays paused. */
    public static Optional<HandoverXml> read(String xml) throws IOException {
        if (!xml.contains(NAMESPACE)) {
            return Optional.empty();
        }
        try {
            return DomainDefinition.parse(xml).metadata(NAMESPACE, "handover").map(HandoverXml::of);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static HandoverXml of(Element element) {
        VmEntry.Location from = new VmEntry.Location(
                new HostId(element.getAttribute("host")),
                UUID.fromString(element.getAttribute("boot")),
                Long.parseLong(element.getAttribute("domain")));
        return new HandoverXml(
                new Handover.Mark(
                        Long.parseLong(element.getAttribute("token")),
                        from,
                        Long.parseLong(element.getAttribute("run"))),
                Boolean.parseBoolean(element.getAttribute("resumes")));
    }

    void addTo(Element domain) {
        Element element = domain.getOwnerDocument().createElementNS(NAMESPACE, "qfh:handover");
        element.setAttribute("token", Long.toString(mark.token()));
        element.setAttribute("host", mark.from().host().value());
        element.setAttribute("boot", mark.from().bootId().toString());
        element.setAttribute("domain", Long.toString(mark.from().domainId()));
        element.setAttribute("run", Long.toString(mark.run()));
        element.setAttribute("resumes", Boolean.toString(resumes));
        Xml.first(domain, "metadata")
                .orElseGet(() ->
                        (Element) domain.appendChild(domain.getOwnerDocument().createElement("metadata")))
                .appendChild(element);
    }
}
