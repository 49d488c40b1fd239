package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.xml.HandoverXml;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Optional;
import org.libvirt.Domain;
import org.libvirt.DomainInfo.DomainState;
import org.libvirt.LibvirtException;

/**
 * Releases or discards the copy of a guest that a live migration has brought to its destination.
 *
 * <p>The copy arrives paused, because the source resumes its own after any failure, even a lost answer, and both would
 * then run (rule 13). It may be released only once the source's libvirt has confirmed the migration. Until then its
 * metadata has a {@link Handover.Mark} that names the migration. A domain without that mark is left alone, so a call
 * may be repeated or late, and may come from either host. Calls block, and return whether the host has the VM.
 */
public final class ArrivedCopy {

    private static final int METADATA_ELEMENT = 2;
    private static final int AFFECT_LIVE = 1;

    private ArrivedCopy() {}

    /** Resumes the guest unless its owner had paused it, and then removes the mark. */
    public static boolean release(LibvirtClient host, VmId vm, Handover.Mark mark)
            throws LibvirtException, IOException {
        return host.change(vm, domain -> {
            Optional<HandoverXml> found = marked(domain, mark);
            if (found.isPresent()) {
                if (found.get().resumes()) {
                    resume(domain);
                }
                domain.setMetadata(METADATA_ELEMENT, null, null, HandoverXml.NAMESPACE, AFFECT_LIVE);
            }
        });
    }

    /** Kills the copy's qemu if it is still paused and has the mark, because the source may have run the guest. */
    static boolean discard(LibvirtClient host, VmId vm, Handover.Mark mark) throws LibvirtException, IOException {
        return host.change(vm, domain -> {
            if (marked(domain, mark).isPresent() && isPaused(domain)) {
                domain.destroy();
            }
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
