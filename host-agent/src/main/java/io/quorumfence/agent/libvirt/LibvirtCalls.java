package io.quorumfence.agent.libvirt;

import com.sun.jna.Callback;
import com.sun.jna.Library;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.LongByReference;
import com.sun.jna.ptr.NativeLongByReference;
import com.sun.jna.ptr.PointerByReference;
import org.jspecify.annotations.Nullable;
import org.libvirt.jna.ConnectionPointer;

/** The calls of libvirt's C library that its Java binding lacks, under the library's names. */
interface LibvirtCalls extends Library {
    interface OnLifecycle extends Callback {
        int invoke(Pointer connection, Pointer domain, int event, int detail, Pointer key);
    }

    interface OnIoError extends Callback {
        void invoke(
                Pointer connection,
                Pointer domain,
                Pointer path,
                @Nullable String alias,
                int action,
                @Nullable String reason,
                Pointer key);
    }

    interface OnThreshold extends Callback {
        void invoke(
                Pointer connection,
                Pointer domain,
                @Nullable String disk,
                Pointer path,
                long threshold,
                long excess,
                Pointer key);
    }

    /** The calls of libvirt-qemu, which is loaded at their first use. */
    interface Qemu extends Library {
        /** The caller frees the result. */
        int virDomainQemuMonitorCommand(Pointer domain, String command, PointerByReference result, int flags);
    }

    interface OnClose extends Callback {
        void invoke(Pointer connection, int reason, Pointer key);
    }

    interface OnFree extends Callback {
        void invoke(Pointer key);
    }

    int virConnectDomainEventRegisterAny(
            ConnectionPointer connection,
            @Nullable Pointer domain,
            int event,
            Callback callback,
            Pointer key,
            OnFree free);

    int virConnectDomainEventDeregisterAny(ConnectionPointer connection, int registration);

    int virConnectRegisterCloseCallback(ConnectionPointer connection, OnClose callback, Pointer key, OnFree free);

    int virConnectUnregisterCloseCallback(ConnectionPointer connection, OnClose callback);

    String virGetLastErrorMessage();

    /** Fills in an array of records that the caller frees by virDomainStatsRecordListFree. */
    int virConnectGetAllDomainStats(ConnectionPointer connection, int stats, PointerByReference records, int flags);

    void virDomainStatsRecordListFree(@Nullable Pointer records);

    int virDomainGetState(Pointer domain, IntByReference state, IntByReference reason, int flags);

    /** Another one after each start; known without asking the daemon. */
    int virDomainGetID(Pointer domain);

    int virDomainShutdownFlags(Pointer domain, int flags);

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
            @Nullable String machine,
            String type,
            int flags);

    /** For the caller to free. */
    @Nullable
    Pointer virConnectDomainXMLToNative(ConnectionPointer connection, String format, String xml, int flags);

    /** Fills in a virDomainControlInfo: the state, its details, and two halves of a time. */
    int virDomainGetControlInfo(Pointer domain, int[] info, int flags);

    /** Above 0 if the hypervisor can provide the CPU, 0 if not, and below 0 if it cannot tell. */
    int virConnectCompareHypervisorCPU(
            ConnectionPointer connection,
            @Nullable String emulator,
            String arch,
            String machine,
            String type,
            String cpu,
            int flags);

    @Nullable
    Pointer virDomainLookupByUUIDString(ConnectionPointer connection, String uuid);

    int virDomainSetBlockThreshold(Pointer domain, String disk, long threshold, int flags);

    int virDomainFree(Pointer domain);

    int virGetLastErrorCode();

    /** Fills in an array that the caller frees by virTypedParamsFree. */
    int virDomainGetJobStats(
            Pointer domain, IntByReference type, PointerByReference parameters, IntByReference count, int flags);

    void virTypedParamsFree(@Nullable Pointer parameters, int count);

    /** Exported for libvirt's daemons, and not in its headers. The caller frees the result and the cookie. */
    @Nullable
    Pointer virDomainMigrateBegin3Params(
            Pointer domain,
            @Nullable Pointer parameters,
            int count,
            PointerByReference cookie,
            IntByReference length,
            int flags);

    /** Adds the number to an array that the caller frees by virTypedParamsFree. */
    int virTypedParamsAddInt(
            PointerByReference parameters, IntByReference count, IntByReference room, String name, int value);

    /** Copies the text into an array that the caller frees by virTypedParamsFree. */
    int virTypedParamsAddString(
            PointerByReference parameters, IntByReference count, IntByReference room, String name, String value);

    int virDomainMigrateToURI3(Pointer domain, String uri, @Nullable Pointer parameters, int count, int flags);

    int virDomainMigrateGetMaxDowntime(Pointer domain, LongByReference downtimeMs, int flags);

    @Nullable
    Pointer virSecretLookupByUUIDString(ConnectionPointer connection, String uuid);

    @Nullable
    Pointer virSecretLookupByUsage(ConnectionPointer connection, int type, String usage);

    /** For the caller to free; null if the secret has no value or is private. */
    @Nullable
    Pointer virSecretGetValue(Pointer secret, NativeLongByReference size, int flags);

    int virSecretFree(Pointer secret);
}
