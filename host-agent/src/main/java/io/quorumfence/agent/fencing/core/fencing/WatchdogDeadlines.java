package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.Terms;
import io.quorumfence.model.message.Markers;
import java.util.Optional;

/**
 * What this host alone can tell of a silent host's watchdog deadline, from its terms and its last renewal. The proof by
 * time builds on it, and operators and refused starts are told the estimate.
 */
final class WatchdogDeadlines {
    private static final String UNARMED = Markers.UNARMED + " its watchdog was not armed at its last heartbeat";

    private final FencingContext s;

    WatchdogDeadlines(FencingContext s) {
        this.s = s;
    }

    /** An estimate for the gate and for operators. It lacks the peers' promises, so it proves nothing. */
    WatchdogDeadline status(HostId host, Incarnation incarnation) {
        Optional<Terms> terms = s.detector.terms(host, incarnation).map(ShownTerms::terms);
        Optional<String> missing = missing(host, terms);
        if (missing.isPresent()) {
            return WatchdogDeadline.none(missing.get(), terms);
        }
        return new WatchdogDeadline(
                true,
                lastRenewalNs(host, incarnation) + takeoverNs(terms.get()),
                "estimated by this host alone",
                terms);
    }

    /** Why time proves nothing under these terms; empty when it does. */
    Optional<String> missing(HostId host, Optional<Terms> terms) {
        if (terms.isEmpty()) {
            return Optional.of("terms-unknown: no heartbeat has been seen since it joined");
        }
        Terms t = terms.get();
        if (!t.action().isEnforceable()) {
            return Optional.of(unenforced(t.action()));
        }
        if (!t.watchdog().isCounted() || t.watchdogNs() == 0) {
            return Optional.of("no-watchdog: the host has no watchdog");
        }
        if (t.promisesIdleEnd() && !holdsProtectedVm(host)) {
            return Optional.empty();
        }
        return t.armed() ? Optional.empty() : Optional.of(UNARMED);
    }

    /** An enforcing host starts a VM only under a permit in the record, and gets none while it is claimed. */
    private boolean holdsProtectedVm(HostId host) {
        return s.replica.permits().stream()
                .anyMatch(permit -> permit.stage() == PermitStage.REDEEMED
                        && permit.destination().equals(host)
                        && !s.replica.spares(permit.vm()));
    }

    long takeoverNs(Terms terms) {
        return TakeoverTime.ns(terms, s.config.rhoPpm());
    }

    /** The latest moment at which a storage, or this host, may have renewed the host's lease. */
    long lastRenewalNs(HostId host, Incarnation incarnation) {
        return Math.max(lastOnStorages(host, incarnation), ownAck(host));
    }

    /** The latest change any worker showed; a worker that never showed this incarnation says nothing. */
    private long lastOnStorages(HostId host, Incarnation incarnation) {
        long last = Timing.NEVER;
        for (WorkerState worker : s.workers.all()) {
            Sighting sighting = worker.sighting(host);
            if (sighting != null) {
                last = Math.max(last, sighting.renewedBeforeNs(incarnation));
            }
        }
        return last;
    }

    /** Rule 2: an earlier process of this host may have acknowledged it until this one began. */
    private long ownAck(HostId host) {
        PeerView peer = s.peers.get(host);
        return Math.max(s.facts.processStartNs(), peer == null ? Timing.NEVER : peer.acknowledgedNs());
    }

    /** Why time proves nothing for a host that published this action. */
    private static String unenforced(SelfFenceAction action) {
        return "action-not-enforced: "
                + switch (action) {
                    case SHADOW -> "waiting cannot prove its VMs stopped; mode is shadow";
                    case DISARMED -> "waiting cannot prove its VMs stopped; its reaction is switched off";
                    case COOLDOWN -> "waiting cannot prove its VMs stopped; it is in its self-fencing cooldown";
                    default ->
                        "waiting cannot prove its VMs stopped, so there is no permit by time ever; selfFence.action is "
                                + action.word();
                };
    }
}
