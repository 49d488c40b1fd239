package io.quorumfence.agent.host;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import io.quorumfence.model.VmId;
import java.util.Objects;
import java.util.Optional;

/** A domain in a list or an event, valid only during the call that passes it. Its fields cost no call to the daemon. */
public final class DomainHandle {
    private static final int UUID_TEXT_ROOM = 37;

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
        return new DomainStatus(vm, id, DomainStatus.State.of(state.getValue()), reason.getValue());
    }

    /** The live definition; empty if it cannot be read. */
    public Optional<String> xml() {
        Pointer text = calls.virDomainGetXMLDesc(domain, 0);
        Optional<String> xml = Optional.ofNullable(text).map(found -> found.getString(0, "UTF-8"));
        Native.free(Pointer.nativeValue(text));
        return xml;
    }
}
