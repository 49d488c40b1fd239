package io.quorumfence.agent.recovery.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.record.PermitBasis;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Checks a VM's files while its direct permit is being decided, instead of after the order. The request shows that the
 * VM's host is proven gone, so nothing writes them any more. One thread at a time, like {@link RecoveryCore}.
 *
 * @param <T> the adapter's handle of a check that has begun
 */
public final class EarlyChecks<T> {
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int AT_ONCE = 64;

    private record Begun<T>(PermitBasis basis, VmEntry entry, long sinceNs, T handle) {}

    private final HostId self;
    private final Map<VmId, Begun<T>> begun = new HashMap<>();

    public EarlyChecks(HostId self) {
        this.self = self;
    }

    /**
     * Takes a request for a permit that has reached this agent. Those of several coordinators share one check.
     *
     * @param begin starts the check, and does not wait for it
     */
    public void asked(GrantAsked asked, VmStarter starter, Function<StartStep.Check, T> begin, long nowNs) {
        begun.values()
                .removeIf(one -> nowNs - one.sinceNs() > VALID_NS
                        || (one.entry().vm().equals(asked.vm()) && !one.basis().equals(asked.basis())));
        if (RecoveryCalls.isDirect(asked.requestId())
                && asked.destination().equals(self)
                && asked.basis() instanceof PermitBasis.ProvenClaim proof
                && begun.size() < AT_ONCE
                && !begun.containsKey(asked.vm())) {
            starter.unordered(asked.vm())
                    .filter(entry -> entry.at().host().equals(asked.lastHost()))
                    .ifPresent(entry -> starter.checkOf(entry, Optional.of(proof.token()))
                            .map(begin)
                            .ifPresent(handle -> begun.put(asked.vm(), new Begun<>(proof, entry, nowNs, handle))));
        }
    }

    /** The check that stands for this order's {@link StartStep.Check}, once, if the VM's entry is still the same. */
    public Optional<T> take(RecoveryCalls.Start order, VmStarter starter, long nowNs) {
        return Optional.ofNullable(begun.remove(order.vm()))
                .filter(one -> nowNs - one.sinceNs() <= VALID_NS && one.entry().equals(starter.entryOf(order)))
                .map(Begun::handle);
    }
}
