package io.quorumfence.agent.fencing.core;

import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.record.CellRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells the disk watch whether it may resume or stop a VM or reset the host, from what the loop has published. */
record PublishedDiskFacts(CoreView view, Verdicts verdicts, boolean hasLease) implements DiskFacts {
    @Override
    public boolean isDisabled() {
        return view.cellSwitch().isDisabled();
    }

    @Override
    public Optional<String> whyNoReset(List<VmId> hanging) {
        return ResetDesk.whyNotFor(hanging, view.vms().listed(), view::spares).or(verdicts::noReset);
    }

    @Override
    public Optional<String> whyNoStop(VmId vm) {
        return view.spares(vm) ? verdicts.noStopOfIgnored() : verdicts.noStop();
    }

    @Override
    public boolean isStopped(VmId vm) {
        return verdicts.stopped().contains(vm);
    }

    @Override
    public boolean mayStillWrite(VmId vm) {
        return verdicts.mayWrite().contains(vm);
    }

    @Override
    public boolean mayResume(VmId vm) {
        return hasLease
                && permitsOfLiving(vm)
                        .filter(permit -> permit.isOpen() && !permit.isMove())
                        // After a migration, the source's older permit stays open until it can end it.
                        .max(Comparator.comparingLong(Permit::id))
                        .map(permit -> permit.destination().equals(view.config().host()))
                        .orElse(true);
    }

    @Override
    public boolean isOnAnotherHost(VmId vm) {
        return permitsOfLiving(vm)
                .filter(permit -> permit.stage() == PermitStage.REDEEMED)
                .map(Permit::destination)
                .anyMatch(host -> !host.equals(view.config().host()));
    }

    @Override
    public boolean takesVms() {
        return hasLease && verdicts.takesVms();
    }

    @Override
    public Optional<PeerObservation.VmsReported> report(boolean isEmptying) {
        return (isEmptying ? verdicts.reportIfEmptying() : verdicts.report()).filter(any -> hasLease);
    }

    @Override
    public Optional<CellRecord> recordFor(PeerObservation.VmsReported report) {
        return view.known();
    }

    /** The VM's permits for hosts that are not proven gone. */
    private Stream<Permit> permitsOfLiving(VmId vm) {
        return view.known().stream()
                .flatMap(record -> record.permits().stream()
                        .filter(permit -> permit.vm().equals(vm))
                        .filter(permit -> record.host(permit.destination())
                                .filter(record::isOver)
                                .isEmpty()));
    }
}
