package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Definition.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.libvirt.Domain;
import org.libvirt.DomainCheckpoint;
import org.libvirt.DomainSnapshot;
import org.libvirt.LibvirtException;

/**
 * Reads, deletes and defines the metadata of a domain's snapshots and backup checkpoints, which libvirt does not take
 * to another host. It touches no disk.
 */
final class Snapshots {
    private static final int SECURE = 1;
    private static final int SNAPSHOTS_PARENTS_FIRST = 1 << 10;
    private static final int CHECKPOINTS_PARENTS_FIRST = 1 << 1;
    private static final int METADATA_ONLY = 1 << 1;
    private static final int REDEFINE = 1;
    private static final int CURRENT = 1 << 1;

    private Snapshots() {}

    /** What tells cheaply whether the metadata has changed. */
    record Names(List<String> snapshots, String current, List<String> checkpoints) {}

    static Names names(Domain domain) throws LibvirtException, IOException {
        List<String> snapshots = List.of(domain.snapshotListNames(SNAPSHOTS_PARENTS_FIRST));
        String current = "";
        if (!snapshots.isEmpty() && domain.hasCurrentSnapshot() == 1) {
            current = Xml.text(Xml.parse(xmlOf(domain.snapshotCurrent())), "name");
        }
        List<String> checkpoints = new ArrayList<>();
        for (DomainCheckpoint checkpoint : domain.listAllCheckpoints(CHECKPOINTS_PARENTS_FIRST)) {
            checkpoints.add(checkpoint.getName());
            checkpoint.free();
        }
        return new Names(snapshots, current, checkpoints);
    }

    static Definition.Extras read(Domain domain, Names names) throws LibvirtException, IOException {
        List<Snapshot> snapshots = new ArrayList<>();
        for (String name : names.snapshots()) {
            snapshots.add(new Snapshot(name, xmlOf(domain.snapshotLookupByName(name)), name.equals(names.current())));
        }
        List<Snapshot> checkpoints = new ArrayList<>();
        for (String name : names.checkpoints()) {
            DomainCheckpoint checkpoint = domain.checkpointLookupByName(name);
            String xml = Libvirt.using(checkpoint, DomainCheckpoint::free, found -> found.getXMLDesc(SECURE));
            checkpoints.add(new Snapshot(name, xml, false));
        }
        return new Definition.Extras(false, List.of(), snapshots, checkpoints, false);
    }

    /** Deletes the snapshots' metadata, but not their data: libvirt does not migrate a domain that has snapshots. */
    static void forget(Domain domain, Names names) throws LibvirtException, IOException {
        for (int i = names.snapshots().size() - 1; i >= 0; i--) {
            DomainSnapshot snapshot =
                    domain.snapshotLookupByName(names.snapshots().get(i));
            Libvirt.using(snapshot, DomainSnapshot::free, found -> found.delete(METADATA_ONLY));
        }
    }

    private static String xmlOf(DomainSnapshot snapshot) throws LibvirtException, IOException {
        return Libvirt.using(snapshot, DomainSnapshot::free, found -> found.getXMLDesc(SECURE));
    }

    /** Defines those that the domain lacks, and returns libvirt's reasons for those that it refused. */
    static List<String> define(Domain domain, Definition.Extras extras) throws LibvirtException, IOException {
        Names present = names(domain);
        List<String> refused = new ArrayList<>();
        for (Snapshot snapshot : extras.snapshots()) {
            try {
                if (!present.snapshots().contains(snapshot.name())) {
                    domain.snapshotCreateXML(snapshot.xml(), REDEFINE | (snapshot.current() ? CURRENT : 0))
                            .free();
                }
            } catch (LibvirtException e) {
                refused.add("snapshot " + snapshot.name() + ": " + e.getMessage());
            }
        }
        for (Snapshot checkpoint : extras.checkpoints()) {
            try {
                if (!present.checkpoints().contains(checkpoint.name())) {
                    domain.checkpointCreateXML(checkpoint.xml(), REDEFINE).free();
                }
            } catch (LibvirtException e) {
                refused.add("checkpoint " + checkpoint.name() + ": " + e.getMessage());
            }
        }
        return refused;
    }
}
