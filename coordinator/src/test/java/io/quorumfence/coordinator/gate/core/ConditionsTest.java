package io.quorumfence.coordinator.gate.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.notify.core.CellReport;
import io.quorumfence.coordinator.notify.core.Notifier;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Severity;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The one condition of each host and VM in a cell without recovery, and where its alerts are filed. */
class ConditionsTest {
    private final GateBench bench = new GateBench();
    private final CellConditions conditions = new CellConditions(TimeUnit.NANOSECONDS::toMillis);

    private CellPicture picture() {
        bench.passMs(4_000).statuses();
        return conditions.next(bench.view(), Optional.empty(), Risks.NONE, new CoordinatorCensus(List.of()), List.of());
    }

    private static HostCondition host(CellPicture picture, HostDouble host) {
        return requireNonNull(picture.hosts().get(host.id));
    }

    private static VmCondition vm(CellPicture picture) {
        return requireNonNull(picture.vms().get(GateBench.VM));
    }

    private void raise(HostDouble by, String code, String text, @Nullable HostDouble about, VmId... vms) {
        by.alerts.add(new AgentStatus.Alert(code, text, 0, about == null ? null : about.id, List.of(vms)));
    }

    @Test
    void aVmIsFollowedFromTheFailureOfItsHostToItsStartElsewhere() {
        assertThat(picture().status().summary()).containsExactly("All 3 hosts are up. 1 VM is running.");

        bench.silent.add(bench.h1.id);
        assertThat(host(picture(), bench.h1).state()).isEqualTo(HostState.UNREACHABLE);
        assertThat(vm(picture()).state()).isEqualTo(VmState.UNKNOWN);
        assertThat(picture().status().incidents()).isEmpty();

        bench.h2.sees(bench.h1).aged(14_000L, 14_000L).suspected().time(true, "armed", 11_000L);
        bench.h3.sees(bench.h1).aged(14_000L, 14_000L).suspected();
        assertThat(picture().status().summary())
                .containsExactly("h1 failed 14 s ago. 1 VM can start elsewhere in about 11 s.");

        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        assertThat(picture().status().summary()).containsExactly("h1 failed 18 s ago and is fenced. 1 VM is down.");
        assertThat(vm(picture()).code()).isEqualTo("recovery-off");
        assertThat(picture().status().verdict()).isEqualTo(Health.CRITICAL);

        bench.record.permit(7, "r", GateBench.VM, "h1", bench.h2, PermitStage.GRANTED);
        assertThat(vm(picture()))
                .extracting(VmCondition::state, VmCondition::destination)
                .containsExactly(VmState.RESTARTING, "h2");

        bench.h2.vms.add(GateBench.VM);
        bench.h2.vmState = "paused";
        assertThat(picture().status().summary().get(0)).endsWith("is fenced. 1 VM is restarting.");
        assertThat(picture().status().verdict()).isEqualTo(Health.CRITICAL);

        bench.h2.vmState = "running";
        assertThat(picture().status().summary().get(0)).endsWith("is fenced. 1 VM moved.");

        bench.h2.vmState = "paused";
        assertThat(vm(picture()).state()).as("its owner paused it on h2").isEqualTo(VmState.PAUSED);

        bench.h2.vmState = "running";
        picture();
        bench.h2.vms.clear();
        assertThat(picture().vms()).as("its owner stopped it on h2").isEmpty();
    }

    @Test
    void aVmThatItsAgentStoppedForItsDiskIsDownUntilTheCloudRestartsIt() {
        picture();
        raise(bench.h1, "vms-without-storage", "It was stopped here", bench.h1, GateBench.VM);
        bench.h1.vms.clear();
        assertThat(picture().status().summary()).anyMatch(line -> line.contains("1 VM is down"));

        bench.h2.vms.add(GateBench.VM);
        assertThat(vm(picture()))
                .extracting(VmCondition::state, VmCondition::host)
                .containsExactly(VmState.RUNNING, "h2");

        bench.h2.vms.clear();
        assertThat(picture().vms()).as("its owner stopped it on h2").isEmpty();
    }

    @Test
    void anIncidentKeepsItsIdAndIsPlannedOnceTheHostHasRecordedItsShutdown() {
        bench.suspectedByAll(5_000);
        assertThat(picture().status().incidents().get(0))
                .extracting(Incident::id, Incident::planned, Incident::vmIds)
                .containsExactly("h1-1", false, List.of(GateBench.VM.toString()));

        bench.record.claim(1, bench.h1, 1, "h1", ClaimStage.PROVEN);
        assertThat(picture().status().incidents().get(0))
                .extracting(Incident::id, Incident::planned)
                .containsExactly("h1-1", true);
    }

    @Test
    void aShutdownThatTheAgentAnnouncedIsPlannedAlthoughTheHostMustBeFenced() {
        bench.h1.shuttingDown = true;
        picture();
        bench.suspectedByAll(5_000);
        Incident incident = picture().status().incidents().get(0);
        assertThat(incident.planned()).isTrue();
        assertThat(incident.headline()).startsWith("h1 was shut down");
        assertThat(CellReport.of(picture()).shuttingDown()).containsExactly("h1");
    }

    @Test
    void twoRunningVmsWithOneNameRaiseAnAlert() {
        bench.h2.vms.add(new VmId(new UUID(1, 1)));
        assertThat(picture().status().alerts()).as("one may replace the other").isEmpty();
        assertThat(picture().status().headline())
                .startsWith("2 VMs are named vm: ")
                .contains(" on h1", " on h2");
    }

    @Test
    void aCloudThatHasNotBeenReadSurvivesNothing() {
        picture();
        var status = conditions
                .next(bench.view(), Optional.empty(), Risks.UNCHECKED, new CoordinatorCensus(List.of()), List.of())
                .status();

        assertThat(status.verdict()).isEqualTo(Health.DEGRADED);
        assertThat(status.headline()).contains("would not recover", "has yet to check");
    }

    @Test
    void shadowModeAdvisesNoConfirmationWhichItWouldRefuse() {
        for (HostDouble host : List.of(bench.h1, bench.h2, bench.h3)) {
            host.ownTerms = new StatusMessage.Terms("shadow", 6_000, 1_000, 2_000, "none", false, 2_000);
        }
        bench.suspectedByAll(14_000);

        assertThat(picture().status().nextStep()).startsWith("No host fences it in shadow mode.");
    }

    @Test
    void anIncidentEndsWhenItsHostIsBack() {
        bench.suspectedByAll(5_000);
        assertThat(picture().status().incidents()).hasSize(1);

        bench.silent.clear();
        bench.everybodySeesEverybody();
        assertThat(picture().status().incidents()).isEmpty();
        assertThat(picture().status().verdict()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void aHostThatFencesItselfKeepsTheVmsThatItNoLongerLists() {
        picture();
        bench.h1.phase = AgentPhase.LATCHED;
        bench.vmEnded();

        CellPicture picture = picture();
        assertThat(host(picture, bench.h1).state()).isEqualTo(HostState.LEASE_LOST);
        assertThat(picture.status().summary())
                .containsExactly(
                        "h1 lost its lease 4 s ago and is fencing itself. 1 VM can start elsewhere once it is fenced.");
    }

    @Test
    void aHostWhoseAgentIsAwayHasNotFailed() {
        picture();
        bench.silent.add(bench.h1.id);
        raise(bench.h2, "agent-away", "h1 has no running agent", bench.h1);
        raise(bench.h3, "agent-away", "h1 has had no running agent for a while", bench.h1);

        CellPicture picture = picture();
        assertThat(host(picture, bench.h1).state()).isEqualTo(HostState.AGENT_AWAY);
        assertThat(vm(picture).state()).isEqualTo(VmState.UNKNOWN);
        assertThat(picture.status().incidents()).isEmpty();
        assertThat(picture.status().verdict()).isEqualTo(Health.DEGRADED);
        assertThat(picture.status().alerts()).singleElement().satisfies(alert -> {
            assertThat(alert.host()).isEqualTo("h1");
            assertThat(alert.raisedBy()).containsExactly("h2", "h3");
        });
        assertThat(host(picture, bench.h2).alerts()).isEmpty();
    }

    @Test
    void anAlertOfALaterReleaseShowsAtItsHostAndItsVmByName() {
        raise(
                bench.h1,
                "from-a-later-release",
                "VM " + GateBench.VM + " reads /vm/" + GateBench.VM + ".img",
                bench.h1,
                GateBench.VM);

        CellPicture picture = picture();
        assertThat(vm(picture).alerts())
                .extracting(Alert::line)
                .containsExactly("h1: VM vm reads /vm/" + GateBench.VM + ".img.");
        assertThat(host(picture, bench.h1).alerts())
                .isEqualTo(picture.status().alerts())
                .hasSize(1);
    }

    @Test
    void anOlderAgentsAlertIsAboutItsOwnHostUnlessItOnlyRelaysIt() {
        raise(bench.h2, "certificate", "expires soon", null);
        raise(bench.h2, "recovery-held", "VMs are held: db", null);
        raise(bench.h3, "recovery-held", "VMs are held: db", null);

        assertThat(picture().problems())
                .containsExactly("VMs are held: db. [recovery-held]", "h2: expires soon. [certificate]");
    }

    @Test
    void aHostThatOnlyAPeerMissesIsCutOffAndKeepsItsVms() {
        bench.h2.sees(bench.h1).aged(5_000L, 5_000L).suspected();
        raise(bench.h2, "host-suspected", "no heartbeat from h1", null);

        CellPicture picture = picture();
        assertThat(picture.problems())
                .containsExactly("h1 answers the coordinator, but its heartbeats do not reach h2.");
        assertThat(vm(picture).state()).isEqualTo(VmState.RUNNING);
    }

    @Test
    void aCommandNamesAVmByItsUuidIfAShellWouldInterpretItsName() {
        String remedy = "Start the VM on HOST, or run qf vm retry VM.";
        assertThat(Remedies.filled(remedy, bench.h1.id, List.of(new VmRef("id", "db-1"))))
                .isEqualTo("Start the VM on h1, or run qf vm retry db-1.");
        assertThat(Remedies.filled(remedy, null, List.of(new VmRef("id", "a; $(b)"))))
                .endsWith("qf vm retry id.");
    }

    @Test
    void aRestartedVmIsRecoveredOnlyOnceItCanWrite() {
        Notifier notifier = new Notifier(
                new Notifier.Self("c", "c", "c", 0),
                List.of(new Notifier.Route("mail", Severity.WARNING, false)),
                ms -> "T",
                bench.nowNs);
        List<String> mails = new ArrayList<>();
        IntConsumer looks = count -> IntStream.range(0, count).forEach(look -> {
            for (Notifier.Send send : notifier.step(CellReport.of(picture()), look, bench.nowNs)) {
                mails.add(send.notices().get(0).content().title()
                        + send.notices().get(0).content().lines());
                notifier.sent(send, new Notifier.Result(true, ""), look);
            }
        });
        looks.accept(10);
        bench.suspectedByAll(5_000);
        looks.accept(5);
        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
        bench.h2.vms.add(GateBench.VM);
        bench.h2.awaitsWrite = true;
        looks.accept(10);
        assertThat(mails).singleElement().asString().startsWith("h1 failed with 1 VM");

        bench.h2.awaitsWrite = false;
        raise(bench.h2, "vm-disk-failed", "Disk vda returns errors", bench.h2, GateBench.VM);
        looks.accept(10);
        assertThat(picture().status().summary())
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("1 VM cannot write: vm. Disk vda returns errors."),
                        line -> assertThat(line).endsWith("1 VM moved. 1 VM cannot write."));
        assertThat(mails)
                .noneMatch(mail -> mail.contains("running again"))
                .anyMatch(mail -> mail.contains("vm is down: It is on h2, but cannot write. Disk vda returns errors."));

        bench.h2.alerts.clear();
        looks.accept(5);
        assertThat(mails).last().asString().startsWith("h1 failed, 1 VM is running again");
        assertThat(conditions.changes())
                .filteredOn(change -> "h1-1".equals(change.incident()) && change.vm() != null)
                .extracting(change -> change.kind())
                .containsExactly("vm-ended", "vm-moved", "vm-down", "vm-up");
    }

    @Test
    void theHeartbeatOfAHostThatOnlyThisCoordinatorMissesShowsARestart() {
        bench.suspectedByAll(5_000);
        picture();
        bench.record.claim(1, bench.h1, 1, "h3", ClaimStage.PROVEN);
        bench.silent.add(bench.h2.id);
        bench.h3.sees(bench.h2).lists(true, GateBench.VM);

        assertThat(picture().status().summary().get(0)).endsWith("is fenced. 1 VM moved.");
    }

    @Test
    void aDeathOnSlowStorageIsReportedNoLaterThanTheFirstAlertOfItsStall() {
        List.of(bench.h2, bench.h3)
                .forEach(
                        host -> host.storages = List.of(new StatusMessage.Storage("s1", "busy", 100L, 900L, null, "")));
        picture();
        bench.powerLost(6_000);
        bench.h2.storageRenewalAgeMs = 6_000;
        bench.h3.storageRenewalAgeMs = 6_000;
        assertThat(picture().status().incidents())
                .as("its heartbeat may be on its way")
                .isEmpty();

        raise(bench.h2, "storage-majority-lost", "h2 gets no answer", bench.h2);
        CellPicture picture = picture();
        assertThat(picture.status().incidents()).extracting(Incident::id).containsExactly("h1-1");
        assertThat(picture.status().alerts()).isEmpty();
    }

    @Test
    void theHangingDisksOfNinetyVmsAreOneAlert() {
        IntStream.range(0, 90)
                .forEach(vm -> raise(
                        bench.h2, "vm-disk-hangs", "Disk " + vm + " hangs.", bench.h2, new VmId(new UUID(1, vm))));
        assertThat(picture().status().alerts()).singleElement().satisfies(alert -> {
            assertThat(alert.text()).isEqualTo("Disk 0 hangs. 89 more VMs on h2 have the same alert.");
            assertThat(alert.vms()).hasSize(90);
        });
    }

    @Test
    void anAgentWithoutTheRecordSaysNothingOfItsPeers() {
        bench.recordFrozen.add(bench.h2.id);
        bench.h2.record = null;
        raise(bench.h2, "network-lost", "h3 is not heard", bench.h3);

        CellPicture picture = picture();
        assertThat(picture.status().alerts()).isEmpty();
        assertThat(picture.view().assessment(bench.h3.id).views())
                .extracting(CellView.ObserverView::observer)
                .containsExactly(bench.h1.id);
    }

    @Test
    void aDeathExplainsTheHangOfASurvivorsVmButNotThatOfARestartedOne() {
        VmId other = VmId.of("22222222-2222-3333-4444-555555555555");
        picture();
        bench.suspectedByAll(1_000);
        raise(bench.h2, "vm-disk-hangs", "restarted", bench.h2, GateBench.VM);
        raise(bench.h3, "vm-disk-hangs", "survivor", bench.h3, other);

        assertThat(picture().status().alerts()).extracting(Alert::text).containsExactly("restarted.");
    }
}
