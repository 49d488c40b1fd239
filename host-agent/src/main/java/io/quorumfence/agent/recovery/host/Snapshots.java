package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.recovery.host.Definition.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.libvirt.Domain;
import org.libvirt.DomainCheckpoint;
import org.libvirt.DomainSnapshot;
import org.libvirt.LibvirtException;

/** Reads, deletes and defines the metadata of a domain's snapshots and backup checkpoints. It touches no disk. */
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

    static Names names(Domain domain) throws LibvirtException {
        List<String> snapshots = List.of(domain.snapshotListNames(SNAPSHOTS_PARENTS_FIRST));
        String current = "";
        if (!snapshots.isEmpty() && domain.hasCurrentSnapshot() == 1) {
            DomainSnapshot snapshot = domain.snapshotCurrent();
            try {
                current = Xml.text(Xml.parse(snapshot.getXMLDesc(0)), "name");
            } catch (IOException e) {
                current = "";
            } finally {
                snapshot.free();
            }
        }
        List<String> checkpoints = new ArrayList<>();
        for (DomainCheckpoint checkpoint : domain.listAllCheckpoints(CHECKPOINTS_PARENTS_FIRST)) {
            checkpoints.add(checkpoint.getName());
            checkpoint.free();
        }
        return new Names(snapshots, current, checkpoints);
    }

    static Definition.Extras read(Domain domain, Names names) throws LibvirtException {
        List<Snapshot> snapshots = new ArrayList<>();
        for (String name : names.snapshots()) {
            DomainSnapshot snapshot = domain.snapshotLookupByName(name);
            try {
                snapshots.add(new Snapshot(name, snapshot.getXMLDesc(SECURE), name.equals(names.current())));
            } finally {
                snapshot.free();
            }
        }
        List<Snapshot> checkpoints = new ArrayList<>();
        for (String name : names.checkpoints()) {
            DomainCheckpoint checkpoint = domain.checkpointLookupByName(name);
            try {
                checkpoints.add(new Snapshot(name, checkpoint.getXMLDesc(SECURE), false));
            } finally {
                checkpoint.free();
            }
        }
        return new Definition.Extras(false, List.of(), snapshots, checkpoints, false);
    }

    /** libvirt does not migrate a domain that has snapshots. */
    static void forget(Domain domain, Names names) throws LibvirtException {
        for (int i = names.snapshots().size() - 1; i >= 0; i--) {
            DomainSnapshot snapshot =
                    domain.snapshotLookupByName(names.snapshots().get(i));
            try {
                snapshot.delete(METADATA_ONLY);
            } finally {
                snapshot.free();
            }
        }
    }

    /** Defines those that the domain lacks, and returns libvirt's reasons for those that it refused. */
    static List<String> define(Domain domain, Definition.Extras extras) throws LibvirtException {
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
