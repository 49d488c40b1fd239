package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches the disks of this host's VMs. {@link #take} only notes what happened, and {@link #tick} decides. The agent's
 * core carries out a stop, so that the start barrier and the rules on late writes apply. One thread at a time.
 */
public final class DiskCore {
    public static final Duration TICK = Duration.ofSeconds(1);

    /** A longer gap between ticks means that the agent was paused. */
    private static final long GAP_NS = 5 * Reads.SECOND;
    /** The agent's core has taken or dropped a request to stop by then. */
    private static final long STOP_NS = 5 * Reads.SECOND;

    /** A VM that is stopped here, until its disk works again. */
    private record Stopped(WatchedVm guest, String disk, DiskSource source, boolean moves, long askedNs) {
        RunningVm vm() {
            return guest.vm;
        }
    }

    private final DiskSettings settings;
    private final Reads reads = new Reads(false);
    private final Offers offers = new Offers(reads);
    private final RestartPace restarts = new RestartPace();
    private final Acceptances accepted = new Acceptances();
    private final StopRule rule;
    private final Turns turns;
    private final ResetRule reset;
    private final PeerRounds rounds;
    private final Map<VmId, WatchedVm> guests = new LinkedHashMap<>();
    private final Map<VmId, Stopped> stopped = new LinkedHashMap<>();

    /** The VMs that are no longer listed, for as long as the kernel may hold their writes. */
    private final Map<VmId, WatchedVm> ended = new LinkedHashMap<>();

    private Set<VmId> doubted = Set.of();
    private List<DiskAlert> alerts = List.of();
    private boolean haveSourcesChanged;
    private long tickedNs = Timing.NEVER;

    public DiskCore(DiskSettings settings) {
        this.settings = settings;
        rule = new StopRule(settings, reads, accepted);
        turns = new Turns(settings);
        reset = new ResetRule(settings, reads, turns, accepted);
        rounds = new PeerRounds(settings.peers());
    }

    /** The alerts that stood at the last tick. */
    public List<DiskAlert> alerts() {
        return alerts;
    }

    public void take(DiskInput input, long nowNs) {
        if (input instanceof DiskInput.Listed listed) {
            listed(listed, nowNs);
        } else if (input instanceof DiskInput.ReadEnded read) {
            (read.id() < 0 ? offers.reads : reads).ended(read, nowNs);
        } else if (input instanceof DiskInput.GuestError error) {
            guest(error.vm()).forEach(guest -> guest.failed(error.target(), error.full(), nowNs));
        } else if (input instanceof DiskInput.ResumeEnded resumed) {
            guest(resumed.vm()).forEach(guest -> guest.resumeEnded(nowNs));
        } else if (input instanceof DiskInput.Writes writes) {
            writes.disks().forEach(counter -> guest(counter.vm()).forEach(guest -> guest.counted(counter)));
        } else if (input instanceof DiskInput.Accepted word) {
            accepted.heard(word.destinations(), nowNs);
        } else if (input instanceof DiskInput.TurnAnswered answer) {
            turns.received(answer, nowNs);
        } else if (input instanceof DiskInput.PeerAnswered said) {
            for (DiskCalls.Need need : said.question().vms()) {
                boolean isUsable = said.answer().usable().contains(need.vm());
                List<DiskSource> sources =
                        need.sources().stream().map(Replicas::plain).toList();
                Optional.ofNullable(stopped.get(need.vm()))
                        .map(Stopped::guest)
                        .or(() -> Optional.ofNullable(guests.getOrDefault(need.vm(), ended.get(need.vm())))
                                .filter(guest -> guest.vm.sources().equals(sources)))
                        .ifPresent(guest -> guest.offered(said.peer(), need.memoryMiB(), isUsable, nowNs));
            }
        }
    }

    /** The same on a host that may have huge pages. */
    public DiskCalls.Answer answer(DiskCalls.Question question, DiskFacts agent, MemoryView memory, long nowNs) {
        return offers.answer(question, agent.takesVms(), memory, nowNs);
    }

    /** The VMs that a reset of this host may end, as of the last tick. */
    public Set<VmId> doubted() {
        return doubted;
    }

    /** Answers a peer that wants to reset itself. */
    public DiskCalls.Turn answerTurn(HostId peer, long nowNs) {
        return turns.answer(peer, offers.asked(), nowNs);
    }

    private List<WatchedVm> guest(VmId vm) {
        WatchedVm guest = guests.get(vm);
        return guest == null ? List.of() : List.of(guest);
    }

    private void listed(DiskInput.Listed listed, long nowNs) {
        offers.memory.listed(listed.vms(), nowNs);
        Set<VmId> active = new HashSet<>();
        for (RunningVm vm : listed.vms()) {
            active.add(vm.vm());
            WatchedVm known = guests.get(vm.vm());
            if (known == null || known.vm.run() != vm.run()) {
                guests.put(vm.vm(), new WatchedVm(vm, nowNs));
                haveSourcesChanged = true;
            } else {
                haveSourcesChanged |= !known.vm.disks().equals(vm.disks());
                known.listed(vm, listed.begunNs(), nowNs);
            }
        }
        for (WatchedVm guest : guests.values()) {
            if (!active.contains(guest.vm.vm())) {
                guest.endedNs = nowNs;
                ended.put(guest.vm.vm(), guest);
            }
        }
        guests.keySet().retainAll(active);
        ended.keySet().removeAll(active);
    }

    public List<DiskCommand> tick(DiskView view, long nowNs) {
        if (nowNs - tickedNs > GAP_NS) {
            reads.forgetLosses(nowNs);
            reset.forget();
        }
        turns.begin(nowNs);
        tickedNs = nowNs;
        offers.memory.limit(view.commitLimitMiB());
        List<DiskCommand> out = new ArrayList<>();
        List<DiskAlert> standing = new ArrayList<>();
        accepted.expire(nowNs);
        List<WatchedVm> writing = stillWriting(view.agent(), nowNs);
        List<WatchedVm> troubled = troubled(guests.values(), nowNs);
        troubled(writing, nowNs).forEach(guest -> standing.addAll(DiskAlert.of(guest, reads, nowNs)));
        reset.tick(guests.values(), writing, view.agent(), nowNs, out);
        reset.alert(nowNs).ifPresent(standing::add);
        restarts.follow(vm -> works(vm, view), nowNs);
        for (WatchedVm guest : troubled) {
            attend(guest, view, standing, out, nowNs);
        }
        followStopped(view.agent(), standing, out, nowNs);
        alerts = List.copyOf(standing);
        List<WatchedVm> concerned = Stream.concat(guests.values().stream(), writing.stream())
                .filter(guest -> reset.concerns(guest, nowNs))
                .toList();
        doubted = concerned.stream().map(guest -> guest.vm.vm()).collect(Collectors.toSet());
        List<WatchedVm> watched =
                Stream.concat(troubled.stream(), concerned.stream()).distinct().toList();
        rounds.tick(
                peer -> needs(peer, watched, view, nowNs),
                () -> view.agent().report(reset.awaitsMigrations()),
                nowNs,
                out);
        read(watched, nowNs, out);
        return out;
    }

    private List<WatchedVm> stillWriting(DiskFacts agent, long nowNs) {
        haveSourcesChanged |= ended.values()
                .removeIf(guest -> !agent.mayStillWrite(guest.vm.vm()) && nowNs - guest.endedNs > STOP_NS);
        return ended.values().stream()
                .filter(guest -> agent.mayStillWrite(guest.vm.vm()))
                .toList();
    }

    private List<WatchedVm> troubled(Collection<WatchedVm> all, long nowNs) {
        boolean isAnyBad = reads.isAnyBad(nowNs);
        List<WatchedVm> troubled = new ArrayList<>();
        for (WatchedVm guest : all) {
            guest.forgetOldErrors(reads, nowNs);
            boolean isBad = isAnyBad && guest.vm.sources().stream().anyMatch(source -> isBad(source, nowNs));
            if (!isBad) {
                guest.badSinceNs = Timing.NEVER;
            } else if (guest.badSinceNs == Timing.NEVER) {
                guest.badSinceNs = nowNs;
            }
            if (isBad || guest.hasErrors() || guest.mayBeHarmed(nowNs)) {
                guest.vm
                        .disks()
                        .forEach(disk ->
                                guest.outage(disk.target()).observe(reads.of(disk), guest.isPausedForError(), nowNs));
                troubled.add(guest);
            }
        }
        return troubled;
    }

    /** This host cannot see the errors of a VM on another one. Under a cloud there may be no catalog. */
    private boolean works(VmId vm, DiskView view) {
        WatchedVm guest = guests.get(vm);
        return guest == null
                ? view.hasLeft().test(vm) || view.agent().isOnAnotherHost(vm)
                : !guest.hasErrors() && !view.agent().isStopped(vm);
    }

    private boolean isBad(DiskSource source, long nowNs) {
        return reads.of(source).isBad(nowNs);
    }

    /** A VM that was stopped keeps its reservation until it has started, or the next VMs would be offered its place. */
    private List<DiskCalls.Need> needs(HostId peer, List<WatchedVm> troubled, DiskView view, long nowNs) {
        List<DiskCalls.Need> needs = new ArrayList<>();
        stopped.forEach((vm, known) -> {
            if (known.moves()
                    && !guests.containsKey(vm)
                    && !doubted.contains(vm)
                    && !view.hasLeft().test(vm)) {
                needs.add(new DiskCalls.Need(vm, known.guest().wantedMiB(peer, nowNs), List.of()));
            }
        });
        troubled.stream()
                .filter(guest -> doubted.contains(guest.vm.vm()) || wantsOffers(guest))
                .forEach(guest -> {
                    VmId vm = guest.vm.vm();
                    boolean mayGo =
                            (doubted.contains(vm) || rule.mayMove(guest, view)) && accepted.mayRestartOn(vm, peer);
                    List<DiskSource> sources = guest.vm.sources().stream()
                            .map(source -> Replicas.named(source, reads.of(source)))
                            .toList();
                    needs.add(new DiskCalls.Need(vm, mayGo ? guest.wantedMiB(peer, nowNs) : 0, sources));
                });
        return needs;
    }

    private boolean wantsOffers(WatchedVm guest) {
        return settings.lostAfter().isPresent()
                && StopRule.obstacle(guest.vm).isEmpty()
                && guest.vm.sources().stream().anyMatch(source -> reads.of(source).lostSinceNs != Timing.NEVER);
    }

    private void attend(WatchedVm guest, DiskView view, List<DiskAlert> standing, List<DiskCommand> out, long nowNs) {
        List<DiskAlert> own = DiskAlert.of(guest, reads, nowNs);
        boolean isJudged = settings.lostAfter().isPresent() && guest.badSinceNs != Timing.NEVER;
        Optional<StopRule.Verdict> verdict = isJudged ? Optional.of(rule.judge(guest, view, nowNs)) : Optional.empty();
        long dueNs = verdict.orElse(null) instanceof StopRule.Wait wait
                        && !settings.cell().reaction().shadow()
                ? wait.dueNs()
                : reset.dueNs(guest, nowNs).orElse(nowNs);
        own.forEach(alert -> standing.add(alert.endingAt(dueNs, nowNs)));
        if (view.agent().isStopped(guest.vm.vm()) || nowNs - guest.stopAskedNs < STOP_NS) {
            return;
        }
        if (!settings.cell().reaction().shadow() && view.agent().mayResume(guest.vm.vm())) {
            guest.resume(reads, nowNs, out);
        }
        if (settings.lostAfter().isEmpty()) {
            return;
        }
        if (verdict.isEmpty()) {
            rule.brokenHandle(guest).ifPresent(disk -> restart(guest, disk, view, standing, out, nowNs));
            return;
        }
        if (verdict.get() instanceof StopRule.Keep keep) {
            kept(guest, reset.whyKept(guest, nowNs).orElse(keep.why()), standing, nowNs);
        } else if (settings.cell().reaction().shadow()) {
            kept(guest, "this host is in shadow mode", standing, nowNs);
        }
        if (verdict.get() instanceof StopRule.Stop stop) {
            stop(guest, stop, out, nowNs);
        }
    }

    private void restart(
            WatchedVm guest,
            RunningVm.Disk disk,
            DiskView view,
            List<DiskAlert> standing,
            List<DiskCommand> out,
            long nowNs) {
        Optional<String> whyNot = rule.whyNoRestart(guest, view, nowNs).or(() -> restarts.whyNot(guest.vm.vm(), nowNs));
        if (whyNot.isPresent()) {
            standing.add(DiskAlert.outcome(guest.vm, disk.target(), "is not restarted: " + whyNot.get()));
        } else {
            restarts.stopped(guest.vm.vm(), nowNs);
            stop(guest, new StopRule.Stop(disk, disk.chain().get(0), settings.self()), out, nowNs);
        }
    }

    private void kept(WatchedVm guest, String why, List<DiskAlert> standing, long nowNs) {
        guest.vm.disks().stream()
                .filter(disk -> disk.chain().stream()
                        .anyMatch(source ->
                                isBad(source, nowNs) && nowNs - guest.badSinceNs >= settings.lostAfterNs(source)))
                .findFirst()
                .ifPresent(disk -> standing.add(DiskAlert.outcome(guest.vm, disk.target(), "stays here: " + why)));
    }

    /** {@code qf-fence-helper} demotes a frozen DRBD resource after the kill: a demotion can complete a lost write. */
    private void stop(WatchedVm guest, StopRule.Stop stop, List<DiskCommand> out, long nowNs) {
        RunningVm vm = guest.vm;
        boolean isShadow = settings.cell().reaction().shadow();
        DiskSource source = stop.source();
        String path = source.kind() == DiskSource.Kind.PATH ? source.name() : "";
        out.add(new DiskCommand.TellAgent(new LocalObservation.DiskLost(vm.vm(), path, stop.better(), nowNs)));
        if (isShadow) {
            guest.forgetOffers();
        } else {
            guest.stopAskedNs = nowNs;
            boolean moves = !stop.better().equals(settings.self());
            stopped.put(vm.vm(), new Stopped(guest, stop.disk().target(), source, moves, nowNs));
            haveSourcesChanged = true;
        }
    }

    private void followStopped(DiskFacts agent, List<DiskAlert> standing, List<DiskCommand> out, long nowNs) {
        haveSourcesChanged |= stopped.values()
                .removeIf(known -> !agent.isStopped(known.vm().vm()) && nowNs - known.askedNs() > STOP_NS);
        for (Stopped known : stopped.values()) {
            VmId vm = known.vm().vm();
            if (!agent.isStopped(vm)) {
                continue;
            }
            standing.add(DiskAlert.outcome(
                    known.vm(),
                    known.disk(),
                    agent.mayStillWrite(vm)
                            ? "is being stopped; it may restart when the kernel has ended its last writes"
                            : "was stopped here, to restart" + (known.moves() ? " on another host" : "")));
            if (reads.of(known.source()).begunNs > known.askedNs() && !isBad(known.source(), nowNs)) {
                out.add(new DiskCommand.TellAgent(new LocalObservation.DiskBack(vm)));
            }
        }
    }

    private void read(List<WatchedVm> troubled, long nowNs, List<DiskCommand> out) {
        if (haveSourcesChanged) {
            haveSourcesChanged = false;
            Set<DiskSource> all = new LinkedHashSet<>();
            guests.values().forEach(guest -> all.addAll(guest.vm.sources()));
            ended.values().forEach(guest -> all.addAll(guest.vm.sources()));
            stopped.values().forEach(known -> all.add(known.source()));
            reads.watch(all);
        }
        Set<DiskSource> urgent = new HashSet<>();
        troubled.forEach(guest -> urgent.addAll(guest.vm.sources()));
        List<DiskCommand.Request> requests = new ArrayList<>();
        reads.begin(urgent, nowNs, requests);
        offers.tick(nowNs, requests);
        if (!requests.isEmpty()) {
            out.add(new DiskCommand.Read(requests));
        }
    }
}
