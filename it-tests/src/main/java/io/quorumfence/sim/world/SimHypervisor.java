package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.GuestStates;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.sim.world.SimRecoveryProcess.End;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Carries out one agent process's commands about VMs and guests on the simulated host. */
final class SimHypervisor {

    private static final long ACTION_NS = 50 * SimCell.MILLI;
    private static final long CHECK_NS = 20 * SimCell.MILLI;
    private static final long PROBE_NS = 5_000 * SimCell.MILLI;
    private static final long REDEEM_NS = 300_000 * SimCell.MILLI;
    private static final long SILENCE_NS = 5_000 * SimCell.MILLI;
    private static final long HUNG_NS = 500 * SimCell.MILLI;

    final SimScans scans;
    private final SimRecoveryProcess process;
    private final SimHost host;
    private final SimRecovery recovery;
    private final SimDomains domains;
    private List<Object> assessed = List.of();
    private List<RecoveryCalls.Finding> findings = List.of();

    SimHypervisor(SimRecoveryProcess process, SimRecovery recovery) {
        this.process = process;
        this.recovery = recovery;
        host = process.host;
        domains = recovery.domains(host);
        scans = new SimScans(host, recovery);
        serveScans();
        serveStarts();
        serveHealth();
        recovery.qemus.serve(process, recovery);
    }

    private void serveScans() {
        process.serve(HostCommand.ListVms.class, (any, end) -> {
            process.hasScanned = true;
            whenAnswering(() -> end.with(scans.list()));
        });
        process.answer(HostCommand.Describe.class, scans::describe);
        process.run(HostCommand.Probe.class, any -> {});
        process.answer(HostCommand.Assess.class, it -> assess(it.vms()));
        process.answer(
                HostCommand.FindCrash.class,
                it -> Optional.of(List.<Definition.SealedFile>of())
                        .filter(any -> !host.vms.isActive(it.run().vm())
                                && host.vms.endOf(it.run().vm()) == VmEntry.State.CRASHED));
        process.serve(HostCommand.Apply.class, (it, end) -> process.after(ACTION_NS, () -> apply(it.action(), end)));
        process.answer(HostCommand.DropCheckpoints.class, any -> List.of());
    }

    private void serveStarts() {
        process.answer(HostCommand.Connect.class, any -> 0L);
        process.run(HostCommand.Disconnect.class, any -> {});
        process.run(HostCommand.LookAhead.class, any -> {});
        process.serve(
                HostCommand.LookAtImages.class,
                (it, end) -> process.after(CHECK_NS, () -> end.with(recovery.images.look(host, it.question()))));
        process.serve(HostCommand.CheckStart.class, (check, end) -> {
            HostCommand.Checked found = new HostCommand.Checked(
                    scans.views(check.parts()),
                    recovery.images.overlayOn(host, check.parts(), check.leftovers(), check.known()));
            process.after(CHECK_NS + recovery.checkDelayNs, () -> end.with(found));
        });
        process.serve(
                HostCommand.Redeem.class,
                (it, end) -> process.after(
                        recovery.redeemPauseNs,
                        () -> host.cell.calls.local(
                                host,
                                REDEEM_NS,
                                id -> new RequestObservation.RedeemAsked(id, it.permit(), it.vm()),
                                reply -> process.after(0, () -> end.with(refusal(reply))))));
        process.run(
                HostCommand.EndPermit.class,
                it -> host.cell.calls.local(
                        host,
                        SimCalls.TIMEOUT_NS,
                        id -> new RequestObservation.EndAsked(id, it.permit(), it.isIdle()),
                        any -> {}));
        process.serve(HostCommand.Launch.class, (it, end) -> launch(it.launch(), end));
        process.answer(HostCommand.ReadImages.class, it -> {
            try {
                return it.images().read();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        process.answer(HostCommand.FindChangedVms.class, any -> List.of());
        process.answer(
                HostCommand.ReadRivals.class,
                it -> it.rivals().stream()
                        .flatMap(rival -> domains.running(rival.vm()).stream())
                        .collect(Collectors.toMap(VmSpec::vm, recovery.images::parts)));
    }

    private void serveHealth() {
        SimGuests guests = recovery.guests;
        Predicate<VmId> isStalled = vm -> guests.is(vm, SimGuests.Condition.DISK_STALLED);
        process.answer(
                HostCommand.RunHealthCommand.class, any -> new HostCommand.Health(recovery.hardware.verdict(host), ""));
        process.answer(HostCommand.ReadLinks.class, any -> recovery.hardware.links(host));
        process.serve(
                HostCommand.ReadGuests.class,
                (any, end) -> whenAnswering(() -> end.with(new HostCommand.GuestsSeen(
                        guests.panics(host), isStalled, host.vms.all().stream().anyMatch(isStalled)))));
        process.serve(HostCommand.AskGuest.class, (it, end) -> {
            Supplier<GuestStates.Answer> answer =
                    () -> guests.ask(host, it.ask().vm(), it.ask().id());
            boolean isSilent = answer.get().reply() == GuestStates.Reply.SILENT;
            process.after(isSilent ? SILENCE_NS : SimCell.MILLI, () -> end.with(answer.get()));
        });
        process.run(
                HostCommand.ResetGuest.class, it -> guests.reset(host, it.ask().vm()));
    }

    private void whenAnswering(Runnable call) {
        if (host.vms.libvirtHangs) {
            process.after(HUNG_NS, () -> whenAnswering(call));
        } else {
            call.run();
        }
    }

    private HostCommand.Assessment assess(List<VmEntry> vms) {
        boolean hasOtherExport = domains.otherExportNs <= host.cell.time.nowNs() - PROBE_NS;
        List<Object> inputs = List.of(vms, hasOtherExport, Map.copyOf(domains.facts));
        if (!inputs.equals(assessed)) {
            assessed = inputs;
            findings = RecoveryCore.findings(
                    vms, part -> SimImages.view(part, hasOtherExport).with(domains.facts));
        }
        SimLinks links = recovery.links;
        return new HostCommand.Assessment(
                findings,
                List.of(),
                List.of(),
                links.hostMiB,
                links.hostMiB,
                new HugePages(0, List.of()),
                Optional.empty(),
                new MigrationReport(List.of(), links.links(), links.sizes(host), null),
                host.tmpfs.isShuttingDown);
    }

    private static Optional<ReplyCommand.ReplyRefused> refusal(@Nullable ReplyCommand reply) {
        if (reply instanceof ReplyCommand.ReplyPermit got && got.permit().stage() == PermitStage.REDEEMED) {
            return Optional.empty();
        }
        return Optional.of(
                reply instanceof ReplyCommand.ReplyRefused refused
                        ? refused
                        : new ReplyCommand.ReplyRefused(new ReplyId(1), "not-redeemed", "no answer", false));
    }

    private boolean isAsExpected(Hypervisor.Launch launch) {
        return !host.vms.isActive(launch.vm())
                && domains.stored(launch.vm()).map(VmSpec::text).orElse("").equals(launch.stored());
    }

    private void launch(Hypervisor.Launch launch, End<Long> end) {
        if (!isAsExpected(launch)) {
            end.fails(new Call.Failure(Call.Failure.Kind.NOT_READY, "the VM was just started or edited on this host"));
            return;
        }
        VmSpec spec = recovery.images.read(launch.definition().live());
        recovery.starts++;
        domains.install(launch.vm(), launch.definition().extrasOrNone().firmware(), launch.firmware());
        recovery.intents.startsByRecovery(host, spec.vm());
        recovery.watch.startsByRecovery(host, spec);
        Optional<VmSpec> toStore = Optional.of(launch.definition().persistent())
                .filter(text -> !text.isEmpty())
                .map(recovery.images::read);
        domains.launch(spec, launch.keepsStored(), toStore, outcome -> {
            long id = host.vms.domainId(launch.vm());
            String error =
                    outcome == SimVms.Start.FAILED ? "qemu failed" : "quorumfence: VM " + launch.vm() + " is refused";
            process.after(
                    0, outcome == SimVms.Start.RUNS ? () -> end.with(id) : () -> end.fails(Call.Failure.of(error)));
        });
    }

    private void apply(HostAction action, End<HostCommand.Done> end) {
        if (action instanceof HostAction.Receive receive) {
            receive(receive.launch(), end);
            return;
        }
        if (action instanceof HostAction.Restore restore) {
            restore(restore.vm(), restore.extras().autostart());
        } else if (action instanceof HostAction.RemoveDefinition old) {
            domains.stored(old.vm())
                    .filter(spec -> spec.text().equals(old.digest()) && !host.vms.isActive(old.vm()))
                    .ifPresent(spec -> {
                        host.note("recovery removes " + spec + ": " + old.why());
                        domains.undefine(old.vm());
                        recovery.watch.removedByRecovery(host, spec);
                    });
        } else if (action instanceof HostAction.AdoptDefinition adopt) {
            adopt(adopt.vm(), adopt.source());
        } else if (action instanceof HostAction.UpdateDisks update) {
            updateDisks(update);
            domains.afterUpdate.run();
        } else if (action instanceof HostAction.AbortArrival abort
                && host.vms.isArriving(abort.vm())
                && host.vms.domainId(abort.vm()) == abort.id()) {
            host.vms.stop(abort.vm());
        } else if (action instanceof HostAction.Release release) {
            host.vms.releaseCopy(release.vm(), release.mark());
        } else if (action instanceof HostAction.Discard discard) {
            host.vms.discardCopy(discard.vm(), discard.mark());
        }
        end.with(HostCommand.Done.DONE);
    }

    private void receive(Hypervisor.Launch launch, End<HostCommand.Done> end) {
        if (!isAsExpected(launch)) {
            end.fails(Call.Failure.of("it was just started or edited"));
            return;
        }
        domains.stored.put(launch.vm(), recovery.images.read(launch.definition().persistent()));
        recovery.owners.movedTo(host, launch.vm());
        domains.install(launch.vm(), launch.definition().extrasOrNone().firmware(), launch.firmware());
        if (launch.definition().extrasOrNone().autostart()) {
            domains.autostart.add(launch.vm());
        }
        process.after(ACTION_NS, () -> end.with(HostCommand.Done.DONE));
    }

    private void adopt(VmId vm, Definition source) {
        domains.running(vm).filter(live -> domains.stored(vm).isEmpty()).ifPresent(live -> {
            VmSpec spec = recovery.images.read(source.persistent());
            domains.defineWithDisksOf(
                    spec,
                    live,
                    !spec.disk().equals(recovery.images.read(source.live()).disk()));
            if (source.extrasOrNone().autostart()) {
                domains.autostart.add(vm);
            }
        });
    }

    private void updateDisks(HostAction.UpdateDisks update) {
        VmSpec current = domains.running(update.vm())
                .orElseGet(() -> recovery.images.read(update.current().live()));
        domains.stored(update.vm())
                .filter(spec -> spec.text().equals(update.digest()))
                .ifPresent(spec -> domains.defineWithDisksOf(
                        spec, current, update.pending().contains(spec.disk().need())));
    }

    private void restore(VmId vm, boolean autostart) {
        domains.running(vm).ifPresent(spec -> {
            if (autostart && domains.stored(vm).isPresent()) {
                domains.autostart.add(vm);
            }
            recovery.history.add(VmChange.Kind.DETAIL, host, spec, recovery.owners.whileItRuns(host, vm));
        });
    }
}
