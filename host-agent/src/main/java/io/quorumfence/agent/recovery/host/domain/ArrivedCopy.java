package io.quorumfence.agent.recovery.host.domain;

import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.agent.recovery.host.Handover;
import io.quorumfence.agent.recovery.host.xml.HandoverXml;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Optional;
import org.libvirt.Domain;
import org.libvirt.DomainInfo.DomainState;
import org.libvirt.LibvirtException;

/**
 * Acts on the copy that one migration has brought to a host, from that host or from the source. It does nothing to a
 * domain without that migration's mark, so a call may be repeated or late. Calls block.
 */
public final class ArrivedCopy {

    private static final int METADATA_ELEMENT = 2;
    private static final int AFFECT_LIVE = 1;

    private ArrivedCopy() {}

    /** Resumes the guest unless its owner had paused it, and then removes the mark. */
    public static void release(LibvirtClient host, VmId vm, Handover.Mark mark) throws LibvirtException, IOException {
        host.with(vm, domain -> {
            Optional<HandoverXml> found = marked(domain, mark);
            if (found.isPresent()) {
                if (found.get().resumes()) {
                    resume(domain);
                }
                domain.setMetadata(METADATA_ELEMENT, null, null, HandoverXml.NAMESPACE, AFFECT_LIVE);
            }
            return found;
        });
    }

    static void discard(LibvirtClient host, VmId vm, Handover.Mark mark) throws LibvirtException, IOException {
        host.with(vm, domain -> {
            if (marked(domain, mark).isPresent() && isPaused(domain)) {
                domain.destroy();
            }
            return domain;
        });
    }

    /** The source's agent, its script and the destination's agent may all try at once. */
    private static void resume(Domain domain) throws LibvirtException {
        try {
            domain.resume();
        } catch (LibvirtException e) {
            if (isPaused(domain)) {
                throw e;
            }
        }
    }

    private static boolean isPaused(Domain domain) throws LibvirtException {
        return domain.getInfo().state == DomainState.VIR_DOMAIN_PAUSED;
    }

    private static Optional<HandoverXml> marked(Domain domain, Handover.Mark mark)
            throws LibvirtException, IOException {
        return HandoverXml.read(domain.getXMLDesc(0))
                .filter(found -> found.mark().equals(mark));
    }
}
