package io.quorumfence.sim.world;

import io.quorumfence.agent.core.AgentFacts;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.agent.recovery.core.HostAction;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Drives the production recovery core of one agent process, as RecoveryAgent and HostActions do. */
final class SimRecoveryProcess {
    static final long NEWS_WAIT_NS = 10_000 * SimCell.MILLI;
    private static final long SCAN_NS = 900 * SimCell.MILLI;
    private static final long ACTION_NS = 50 * SimCell.MILLI;
    private static final long PROBE_NS = 5_000 * SimCell.MILLI;

    final SimHost host;
    final int number;
    final RecoveryCore core;
    final SimScans scans;
    final SimJobs jobs;
    final SimMigrations migrations;
    final SimHealthWatch health;
    BeatMarks marks = BeatMarks.NONE;

    private final SimRecovery recovery;
    private final List<SimFeed> feeds;
    private final String name;
    private final long begunNs;
    private boolean isWatching;
    private long scanNs;

    SimRecoveryProcess(SimHost host, SimRecovery recovery) {
        this.host = host;
        this.recovery = recovery;
        number = host.agent.process();
        name = Integer.toString(number);
        begunNs = host.cell.time.nowNs();
        List<HostId> peers =
                host.config.hosts().stream().filter(id -> !id.equals(host.id)).toList();
        core = new RecoveryCore(host.id, host.bootId, peers);
        scans = new SimScans(host, recovery);
        jobs = new SimJobs(this, recovery);
        migrations = new SimMigrations(this, recovery);
        health = new SimHealthWatch(this, recovery);
        feeds = peers.stream()
                .map(peer -> new SimFeed(this, recovery.agent(host.cell.host(peer))))
                .toList();
    }

    /** Runs in this process only, later if it is paused, and saves what has changed. */
    void run(Runnable action) {
        host.after(
                0,
                () -> host.agent.run(number, () -> {
                    action.run();
                    recovery.agent(host).save(this);
                }));
    }

    void after(long delayNs, Runnable action) {
        host.after(delayNs, () -> run(action));
    }

    Scan.Cell view() {
        AgentState state = Objects.requireNonNull(host.agent.state());
        return new Scan.Cell(
                AgentFacts.known(state),
                host.config.hosts().stream()
                        .filter(peer -> AgentFacts.isSuspect(state, peer))
                        .collect(Collectors.toSet()),
                AgentFacts.hookEnforces(state),
                AgentFacts.unstartedPermits(state),
                AgentFacts.presentVms(state),
                AgentFacts.isAnyArmed(state));
    }

    /** Whether it has the peers' catalogs and, by joining, has read their beats. */
    boolean hasNews() {
        return hasTriedPeers() && view().hasJoined(host.id, host.bootId);
    }

    boolean hasTriedPeers() {
        return feeds.stream().allMatch(SimFeed::isTried);
    }

    boolean isWatching() {
        return isWatching;
    }

    void follow() {
        if (!recovery.agent(host).areFeedsStalled) {
            feeds.forEach(SimFeed::follow);
        }
    }

    void tick() {
        follow();
        health.tick();
        isWatching = isWatching || hasNews() || host.cell.time.nowNs() - begunNs >= NEWS_WAIT_NS;
        if (host.cell.time.nowNs() >= scanNs) {
            scan();
        }
        if (isWatching) {
            recovery.stops.tick(this);
        }
        if (isWatching && host.vms.libvirtHangs) {
            core.unattendedEnds(view(), host.nowNs()).stream()
                    .filter(entry -> host.vms.endOf(entry.vm()) == VmEntry.State.CRASHED)
                    .forEach(core::crashedUnattended);
        }
    }

    void scan() {
        if (isWatching && !host.vms.libvirtHangs) {
            scanNs = host.cell.time.nowNs() + SCAN_NS;
            core.scanned(scans.take(core, view()), host.nowNs()).forEach(this::carryOut);
            marks = core.catalog().marks();
        }
    }

    private void carryOut(HostAction action) {
        SimDomains domains = recovery.domains(host);
        if (action instanceof HostAction.Note note) {
            host.note(note.text());
        } else if (action instanceof HostAction.EndPermit end) {
            endPermit(end.permit(), true);
        } else if (action instanceof HostAction.Restore restore) {
            after(ACTION_NS, () -> restore(restore.vm(), restore.extras().autostart()));
        } else if (action instanceof HostAction.RemoveDefinition old) {
            after(
                    ACTION_NS,
                    () -> domains.stored(old.vm())
                            .filter(spec -> spec.text().equals(old.digest()) && !host.vms.isActive(old.vm()))
                            .ifPresent(spec -> {
                                host.note("recovery removes " + spec + ": " + old.why());
                                domains.undefine(old.vm());
                                recovery.watch.removedByRecovery(host, spec);
                            }));
        } else if (action instanceof HostAction.AdoptDefinition adopt) {
            after(ACTION_NS, () -> adopt(adopt.vm(), adopt.source()));
        } else if (action instanceof HostAction.UpdateDisks update) {
            after(ACTION_NS, () -> updateDisks(update));
        } else if (action instanceof HostAction.Receive receive) {
            after(ACTION_NS, () -> receive(receive.launch()));
        } else if (action instanceof HostAction.AbortArrival abort) {
            after(ACTION_NS, () -> {
                if (host.vms.isArriving(abort.vm()) && host.vms.domainId(abort.vm()) == abort.id()) {
                    host.vms.stop(abort.vm());
                }
            });
        }
    }

    private void receive(Hypervisor.Launch launch) {
        SimDomains domains = recovery.domains(host);
        VmId vm = launch.vm();
        boolean isAsExpected = !host.vms.isActive(vm)
                && domains.stored(vm).map(VmSpec::text).orElse("").equals(launch.stored());
        if (isAsExpected) {
            domains.stored.put(vm, recovery.images.read(launch.definition().persistent()));
            if (launch.definition().extrasOrNone().autostart()) {
                domains.autostart.add(vm);
            }
        }
        after(
                ACTION_NS,
                () -> core.inquiries()
                        .received(
                                vm,
                                isAsExpected ? Optional.empty() : Optional.of("it was just started or edited"),
                                host.nowNs()));
    }

    private void adopt(VmId vm, Definition source) {
        SimDomains domains = recovery.domains(host);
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
        SimDomains domains = recovery.domains(host);
        VmSpec current = domains.running(update.vm())
                .orElseGet(() -> recovery.images.read(update.current().live()));
        domains.stored(update.vm())
                .filter(spec -> spec.text().equals(update.digest()))
                .ifPresent(spec -> domains.defineWithDisksOf(
                        spec, current, update.pending().contains(spec.disk().need())));
    }

    private void restore(VmId vm, boolean autostart) {
        SimDomains domains = recovery.domains(host);
        domains.running(vm).ifPresent(spec -> {
            if (autostart && domains.stored(vm).isPresent()) {
                domains.autostart.add(vm);
            }
            recovery.history.add(VmChange.Kind.DETAIL, host, spec, recovery.owners.whileItRuns(host, vm));
        });
        core.restored(vm, host.nowNs());
        domains.changed();
    }

    void endPermit(long permit, boolean idle) {
        host.cell.calls.local(
                host, SimCalls.TIMEOUT_NS, id -> new RequestObservation.EndAsked(id, permit, idle), reply -> {});
    }

    RecoveryCalls.Cursor cursor() {
        return new RecoveryCalls.Cursor(name, core.catalog().entries().sequence());
    }

    RecoveryCalls.Feed since(RecoveryCalls.Cursor seen) {
        return new RecoveryCalls.Feed(
                cursor(), core.catalog().entries().since(seen.process().equals(name) ? seen.sequence() : 0));
    }

    RecoveryCalls.Report report(RecoveryCalls.Cursor seen) {
        String trouble = core.isAnswering(host.nowNs()) ? "" : "gets no answer from libvirt";
        boolean hasOtherExport = recovery.domains(host).otherExportNs <= host.cell.time.nowNs() - PROBE_NS;
        core.mover().surveyed(recovery.links.links(), recovery.links.sizes(host));
        RecoveryCalls.Survey survey = core.survey(
                part -> SimImages.sight(part, hasOtherExport).with(recovery.domains(host).facts), host.nowNs());
        return new RecoveryCalls.Report(
                since(seen),
                new RecoveryCalls.Capacity(
                        host.tmpfs.isShuttingDown || core.isShuttingDown() ? "is shutting down" : trouble,
                        recovery.links.hostMiB,
                        recovery.links.hostMiB,
                        List.of(),
                        core.mover().underWay(),
                        recovery.withoutDirect.contains(host)
                                ? new RecoveryCalls.Survey(survey.findings(), survey.shutOff(), survey.vitals())
                                : survey),
                recovery.withoutDirect.contains(host) ? null : Capability.announced(),
                recovery.withoutDirect.contains(host)
                        ? null
                        : core.cellShutdown().progress(host.nowNs()));
    }
}
