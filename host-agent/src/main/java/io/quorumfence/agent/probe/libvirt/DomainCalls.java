package io.quorumfence.agent.probe.libvirt;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.NativeLongByReference;
import com.sun.jna.ptr.PointerByReference;
import org.jspecify.annotations.Nullable;
import org.libvirt.jna.ConnectionPointer;

/**
 * The calls of libvirt's C library that its Java binding lacks: the state with its reason, and the list of domains by
 * pointers that can be handed to it. Names are the C library's.
 */
interface DomainCalls extends Library {
    int LIST_ACTIVE = 1;
    int LIST_PAUSED = 32;
    int LIST_OTHER = 128;
    int UUID_TEXT_ROOM = 37;

    static DomainCalls load() {
        return Native.load("virt", DomainCalls.class);
    }

    /** Fills in an array that the caller frees, each domain by virDomainFree. */
    int virConnectListAllDomains(ConnectionPointer connection, PointerByReference domains, int flags);

    int virDomainGetState(Pointer domain, IntByReference state, IntByReference reason, int flags);

    /** Another one after each start; known without asking the daemon. */
    int virDomainGetID(Pointer domain);

    int virDomainGetUUIDString(Pointer domain, byte[] text);

    @Nullable
    String virDomainGetName(Pointer domain);

    /** Its description as it runs now, for the caller to free; null when there is none any more. */
    @Nullable
    Pointer virDomainGetXMLDesc(Pointer domain, int flags);

    /** For the caller to free; null if the hypervisor has no such machine. */
    @Nullable
    Pointer virConnectGetDomainCapabilities(
            ConnectionPointer connection,
            @Nullable String emulator,
            String arch,
            String machine,
            String type,
            int flags);

    /** Above 0 if the hypervisor can provide the CPU, 0 if not, and below 0 if it cannot tell. */
    int virConnectCompareHypervisorCPU(
            ConnectionPointer connection,
            @Nullable String emulator,
            String arch,
            String machine,
            String type,
            String cpu,
            int flags);

    int virDomainFree(Pointer domain);

    @Nullable
    Pointer virSecretLookupByUUIDString(ConnectionPointer connection, String uuid);

    /** For the caller to free. */
    @Nullable
    Pointer virSecretGetXMLDesc(Pointer secret, int flags);

    /** For the caller to free; null if the secret has no value or is private. */
    @Nullable
    Pointer virSecretGetValue(Pointer secret, NativeLongByReference size, int flags);

    int virSecretFree(Pointer secret);
}
