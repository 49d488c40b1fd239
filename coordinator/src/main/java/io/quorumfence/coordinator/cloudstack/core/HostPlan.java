package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Note;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Mark;
import io.quorumfence.model.HostId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** The calls, in order, that bring CloudStack's state of one host in line with the cell's. */
record HostPlan(HostId host, long incarnation, CloudHost cloud, Attempts attempts) {
    /** After these the host is declared without a mark: its VMs matter more than its automatic return. */
    private static final int MARK_TRIES = 3;

    /** A mark may be written this long after the reading that showed the host as enabled. */
    private static final long MARK_DELAY_SECONDS = 60;

    List<CloudCommand> forGoneHost() {
        if (cloud.isDegraded()) {
            return isDeclaredByAdministrator() ? handOver() : repeatInterruptedDeclaration();
        }
        if (cloud.isInMaintenance()) {
            return note("an administrator has put the host into " + cloud.resourceState());
        }
        boolean isConnected = Set.of("Up", "Rebalancing").contains(cloud.state());
        if (!isConnected && !Set.of("Disconnected", "Alert").contains(cloud.state())) {
            return note("CloudStack declares no host degraded in state " + cloud.state());
        }
        String why = "incarnation " + incarnation + " is proven gone";
        List<CloudCommand> calls = new ArrayList<>(marking(why));
        if (isConnected) {
            calls.add(call(Api.DISCONNECT, why));
        }
        calls.add(call(Api.DECLARE, why));
        return calls;
    }

    /** A degraded host's cloudstack-agent cannot connect, so the cancellation does not wait for it. */
    List<CloudCommand> forJoinedHost(Evictions evictions, long nowNs) {
        if (cloud.marks().isEmpty() || cloud.marks().stream().anyMatch(mark -> mark.incarnation() >= incarnation)) {
            return List.of();
        }
        String why = "the host has rejoined as incarnation " + incarnation;
        if (cloud.isDegraded()) {
            if (isDeclaredByAdministrator()) {
                return handOver();
            }
            return evictions.isCurrent(nowNs)
                    ? evictions.of(cloud).map(this::note).orElse(List.of(call(Api.CANCEL, why)))
                    : List.of();
        }
        // A slow server may yet carry out a declaration. It refuses one for a host that is Up.
        return cloud.isUp() || !cloud.isEnabled() ? unmark(why) : List.of();
    }

    /** A cancellation enables the host, so a disabled one gets no mark and stays degraded. */
    private List<CloudCommand> marking(String why) {
        if (!cloud.isEnabled()) {
            return unmark("an administrator has disabled the host");
        }
        Call mark = call(Api.MARK, why);
        boolean isMarked = cloud.marks().stream().anyMatch(known -> known.incarnation() == incarnation);
        return isMarked || attempts.count(mark) >= MARK_TRIES ? List.of() : List.of(mark);
    }

    /** The job first changes the state, then restarts VM after VM. A server that dies in between never resumes. */
    private List<CloudCommand> repeatInterruptedDeclaration() {
        Call cancel = call(Api.CANCEL, "CloudStack still counts VMs as running there, so it is declared again");
        boolean isInterrupted = !cloud.marks().isEmpty() && !cloud.hasJob() && cloud.runningVms() > 0;
        return isInterrupted && attempts.count(cancel) == 0 ? List.of(cancel) : List.of();
    }

    private boolean isDeclaredByAdministrator() {
        return cloud.marks().stream()
                .max(Comparator.comparingLong(Mark::atSeconds))
                .filter(mark -> cloud.declarations().stream()
                        .anyMatch(event -> !event.user().equals(mark.user())
                                && event.atSeconds() >= mark.atSeconds() - MARK_DELAY_SECONDS))
                .isPresent();
    }

    /** CloudStack purges old events, so the marks must go while the evidence is there. */
    private List<CloudCommand> handOver() {
        return unmark("an administrator has declared the host degraded");
    }

    private List<CloudCommand> unmark(String why) {
        return cloud.marks().stream()
                .<CloudCommand>map(mark -> new Call(Api.UNMARK, host, null, mark.id(), incarnation, why))
                .toList();
    }

    private Call call(Api api, String why) {
        return new Call(api, host, null, cloud.id(), incarnation, why);
    }

    private List<CloudCommand> note(String why) {
        return List.of(Note.noCall(host, why));
    }
}
