package io.quorumfence.agent.probe.libvirt;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;
import org.libvirt.LibvirtException;
import org.libvirt.event.LifecycleListener;

class LibvirtConnectionTest {
    private final LifecycleListener listener = (domain, event) -> 0;

    @Test
    void staysInMemoryOnlyWhileLibvirtCanCallItsListener() throws LibvirtException {
        WeakReference<LibvirtConnection> abandoned = listening();
        System.gc();
        stopListening(abandoned);
        System.gc();
        assertThat(abandoned.get()).isNull();
    }

    private WeakReference<LibvirtConnection> listening() throws LibvirtException {
        LibvirtConnection connection = LibvirtConnection.open("test:///default");
        connection.addLifecycleListener(listener);
        return new WeakReference<>(connection);
    }

    private void stopListening(WeakReference<LibvirtConnection> abandoned) throws LibvirtException {
        LibvirtConnection connection = abandoned.get();
        assertThat(connection).as("the connection of a registered listener").isNotNull();
        connection.removeLifecycleListener(listener);
        connection.close();
    }
}
