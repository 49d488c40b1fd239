package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.model.recovery.VmIntent.Stage;
import io.quorumfence.model.recovery.VmIntent.Target;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Ends the run of a VM that an operator wants off, and reports success only when no host can still start it. */
final class RequestedStop implements IntentHandler {
    private final TrackedIntent request;
    private final IntentBook book;
    private final VmId vm;
    private boolean hasOrdered;

    /** The hosts that have had this intent while they started nothing. A later run there is an owner's. */
    private final Set<HostId> bound = new HashSet<>();

    RequestedStop(TrackedIntent request, IntentBook book) {
        this.request = request;
        this.book = book;
        vm = request.vm;
    }

    @Override
    public void admit(Pass pass) {
        Optional<VmEntry> entry = pass.catalog.described(vm);
        Optional<VmEntry> running = entry.filter(pass::runs);
        Optional<String> objection = entry.isEmpty()
                ? Optional.of("no agent has published this VM")
                : running.flatMap(it -> objection(pass, it));
        if (running.isEmpty() && pass.facts.isListed(vm) && !hasPermitOfRecovery(pass)) {
            objection = Optional.of("it is just starting or ending; try again in a moment");
        }
        // A host that is off may have a later run that only its heartbeats hint at. The stop covers that too.
        boolean isKnown = running.isPresent()
                || pass.reports.keySet().containsAll(pass.facts.hosts().keySet());
        long run = isKnown ? pass.catalog.lastRun(vm) : pass.catalog.newestStamp(vm);
        objection.ifPresentOrElse(
                why -> request.block(why, pass.nowNs),
                () -> request.accept(request.asked, new Target(run, running.isPresent(), List.of()), pass.nowNs));
    }

    private Optional<String> objection(Pass pass, VmEntry entry) {
        HostId host = entry.at().host();
        if (pass.facts.mayBeDown(entry)) {
            return Optional.of(host + " is silent and may still run it; to keep it from restarting, run qf vm forget "
                    + entry.profile().name());
        }
        if (!pass.reports.containsKey(host)) {
            return Optional.of("the agent of " + host + " does not answer; use virsh there");
        }
        return Optional.of("it is migrating; wait for that, or abort it with virsh domjobabort")
                .filter(any -> pass.isMigrating(entry) && request.asked.goal() == Goal.SHUT_DOWN);
    }

    @Override
    public void check(Pass pass) {
        VmEntry entry = pass.catalog.described(vm).orElse(null);
        if (entry == null || entry.state() != VmEntry.State.STOPPED) {
            return;
        }
        // Nothing restarts a run that has ended as stopped.
        boolean hasEndedIt = request.intent().target().wasRunning() && !request.isOvertaken(pass);
        Optional<HostId> starter = hasEndedIt
                ? Optional.empty()
                : request.mayStart(pass, false)
                        .or(() -> request.mayStart(pass, true).filter(any -> replacesStart(pass)));
        Optional<HostId> silent = hasEndedIt ? Optional.empty() : silentHolder(pass, entry);
        if (starter.isPresent()) {
            request.advances(starter.get() + " has not confirmed that it will not start the VM");
        } else if (silent.isPresent()) {
            String why = "it is off by the catalog, but it is defined on " + silent.get()
                    + ", whose agent does not answer; check it with virsh there";
            // The proof of a suspected host settles it.
            if (pass.facts.host(silent.get()).health() == CellFacts.Health.SUSPECTED) {
                request.advances(why);
            } else {
                request.block(why, pass.nowNs);
            }
        } else if (pass.facts.isListed(vm)) {
            request.advances("a host still lists it");
        } else if (hasEndedIt || request.intent().stage() == Stage.OPEN) {
            request.succeed(entry.at().host(), "", pass.nowNs);
        }
    }

    /** A living host on which the owner may have started the VM unseen. */
    private Optional<HostId> silentHolder(Pass pass, VmEntry entry) {
        return TrackedIntent.livingHosts(pass)
                .filter(host -> !pass.reports.containsKey(host))
                .filter(host -> entry.home().equals(host)
                        || pass.catalog.usableCopies(vm).stream()
                                .anyMatch(copy -> copy.host().equals(host)))
                .findFirst();
    }

    /** A coordinator beyond a cut network may still pursue that start. */
    private boolean replacesStart(Pass pass) {
        return book.since(0, pass.nowNs).stream()
                .anyMatch(row -> row.intent().vm().equals(vm)
                        && row.intent().goal() == Goal.START
                        && row.intent().stage() != Stage.DONE
                        && row.ageMs() < row.intent().wish().deadlineMs());
    }

    /** {@link Intents} has a run forgotten that is down. */
    @Override
    public void pursue(Pass pass) {
        if (!request.isOvertaken(pass)) {
            pass.reports.keySet().stream().filter(request::isConfirmedBy).forEach(bound::add);
        }
        VmEntry entry =
                pass.catalog.vm(vm).filter(any -> !pass.catalog.isStopped(vm)).orElse(null);
        if (entry == null) {
            return;
        }
        if (request.isOvertaken(pass)) {
            // An owner's start can use a permit that recovery has left open.
            boolean mayBeRecoverys = !request.intent().target().wasRunning()
                    && hasPermitOfRecovery(pass)
                    && !bound.contains(entry.at().host());
            if (mayBeRecoverys) {
                // The start that this intent replaces was too far on.
                request.change(request.intent().with(new Target(entry.run(), true, List.of())), pass.nowNs);
            } else {
                request.block("it has moved or was started again meanwhile; repeat the command", pass.nowNs);
            }
        } else if (pass.runs(entry)
                && (entry.run() == request.intent().target().run()
                        || !request.intent().target().wasRunning())) {
            boolean destroys = request.asked.goal() == Goal.STOP;
            request.advances(objection(pass, entry).orElseGet(() -> "its guest is being shut down" + trouble(pass)));
            // The agent saves and logs each order that has another deadline.
            if (destroys || !hasOrdered || !pass.isStoppedByOperator(entry)) {
                hasOrdered = true;
                request.repeat(
                        pass,
                        new RecoveryCommand.Tell<>(
                                entry.at().host(),
                                StopCalls.STOP,
                                new StopCalls.Stop(
                                        vm, entry.at(), destroys ? 0 : request.leftMs(pass.nowNs), destroys, null)));
            }
        } else {
            request.advances("it is down, and no agent has recorded yet that it stays off");
        }
    }

    private boolean hasPermitOfRecovery(Pass pass) {
        return pass.facts.permits().stream()
                .anyMatch(permit ->
                        permit.vm().equals(vm) && permit.requestId().startsWith(RecoveryCalls.REQUEST_PREFIX));
    }

    private String trouble(Pass pass) {
        return VmStatuses.libvirtSays(pass.catalog
                .vm(vm)
                .flatMap(pass::asked)
                .map(StopCalls.Asked::trouble)
                .orElse(""));
    }

    @Override
    public boolean settle(Pass pass) {
        boolean isAsked =
                pass.catalog.vm(vm).filter(pass::isStoppedByOperator).isPresent() && !request.isOvertaken(pass);
        return request.hasTakenEffect(pass.nowNs) && (!isAsked || request.leftMs(pass.nowNs) < 0);
    }

    @Override
    public String overdue(Pass pass) {
        return pass.catalog
                .vm(vm)
                .filter(entry -> pass.runs(entry) && objection(pass, entry).isEmpty())
                .map(entry -> request.asked.goal() == Goal.STOP
                        ? "libvirt has not ended it; check it with virsh there" + trouble(pass)
                        : "its guest has not shut down within "
                                + Phrases.roughly(request.asked.deadlineMs()) + "; qf vm stop "
                                + entry.profile().name() + " forces it, and loses its unsaved data")
                .orElse(request.progress());
    }
}
