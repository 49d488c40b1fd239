package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.AwayChanges;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.LeftImages;
import io.quorumfence.agent.vm.core.step.HostCommand.LastRun;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Scans the hypervisor after its events and every few seconds, and carries out what each scan calls for. */
final class Scans {

    private static final long IDLE_NS = 950 * Agenda.MILLI;
    /** A scan's cost grows with the VMs, and so does the pause, to two seconds. Events end it. */
    private static final int IDLE_VMS = 10;

    private static final long IDLE_STEP_NS = 125 * Agenda.MILLI;
    /** After so long without an event, scans only repair lost ones. They stay far from a silence. */
    private static final long QUIET_NS = 10 * Agenda.SECOND;

    private static final long QUIET_PAUSE_NS = RecoveryCore.SILENT_NS / 2 + 500 * Agenda.MILLI;
    private static final long REST_NS = 50 * Agenda.MILLI;
    private static final long CRASHES_NS = 2 * Agenda.SECOND;
    private static final long RETRY_NS = 10 * Agenda.SECOND;
    private static final long LOOK_NS = 3 * Agenda.SECOND;

    private final Agenda agenda;
    private final RecoveryCore core;
    private final RecurringJob scanning;
    private final RecurringJob surveying;
    private final Set<VmId> changed = new HashSet<>();
    /** The actions that scans repeat, while they are under way or must not begin again. */
    private final Set<HostAction> resting = new HashSet<>();

    private long idleNs = IDLE_NS;
    /** Null until a scan has replaced the list of the last agent, and after a failure to write it. */
    private @Nullable List<AwayChanges.Watched> watched;

    private List<?> surrounded = List.of();
    private long stirredNs;
    private boolean isPrepared;
    private boolean isWanted;
    /** The numbers of the latest scan that has begun, and of the latest that is in the catalog. */
    private long begun;

    private long written;
    /** When the hypervisor last ended a scan or a start. */
    private long answeredNs;

    Scans(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
        scanning = agenda.watch(new RecurringJob("list its VMs"), null, AlertCode.VM_LIST_INCOMPLETE);
        surveying = agenda.watch(
                new RecurringJob("check its resources for the cell's VMs"), null, AlertCode.VM_LIST_INCOMPLETE);
    }

    /** Notes the stored definitions while the first scan still has to wait. */
    void prepare() {
        agenda.issue(
                new HostCommand.ListVms(Set.of()),
                listing -> {
                    isPrepared = true;
                    core.stored.listed(listing.stored());
                },
                why -> isPrepared = true);
    }

    /** @param scanned runs after each scan has been written to the catalog */
    void begin(Consumer<Scan> scanned) {
        scanning.due(agenda.nowNs);
        answeredNs = agenda.nowNs;
        agenda.await(() -> isPrepared, Agenda.YEARS, () -> scan(scanned));
        agenda.every(CRASHES_NS, this::findCrashes);
    }

    void soon() {
        isWanted = true;
    }

    /** The next scan takes nothing about this VM from a cache. */
    void refresh(VmId vm) {
        changed.add(vm);
        soon();
    }

    /** Starts hold up scans. A hypervisor that completes them is busy, and no reason to give this host up. */
    void started() {
        scanning.progressed(agenda.nowNs);
        answeredNs = agenda.nowNs;
    }

    /** Asks for a scan, and tells when one that began after this call is in the catalog. It may begin in this step. */
    BooleanSupplier next() {
        long before = begun;
        soon();
        return () -> written > before;
    }

    /** Why this host can take no VM; empty if it can. */
    String trouble() {
        return scanning.failure().orElse(written == 0 || isSilent() ? RecoveryCalls.Capacity.NO_ANSWER : "");
    }

    private boolean isSilent() {
        return agenda.nowNs - answeredNs >= RecoveryCore.SILENT_NS;
    }

    private void awaitReason(Consumer<Scan> scanned) {
        agenda.await(() -> isWanted, idleNs, () -> {
            if (isWanted || agenda.nowNs + idleNs - answeredNs > QUIET_PAUSE_NS || !isQuiet()) {
                scan(scanned);
            } else {
                awaitReason(scanned);
            }
        });
    }

    /** Whether nothing that a scan reads has changed for long, but for what libvirt would have told by an event. */
    private boolean isQuiet() {
        return agenda.nowNs - stirredNs >= QUIET_NS && surroundings().equals(surrounded);
    }

    private List<?> surroundings() {
        return List.of(agenda.cell(), core.catalog.entries().sequence());
    }

    private void scan(Consumer<Scan> scanned) {
        List<?> now = surroundings();
        stirredNs = isWanted || !now.equals(surrounded) ? agenda.nowNs : stirredNs;
        surrounded = now;
        long begunNs = agenda.nowNs;
        Runnable next = () -> {
            scanning.due(agenda.nowNs);
            // A burst of events must not keep libvirt busy with listings. An operator's command need not wait for that.
            long restNs = Math.min(Agenda.SECOND, REST_NS + 4 * (agenda.nowNs - begunNs));
            agenda.await(() -> isWanted && core.inquiries.isAwaited(agenda.nowNs), restNs, () -> awaitReason(scanned));
        };
        Consumer<Call.Failure> failed = why -> {
            next.run();
            scanning.failed(why.why(), agenda.nowNs);
            core.scanFailed();
            stirredNs = agenda.nowNs;
        };
        Agenda.orElse(() -> list(scanned, next, failed), failed);
    }

    private void list(Consumer<Scan> scanned, Runnable next, Consumer<Call.Failure> failed) {
        long begunNs = agenda.nowNs;
        begun++;
        Scan.Cell cell = agenda.cell();
        Map<VmId, String> expected = core.expected();
        changed.addAll(core.inquiries.takeNew());
        agenda.issue(
                new HostCommand.ListVms(Set.copyOf(changed)),
                listing -> agenda.issue(
                        describe(begunNs, cell, listing, expected),
                        scan -> {
                            core.scanned(scan, agenda.nowNs).forEach(this::carryOut);
                            scanned.accept(scan);
                            written(scan);
                            survey(new HostCommand.Probe(scan, core.surveyed(), core.jobs.isCrowded()), next);
                        },
                        failed),
                failed);
        changed.clear();
        isWanted = false;
    }

    /** The next scan waits for the survey, and is not late because of it. */
    private void survey(HostCommand.Probe probe, Runnable next) {
        scanning.rest();
        surveying.due(agenda.nowNs);
        agenda.attempt(probe, failure -> {
            failure.ifPresentOrElse(why -> surveying.failed(why.why(), agenda.nowNs), surveying::rest);
            agenda.await(() -> !core.jobs.isCrowded(), Agenda.SECOND, next);
        });
    }

    private HostCommand.Describe describe(
            long begunNs, Scan.Cell cell, HostCommand.Listing listing, Map<VmId, String> expected) {
        Set<VmId> active = listing.active().keySet();
        Map<VmId, VmEntry> published = new HashMap<>();
        active.forEach(vm -> core.catalog.entries().vm(vm).ifPresent(entry -> published.put(vm, entry)));
        List<LastRun> ended = expected.entrySet().stream()
                .filter(vm -> !active.contains(vm.getKey()))
                .map(vm -> new LastRun(vm.getKey(), vm.getValue(), core.publishedFirmware(vm.getKey())))
                .toList();
        return new HostCommand.Describe(
                begunNs, cell, listing, published, core.toDescribe(listing.stored(), active, cell, begunNs), ended);
    }

    private void written(Scan scan) {
        leaveWatchList();
        idleNs = IDLE_NS + Math.min(Agenda.SECOND, scan.active().size() / IDLE_VMS * IDLE_STEP_NS);
        // No event tells that a guest has written its UEFI variables or its TPM state.
        if (scan.described().values().stream()
                .anyMatch(vm ->
                        !vm.description().definition().extrasOrNone().firmware().isEmpty())) {
            stirredNs = agenda.nowNs;
        }
        written = begun;
        answeredNs = agenda.nowNs;
    }

    /** A peer has said which of this host's changes it has. */
    void fetched() {
        if (watched != null && watched.stream().anyMatch(vm -> vm.ifSame().isPresent())) {
            leaveWatchList();
        }
    }

    private void leaveWatchList() {
        List<AwayChanges.Watched> now = core.away.watchList();
        if (!now.equals(watched)) {
            watched = now;
            agenda.issue(new HostCommand.Watch(now), done -> {}, why -> watched = null);
        }
    }

    /** Reports crashed VMs while the hypervisor answers no scan. */
    private void findCrashes() {
        for (VmEntry entry : isSilent() ? core.unattendedEnds(agenda.cell(), agenda.nowNs) : List.<VmEntry>of()) {
            LastRun run = new LastRun(entry.vm(), entry.profile().name(), core.publishedFirmware(entry.vm()));
            agenda.issue(
                    new HostCommand.FindCrash(run),
                    crash -> crash.filter(any -> core.unattendedEnds(agenda.cell(), agenda.nowNs)
                                    .contains(entry))
                            .ifPresent(firmware -> {
                                agenda.warn("recovery: VM " + run.name() + " (" + run.vm()
                                        + ") has crashed while libvirt does not answer");
                                core.crashedUnattended(entry, firmware);
                            }),
                    why -> {});
        }
    }

    private void carryOut(HostAction action) {
        stirredNs = agenda.nowNs;
        if (action instanceof HostAction.Note note) {
            agenda.info(note.text());
        } else if (action instanceof HostAction.Restore restore) {
            apply(action, restore.vm(), "apply the autostart and snapshots", why -> checkBackups(restore.vm()));
        } else if (action instanceof HostAction.Receive receive) {
            VmId vm = receive.launch().vm();
            apply(action, vm, "store the definition", why -> {
                if (why.isEmpty()) {
                    agenda.info("The stopped VM " + vm + " is now defined on this host, as an operator has asked.");
                }
                core.inquiries.received(vm, why, agenda.nowNs);
            });
        } else if (action instanceof HostAction.RemoveDefinition old) {
            if (!resting.contains(action)) {
                agenda.info("removing the definition of VM " + old.name() + " from this host: " + old.why());
            }
            once(action, old.vm(), "remove the old definition");
        } else if (action instanceof HostAction.AdoptDefinition adopt) {
            once(action, adopt.vm(), "store the definition");
        } else if (action instanceof HostAction.UpdateDisks update) {
            once(action, update.vm(), "update the disks in the definition");
        } else if (action instanceof LeftImages.Question look) {
            lookAt(look);
        } else if (action instanceof HostAction.AbortArrival abort) {
            once(action, abort.vm(), "end the migration");
        } else if (action instanceof HostAction.Release release) {
            once(action, release.vm(), "release the migrated copy");
        } else if (action instanceof HostAction.Discard discard) {
            if (!resting.contains(action)) {
                agenda.warn("discarding the paused copy of VM " + core.nameOf(discard.vm()) + ", because "
                        + discard.mark().from().host() + " has not confirmed its migration and may have run it since");
            }
            once(action, discard.vm(), "discard the migrated copy");
        }
    }

    private void lookAt(LeftImages.Question look) {
        Runnable rest = () -> agenda.after(LOOK_NS, () -> resting.remove(look));
        if (resting.add(look)) {
            agenda.issue(
                    new HostCommand.LookAtImages(look),
                    found -> {
                        core.stored.leftImages().answered(look, found);
                        soon();
                        rest.run();
                    },
                    why -> {
                        agenda.warn("recovery cannot look at the disks of VM " + look.vm() + ": " + why.why());
                        rest.run();
                    });
        }
    }

    /** A migration damages no checkpoint. */
    private void checkBackups(VmId vm) {
        Consumer<List<String>> checked = dropped -> {
            if (!dropped.isEmpty()) {
                agenda.warn("Recovery deleted the checkpoints " + dropped + " of VM " + vm + ", because their bitmaps"
                        + " did not survive the failure. Its next backup must be a full one.");
            }
            core.tracker.restored(vm, agenda.nowNs);
            refresh(vm);
        };
        if (core.tracker.wasRestarted(vm)) {
            agenda.issue(new HostCommand.DropCheckpoints(vm), checked, why -> {
                agenda.warn("recovery cannot check the backup checkpoints of VM " + vm + ": " + why.why());
                checked.accept(List.of());
            });
        } else {
            checked.accept(List.of());
        }
    }

    private void once(HostAction action, VmId vm, String what) {
        if (resting.add(action)) {
            apply(
                    action,
                    vm,
                    what,
                    why -> agenda.after(why.isEmpty() ? Agenda.SECOND : RETRY_NS, () -> resting.remove(action)));
        }
    }

    private void apply(HostAction action, VmId vm, String what, Consumer<Optional<String>> ended) {
        agenda.attempt(new HostCommand.Apply(action), why -> {
            why.ifPresent(one -> agenda.warn("recovery cannot " + what + " of VM " + vm + ": " + one.why()));
            refresh(vm);
            ended.accept(why.map(Call.Failure::why));
        });
    }
}
