package io.quorumfence.agent.vm.core.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The operations of one host. Their commands stay open until a test ends them. */
public final class Operations {

    final Agenda agenda = new Agenda();
    private final List<Call<?>> open = new ArrayList<>();
    private final Supplier<Scan.Cell> cell;
    private final LongSupplier nowNs;
    private final IntentBook intents = new IntentBook();
    private final Scans scans;
    final VmStarter starter;
    final StartTurns turns;
    final GuestStops stops;
    final VmMover mover;
    final Guests guests;
    private boolean isScanning;

    public Operations(RecoveryCore core, Supplier<Scan.Cell> cell, LongSupplier nowNs) {
        this.cell = cell;
        this.nowNs = nowNs;
        scans = new Scans(agenda, core);
        starter = new VmStarter(agenda, core, scans, intents);
        turns = new StartTurns(agenda, core, starter);
        stops = new GuestStops(agenda, core);
        mover = new VmMover(agenda, core, scans);
        guests = new Guests(agenda, core);
    }

    void step(Runnable work) {
        open.addAll(agenda.step(work, cell, nowNs.getAsLong()));
        assertThat(issued(HostCommand.ReportBug.class)).isEmpty();
    }

    <T> T ask(Supplier<T> question) {
        List<T> answer = new ArrayList<>();
        step(() -> answer.add(question.get()));
        return answer.get(0);
    }

    public void tick() {
        step(() -> {});
    }

    /** The open commands of this type, the oldest first. */
    public <C> List<C> issued(Class<C> type) {
        return open.stream()
                .map(Call::command)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    public <R> void end(Class<? extends HostCommand<R>> type, R result) {
        step(((HostInput.Ended) take(type).succeeded(result)).continuation());
    }

    public <R> void fail(Class<? extends HostCommand<R>> type, Call.Failure failure) {
        step(((HostInput.Ended) take(type).failed(failure)).continuation());
    }

    @SuppressWarnings("unchecked") // A call has the type of its command's result.
    private <R> Call<R> take(Class<? extends HostCommand<R>> type) {
        Call<?> call = open.stream()
                .filter(one -> type.isInstance(one.command()))
                .findFirst()
                .orElseThrow();
        open.remove(call);
        return (Call<R>) call;
    }

    public List<String> log() {
        return issued(HostCommand.Log.class).stream().map(HostCommand.Log::text).toList();
    }

    /** Asks for a scan and answers it. A second must have passed since the last one. */
    public void scan(Scan scan) {
        HostCommand.Listing listing = new HostCommand.Listing(scan.active(), scan.stored());
        if (!isScanning) {
            isScanning = true;
            step(scans::prepare);
            end(HostCommand.ListVms.class, listing);
            step(() -> scans.begin(any -> {}));
        }
        step(scans::soon);
        end(HostCommand.ListVms.class, listing);
        end(HostCommand.Describe.class, scan);
        end(HostCommand.Probe.class, HostCommand.Done.DONE);
    }

    /** An operator wants this stopped VM started. */
    public void intendStart(String id, VmId vm) {
        VmIntent intent = new VmIntent(
                id,
                vm,
                1,
                new VmIntent.Wish(VmIntent.Goal.START, null, null, false),
                new VmIntent.Author("ann", "", 0),
                new VmIntent.Target(0, false, List.of()),
                VmIntent.Result.OPEN);
        intents.merge(new IntentBook.Aged(intent, 0), () -> 1, nowNs.getAsLong());
    }

    public void endUnusedPermits(Scan scan) {
        step(() -> starter.endUnused(scan));
    }

    /** Whether the order is accepted. The following methods return the same. */
    public boolean start(RecoveryCalls.Start order) {
        return ask(() -> starter.order(order)).accepted();
    }

    public boolean stop(StopCalls.Stop order) {
        return ask(() -> stops.order(order)).accepted();
    }

    public boolean migrate(RecoveryCalls.Migrate order) {
        return ask(() -> mover.order(order)).accepted();
    }

    /** Connects an accepted start, and answers its check. Returns whether it asks for the redemption. */
    public boolean check(Map<String, Part.View> views) {
        end(HostCommand.Connect.class, 1L);
        end(HostCommand.CheckStart.class, new HostCommand.Checked(views, Optional.empty()));
        return !issued(HostCommand.Redeem.class).isEmpty();
    }

    /** Ends libvirt's call of a migration, and all that follows it. */
    void endMigration(Optional<Call.Failure> failure) {
        if (failure.isEmpty()) {
            end(HostCommand.MigrateVm.class, HostCommand.Done.DONE);
            end(HostCommand.ReleaseCopy.class, HostCommand.Done.DONE);
        } else {
            fail(HostCommand.MigrateVm.class, failure.get());
            while (issued(HostCommand.DiscardCopy.class).isEmpty()) {
                end(HostCommand.ReadSource.class, Handover.Source.OTHER);
            }
            end(HostCommand.DiscardCopy.class, HostCommand.Done.DONE);
        }
        while (issued(HostCommand.EndMigration.class).isEmpty()) {
            if (issued(HostCommand.ReadMigration.class).isEmpty()) {
                end(HostCommand.Steer.class, HostCommand.Done.DONE);
            } else {
                fail(HostCommand.ReadMigration.class, Call.Failure.of("no job"));
            }
        }
        end(HostCommand.EndMigration.class, false);
    }
}
