package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.Definition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.libvirt.Domain;
import org.libvirt.DomainCheckpoint;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;

/**
 * Deletes the checkpoints that a power loss or a crash of qemu has made useless. Backup tools cannot delete one
 * whose bitmap is missing, nor reuse the name of a bitmap that stays behind without its checkpoint. Calls block.
 */
final class BrokenCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(BrokenCheckpoints.class);
    private static final int REDEFINE = 1;
    private static final int VALIDATE = 1 << 2;
    private static final int METADATA_ONLY = 1 << 1;

    private BrokenCheckpoints() {}

    /** Returns their names. The domain must be active. */
    static List<String> drop(Domain domain) throws LibvirtException, IOException {
        Snapshots.Names names =
                new Snapshots.Names(List.of(), "", Snapshots.names(domain).checkpoints());
        List<Definition.Snapshot> all =
                new ArrayList<>(Snapshots.read(domain, names).checkpoints());
        // Children go first, because their XML names their parents.
        Collections.reverse(all);
        List<String> dropped = new ArrayList<>();
        for (Definition.Snapshot checkpoint : all) {
            if (isBroken(domain, checkpoint.xml())) {
                deleteWithBitmaps(domain, Xml.parse(checkpoint.xml()));
                dropped.add(0, checkpoint.name());
            }
        }
        return dropped;
    }

    private static boolean isBroken(Domain domain, String xml) throws LibvirtException {
        try {
            domain.checkpointCreateXML(xml, REDEFINE | VALIDATE).free();
            return false;
        } catch (LibvirtException e) {
            if (e.getError().getCode() == ErrorNumber.VIR_ERR_CHECKPOINT_INCONSISTENT) {
                return true;
            }
            throw e;
        }
    }

    /** Deletes a checkpoint's bitmaps one disk at a time, because libvirt deletes none if one disk lacks it. */
    private static void deleteWithBitmaps(Domain domain, Element checkpoint) throws LibvirtException {
        List<Element> disks = Xml.all(checkpoint, "disks", "disk")
                .filter(disk -> disk.getAttribute("checkpoint").equals("bitmap"))
                .toList();
        for (Element only : disks) {
            disks.forEach(disk -> disk.setAttribute("checkpoint", disk.isSameNode(only) ? "bitmap" : "no"));
            DomainCheckpoint defined = domain.checkpointCreateXML(Xml.print(checkpoint), REDEFINE);
            try {
                defined.delete(0);
            } catch (LibvirtException e) {
                LOG.debug("cannot delete a bitmap of {}: {}", only.getAttribute("name"), e.getMessage());
                defined.delete(METADATA_ONLY);
            } finally {
                defined.free();
            }
        }
    }
}
