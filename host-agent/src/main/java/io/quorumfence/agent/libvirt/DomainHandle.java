package io.quorumfence.agent.libvirt;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.LongByReference;
import com.sun.jna.ptr.PointerByReference;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A domain in a list or an event, valid only during the call that passes it. Its fields cost no call to the daemon. */
public final class DomainHandle {
    private static final int UUID_TEXT_ROOM = 37;

    /** The layout of virTypedParameter on 64-bit machines, and its types. libvirt-java keeps its own copy private. */
    private static final long PARAMETER_BYTES = 96;

    private static final long PARAMETER_TYPE = 80;
    private static final long PARAMETER_VALUE = 88;
    private static final int INT = 1;
    private static final int UINT = 2;
    private static final int LONG = 3;
    private static final int ULONG = 4;

    private static final int CONTROL_OK = 0;
    private static final int CONTROL_ERROR = 3;
    private static final int ERROR_OF_MONITOR = 2;
    private static final int ABORTED = 78;
    /** VIR_ERR_OPERATION_INVALID and VIR_ERR_OPERATION_UNSUPPORTED. */
    private static final Set<Integer> REFUSALS = Set.of(55, 84);

    public final VmId vm;
    public final String name;
    public final int id;
    private final LibvirtCalls calls;
    private final Pointer domain;

    DomainHandle(LibvirtCalls calls, Pointer domain) {
        this.calls = calls;
        this.domain = domain;
        byte[] uuid = new byte[UUID_TEXT_ROOM];
        calls.virDomainGetUUIDString(domain, uuid);
        vm = VmId.of(Native.toString(uuid));
        name = Objects.requireNonNullElse(calls.virDomainGetName(domain), "");
        id = calls.virDomainGetID(domain);
    }

    /** The state is unknown if it cannot be read, as for a domain that has just ended. */
    public DomainStatus status() {
        IntByReference state = new IntByReference(0);
        IntByReference reason = new IntByReference(0);
        calls.virDomainGetState(domain, state, reason, 0);
        return status(DomainStatus.State.of(state.getValue()), reason.getValue());
    }

    /** libvirt gives a migration as the reason of a VM that it has restored paused, until somebody resumes that. */
    DomainStatus status(DomainStatus.State state, int reason) {
        DomainStatus given = new DomainStatus(vm, id, state, reason);
        return given.isPaused(DomainStatus.BY_MIGRATION) && LibvirtFiles.isRestoredPaused(Path.of("/"), name)
                ? new DomainStatus(vm, id, state, DomainStatus.BY_USER)
                : given;
    }

    /** The whole numbers among the statistics of its current job, by libvirt's names. Waits for qemu. */
    public Map<String, Long> jobStatistics() throws IOException {
        PointerByReference parameters = new PointerByReference();
        IntByReference count = new IntByReference();
        check(calls.virDomainGetJobStats(domain, new IntByReference(), parameters, count, 0));
        Map<String, Long> numbers = numbers(parameters.getValue(), count.getValue());
        calls.virTypedParamsFree(parameters.getValue(), count.getValue());
        return numbers;
    }

    static Map<String, Long> numbers(Pointer parameters, int count) {
        Map<String, Long> numbers = new HashMap<>();
        for (int i = 0; i < count; i++) {
            Pointer parameter = parameters.share(i * PARAMETER_BYTES);
            switch (parameter.getInt(PARAMETER_TYPE)) {
                case INT, UINT -> numbers.put(parameter.getString(0), (long) parameter.getInt(PARAMETER_VALUE));
                case LONG, ULONG -> numbers.put(parameter.getString(0), parameter.getLong(PARAMETER_VALUE));
                default -> {}
            }
        }
        return numbers;
    }

    /** Whether libvirt waits for qemu's monitor, or has found it broken. Does not wait for qemu. */
    public boolean awaitsMonitor() throws IOException {
        int[] info = new int[4];
        check(calls.virDomainGetControlInfo(domain, info, 0));
        return info[0] == CONTROL_ERROR ? info[1] == ERROR_OF_MONITOR : info[0] != CONTROL_OK;
    }

    /** For how long a migration may pause it. Waits for qemu. */
    public long maxDowntimeMs() throws IOException {
        LongByReference downtimeMs = new LongByReference();
        check(calls.virDomainMigrateGetMaxDowntime(domain, downtimeMs, 0));
        return downtimeMs.getValue();
    }

    /**
     * Migrates it to the libvirt of this URI, without a time limit.
     *
     * @param parameters by libvirt's names; each is a text or an {@link Integer}
     * @throws InterruptedIOException if somebody has aborted the migration
     */
    public DomainHandle migrate(String uri, Map<String, Object> parameters, int flags) throws IOException {
        PointerByReference typed = new PointerByReference();
        IntByReference count = new IntByReference();
        IntByReference room = new IntByReference();
        try {
            if (parameters.entrySet().stream()
                            .map(one -> one.getValue() instanceof Integer number
                                    ? calls.virTypedParamsAddInt(typed, count, room, one.getKey(), number)
                                    : calls.virTypedParamsAddString(
                                            typed, count, room, one.getKey(), (String) one.getValue()))
                            .anyMatch(code -> code < 0)
                    || calls.virDomainMigrateToURI3(domain, uri, typed.getValue(), count.getValue(), flags) < 0) {
                throw calls.virGetLastErrorCode() == ABORTED
                        ? new InterruptedIOException(calls.virGetLastErrorMessage())
                        : new IOException(calls.virGetLastErrorMessage());
            }
            return this;
        } finally {
            calls.virTypedParamsFree(typed.getValue(), count.getValue());
        }
    }

    /**
     * Why libvirt would not begin a migration with these flags. Without the flag for change protection, that phase only
     * checks the domain and leaves no job behind. Waits for qemu, which looks at each image.
     */
    public Optional<String> migrationRefusal(int flags) throws IOException {
        PointerByReference cookie = new PointerByReference();
        Pointer xml = calls.virDomainMigrateBegin3Params(domain, null, 0, cookie, new IntByReference(), flags);
        if (xml != null) {
            Native.free(Pointer.nativeValue(xml));
            Native.free(Pointer.nativeValue(cookie.getValue()));
            return Optional.empty();
        }
        if (!REFUSALS.contains(calls.virGetLastErrorCode())) {
            throw new IOException(calls.virGetLastErrorMessage());
        }
        return Optional.of(calls.virGetLastErrorMessage());
    }

    /** Asks its guest to shut down, by the means that these virDomainShutdownFlagValues name. Waits for qemu. */
    public void shutDown(int flags) throws IOException {
        check(calls.virDomainShutdownFlags(domain, flags));
    }

    /** Has qemu report the next write beyond this offset, once. Waits for qemu. */
    public boolean setWriteThreshold(String disk, long bytes) {
        return calls.virDomainSetBlockThreshold(domain, disk, bytes, 0) == 0;
    }

    /** qemu's answer to a QMP command; empty if libvirt does not pass it on. Waits for qemu. */
    public Optional<String> askMonitor(String command) {
        PointerByReference result = new PointerByReference();
        boolean isAnswered = QemuLibrary.CALLS.virDomainQemuMonitorCommand(domain, command, result, 0) >= 0;
        return isAnswered ? takeText(result.getValue()) : Optional.empty();
    }

    private static final class QemuLibrary {
        static final LibvirtCalls.Qemu CALLS = Native.load("libvirt-qemu.so.0", LibvirtCalls.Qemu.class);
    }

    /** The live definition; empty if it cannot be read. */
    public Optional<String> xml() {
        return takeText(calls.virDomainGetXMLDesc(domain, 0));
    }

    /** Reads and frees a text that libvirt has returned. */
    static Optional<String> takeText(@Nullable Pointer text) {
        Optional<String> read = Optional.ofNullable(text).map(found -> found.getString(0, "UTF-8"));
        Native.free(Pointer.nativeValue(text));
        return read;
    }

    private void check(int result) throws IOException {
        if (result < 0) {
            throw new IOException(calls.virGetLastErrorMessage());
        }
    }
}
