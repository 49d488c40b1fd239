package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.probe.libvirt.LibvirtConnection;
import io.quorumfence.model.VmId;
import java.io.IOException;
import org.libvirt.Connect;
import org.libvirt.Domain;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts or migrates one VM. The connection has no keepalive on purpose: a hung daemon would still carry out a start
 * that the caller had given up, after the permit had ended.
 */
final class LibvirtSession implements Hypervisor.Session {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtSession.class);
    private static final int START_PAUSED = 1;
    private static final long LIVE = 1;
    private static final long PEER_TO_PEER = 1 << 1;
    private static final long PERSIST_DESTINATION = 1 << 3;
    private static final long UNDEFINE_SOURCE = 1 << 4;
    private static final long UNSAFE = 1 << 9;
    private static final long ABORT_ON_IO_ERROR = 1 << 12;
    private static final long AUTO_CONVERGE = 1 << 13;

    private final Connect connection;

    private LibvirtSession(Connect connection) {
        this.connection = connection;
    }

    static LibvirtSession open(String uri) throws IOException {
        try {
            return new LibvirtSession(LibvirtConnection.open(uri));
        } catch (LibvirtException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public long start(Definition definition) throws IOException {
        try {
            Domain domain = connection.domainCreateXML(definition.live(), definition.paused() ? START_PAUSED : 0);
            try {
                if (!definition.persistent().isEmpty()) {
                    define(domain.getName(), definition.persistent());
                }
                return domain.getID();
            } finally {
                domain.free();
            }
        } catch (LibvirtException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Otherwise the VM would vanish from libvirt when its owner next shuts it down. */
    private void define(String name, String xml) {
        try {
            connection.domainDefineXML(xml).free();
        } catch (LibvirtException e) {
            LOG.warn("VM {} runs as a transient domain, because libvirt did not define it: {}", name, e.getMessage());
        }
    }

    @Override
    public void migrate(VmId vm, String uri, String address, boolean unsafe) throws IOException {
        try {
            Domain domain = connection.domainLookupByUUIDString(vm.toString());
            try {
                long flags = LIVE
                        | PEER_TO_PEER
                        | ABORT_ON_IO_ERROR
                        | AUTO_CONVERGE
                        | (unsafe ? UNSAFE : 0)
                        | (domain.isPersistent() == 1 ? PERSIST_DESTINATION | UNDEFINE_SOURCE : 0);
                domain.migrateToURI(uri, "tcp://" + address, null, flags, null, 0);
            } finally {
                domain.free();
            }
        } catch (LibvirtException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        close(connection);
    }

    static void close(Connect connection) {
        try {
            connection.close();
        } catch (LibvirtException e) {
            LOG.debug("cannot close a libvirt connection: {}", e.getMessage());
        }
    }
}
