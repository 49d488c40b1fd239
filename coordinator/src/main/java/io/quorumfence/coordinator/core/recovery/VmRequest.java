package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.intent.Request;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import java.util.Optional;

/** A start or a move of a stopped VM, as release 0.5 shows an intent to its callers. */
public final class VmRequest {

    /**
     * What the operator has asked for.
     *
     * @param starts false to move the definition only
     * @param host empty for the best one
     * @param from the host whose definition to use; empty for the latest
     * @param force start it although its definition may be out of date
     */
    public record Wish(VmId vm, boolean starts, Optional<HostId> host, Optional<HostId> from, boolean force) {}

    /**
     * How a request has ended. Nothing follows from it afterwards.
     *
     * @param host where the VM now is; empty if the request has failed
     */
    public record Outcome(Optional<HostId> host, String code, String detail) {}

    private final Request request;

    VmRequest(Request request) {
        this.request = request;
    }

    public Wish wish() {
        VmIntent.Wish wish = request.asked;
        return new Wish(
                request.intent().vm(),
                wish.goal() == VmIntent.Goal.START,
                Optional.ofNullable(wish.host()),
                Optional.ofNullable(wish.from()),
                wish.force());
    }

    public Optional<Outcome> outcome() {
        return request.outcome().map(end -> new Outcome(Optional.ofNullable(end.host()), end.code(), end.detail()));
    }

    /** What an open request waits for. */
    public String progress() {
        return request.progress();
    }
}
