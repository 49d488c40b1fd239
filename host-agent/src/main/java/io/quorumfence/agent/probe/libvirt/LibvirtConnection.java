package io.quorumfence.agent.probe.libvirt;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.NativeLongByReference;
import com.sun.jna.ptr.PointerByReference;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.libvirt.Connect;
import org.libvirt.LibvirtException;
import org.libvirt.event.LifecycleListener;
import org.libvirt.jna.ConnectionPointer;

/** A libvirt connection that also shows the reason of each domain's state, which libvirt-java does not. Calls block. */
public final class LibvirtConnection extends Connect {
    /**
     * One domain, with libvirt's numbers for state and reason.
     *
     * @param id -1 if it is not active
     */
    public record DomainState(VmId vm, int id, int state, int reason) {
        /** Whether it is starting, or is in the middle of a migration. */
        public boolean isInFlight() {
            return DomainStates.isInFlight(state, reason);
        }
    }

    private LibvirtConnection(String uri) throws LibvirtException {
        super(uri);
    }

    public static LibvirtConnection open(String uri) throws LibvirtException {
        LibvirtRuntime.get();
        return new LibvirtConnection(uri);
    }

    /** The connection stays in memory until the listener is removed. It takes one listener at a time. */
    @Override
    public void addLifecycleListener(LifecycleListener listener) throws LibvirtException {
        super.addLifecycleListener(listener);
        LibvirtRuntime.get().retain(this);
    }

    /** If this fails, libvirt may still call the listener, so the connection stays in memory for good. */
    @Override
    public void removeLifecycleListener(LifecycleListener listener) throws LibvirtException {
        super.removeLifecycleListener(listener);
        LibvirtRuntime.get().release(this);
    }

    ConnectionPointer pointer() {
        return vcp;
    }

    /**
     * Whether this host can run such a machine.
     *
     * @param type kvm or qemu
     * @param emulator empty for the default one
     * @param cpu the XML of its CPU; empty if any will do
     */
    public boolean canRun(String type, String arch, String machine, String emulator, String cpu)
            throws LibvirtException {
        DomainCalls calls = LibvirtRuntime.get().calls();
        String binary = emulator.isEmpty() ? null : emulator;
        Pointer capabilities = calls.virConnectGetDomainCapabilities(vcp, binary, arch, machine, type, 0);
        if (capabilities == null) {
            return false;
        }
        Native.free(Pointer.nativeValue(capabilities));
        return cpu.isEmpty() || calls.virConnectCompareHypervisorCPU(vcp, binary, arch, machine, type, cpu, 0) != 0;
    }

    /** True for any private secret, of which libvirt does not tell. The value never reaches the Java heap. */
    public boolean secretMayHaveValue(String uuid) throws LibvirtException {
        DomainCalls calls = LibvirtRuntime.get().calls();
        Pointer secret = calls.virSecretLookupByUUIDString(vcp, uuid);
        if (secret == null) {
            return false;
        }
        Pointer xml = calls.virSecretGetXMLDesc(secret, 0);
        boolean isPrivate = xml != null && xml.getString(0).contains("private='yes'");
        Native.free(Pointer.nativeValue(xml));
        NativeLongByReference size = new NativeLongByReference();
        Pointer value = isPrivate ? null : calls.virSecretGetValue(secret, size, 0);
        if (value != null) {
            value.clear(size.getValue().longValue());
            Native.free(Pointer.nativeValue(value));
        }
        calls.virSecretFree(secret);
        return isPrivate || value != null;
    }

    /** All domains, active or not. One whose state cannot be read has state 0. */
    public List<DomainState> states() throws LibvirtException, IOException {
        return states(0);
    }

    /** The active domains that are crashed, suspended or shutting down, and on request those that are paused. */
    public List<DomainState> halted(boolean withPaused) throws LibvirtException, IOException {
        return states(DomainCalls.LIST_ACTIVE | DomainCalls.LIST_OTHER | (withPaused ? DomainCalls.LIST_PAUSED : 0));
    }

    private List<DomainState> states(int flags) throws LibvirtException, IOException {
        DomainCalls calls = LibvirtRuntime.get().calls();
        PointerByReference array = new PointerByReference();
        int count = calls.virConnectListAllDomains(vcp, array, flags);
        if (count < 0) {
            throw new IOException("libvirt did not list its domains");
        }
        List<DomainState> states = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Pointer domain = array.getValue().getPointer((long) i * Native.POINTER_SIZE);
            byte[] uuid = new byte[DomainCalls.UUID_TEXT_ROOM];
            IntByReference state = new IntByReference(0);
            IntByReference reason = new IntByReference(0);
            calls.virDomainGetUUIDString(domain, uuid);
            calls.virDomainGetState(domain, state, reason, 0);
            states.add(new DomainState(
                    VmId.of(Native.toString(uuid)), calls.virDomainGetID(domain), state.getValue(), reason.getValue()));
            calls.virDomainFree(domain);
        }
        Native.free(Pointer.nativeValue(array.getValue()));
        return states;
    }
}
