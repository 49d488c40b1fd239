package io.quorumfence.sim.world;

import io.quorumfence.model.DeviceMemory;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The fence devices of the cell, one a host, and the processes that ask them. A process outlives its agent and dies
 * with its host; what it has sent may still work a flight time later. Chance of its own: a seed without power keeps
 * its schedule.
 */
public final class SimPower {
    private static final long LOOK_NS = 10_000 * SimCell.MILLI;
    private static final long SALT = 0x0FF0_0FF0_0BADL;

    /** One process of a holder. */
    private static final class Child {
        final SimHost on;
        final int boot;
        final int process;
        final LocalCommand.RunPower command;
        boolean over;

        Child(SimHost on, LocalCommand.RunPower command) {
            this.on = on;
            this.boot = on.boots;
            this.process = on.agent.process();
            this.command = command;
        }

        boolean lives() {
            return !over && on.powered && on.boots == boot;
        }
    }

    private final SimCell cell;
    private final SplittableRandom random;
    private final List<Child> children = new ArrayList<>();
    /** By holder's process: claims of which nothing is begun any more. */
    private final Set<List<Object>> ended = new HashSet<>();

    private final Set<SimHost> switchedOff = new HashSet<>();
    /** By host and peer: the peer's device has reported it on while the host's agent could see it. */
    private final Set<List<HostId>> trusted = new HashSet<>();
    /** By host and peer: when the device last told the host, truthfully, that the peer is off. */
    private final Map<List<HostId>, Long> foundOffNs = new HashMap<>();
    /** By host: what its agents keep on the local disk. */
    private final Map<HostId, DeviceMemory> memories = new HashMap<>();
    /** By host: {@link #wired} when its agent started. It stands for the devices' settings. */
    private final Map<HostId, Map<HostId, HostId>> settings = new HashMap<>();
    /** The hosts that were reported off while they had power. */
    private final Set<HostId> belied = new HashSet<>();

    /** By device: when the last call ends whose answer was lost or late. */
    private final Map<HostId, Long> unansweredUntilNs = new HashMap<>();

    /** Devices on the power of their host. */
    final Set<HostId> dependent = new HashSet<>();
    /** Devices that nobody reaches. */
    public final Set<HostId> silent = new HashSet<>();
    /** Every call of these hosts' devices fails at once. */
    public final Set<HostId> unroutable = new HashSet<>();
    /** Whose device is really asked under a host's name: a wrong line in the configuration. */
    public final Map<HostId, HostId> wired = new HashMap<>();
    /** These hosts' devices report off, whatever the power. */
    public final Set<HostId> lying = new HashSet<>();
    /** How long the answer about a silent host is on its way. */
    public long answerNs;
    /** Whether agents check the devices periodically. */
    public boolean isChecked = true;
    /** Shares of the calls: the answer is lost; an error though it works; accepted and nothing done; late. */
    double lost;

    double wrong;
    public double idle;
    public double late;
    /** A process stands still for so long between its look at the clock and the device. */
    public long stallNs;
    /** The files by which a process knows of an earlier one's call are lost. */
    public boolean lockLost;
    /** While set, the answers to queries about silent hosts wait in {@link #heldLooks} for a script to deliver them. */
    public boolean holdsLooks;

    public final List<Runnable> heldLooks = new ArrayList<>();
    /** When a switched off host is switched on again by somebody; 0 for never. */
    long backNs;

    /** Offs that left for a device, and those that took a host's power. */
    public int sent;

    public int cuts;
    /** Ons that left for a device. */
    public int ons;

    SimPower(SimCell cell, long seed) {
        this.cell = cell;
        this.random = new SplittableRandom(seed ^ SALT);
    }

    /** Everything that can go wrong does, now and then. */
    public void misbehave() {
        lost = 0.1;
        wrong = 0.1;
        idle = 0.05;
        late = 0.25;
        backNs = random.nextBoolean() ? (500 + random.nextLong(20_000)) * SimCell.MILLI : 0;
        cell.hosts().stream().filter(host -> random.nextInt(3) == 0).forEach(host -> dependent.add(host.id));
        cell.hosts().stream().filter(host -> random.nextInt(8) == 0).forEach(host -> silent.add(host.id));
    }

    /** Calls no longer fail at random. Devices that are unreachable stay so. */
    public void behave() {
        lost = 0;
        wrong = 0;
        idle = 0;
        late = 0;
    }

    private long upTo(long bound) {
        return bound <= 0 ? 0 : random.nextLong(bound);
    }

    private boolean chance(double share) {
        return share > 0 && random.nextDouble() < share;
    }

    void run(SimHost from, LocalCommand.RunPower command) {
        Child child = new Child(from, command);
        if (command.action() == PowerAction.OFF && isBarred(from, command.token())) {
            answer(child, PowerAnswer.NOT_STARTED);
            return;
        }
        children.add(child);
        from.after(upTo(40 * SimCell.MILLI), () -> begin(child));
        long untilDeadline = Math.max(0, command.deadlineNs() - from.nowNs());
        // Its own supervisor, whoever else is paused: a process that is frozen with its host is late, as is this.
        from.after(untilDeadline, () -> end(child, PowerAnswer.UNKNOWN));
    }

    /** The lock: another process's call is not over, or this one has said that none shall begin. */
    private boolean isBarred(SimHost from, FenceToken token) {
        return ended.contains(List.of(from.id, from.agent.process(), token))
                || children.stream()
                        .anyMatch(other -> other.on == from
                                && other.lives()
                                && other.command.action() == PowerAction.OFF
                                && other.process != from.agent.process());
    }

    private void begin(Child child) {
        if (!child.lives()) {
            return;
        }
        boolean off = child.command.action() == PowerAction.OFF;
        if (off && child.on.nowNs() > child.command.notAfterNs()) {
            end(child, PowerAnswer.NOT_STARTED);
            return;
        }
        if (off) {
            cell.oracle.power.begins(child.on, child.command);
        }
        SimHost target = cell.host(wired.getOrDefault(child.command.suspect(), child.command.suspect()));
        long sendNs = 20 * SimCell.MILLI + upTo(150 * SimCell.MILLI) + (off ? stallNs : 0);
        child.on.after(sendNs, () -> {
            if (child.lives()) {
                send(child, target);
            }
        });
    }

    private boolean isSilent(SimHost target) {
        boolean dark = !target.powered && !switchedOff.contains(target) && dependent.contains(target.id);
        return dark || silent.contains(target.id) || unroutable.contains(target.id);
    }

    private void send(Child child, SimHost target) {
        if (unroutable.contains(target.id)) {
            end(child, PowerAnswer.UNKNOWN);
        }
        if (isSilent(target)) {
            return;
        }
        if (child.command.action() == PowerAction.STATUS) {
            back(child, saidOf(child.command.suspect()));
            return;
        }
        if (child.command.action() == PowerAction.ON) {
            cell.oracle.power.switchesOn(child.on, target, child.command.token());
            ons++;
            switchOn(target);
            back(child, PowerAnswer.ACCEPTED);
            return;
        }
        long flight = child.on.config.ladder().powerFlight().toNanos();
        // As long as it may take for a clock that is as fast as clocks may be.
        long worksNs = chance(late) ? flight - 1 - upTo(flight / 4) : upTo(200 * SimCell.MILLI);
        sent++;
        boolean does = !chance(idle);
        cell.time.after(worksNs, () -> {
            if (does) {
                cut(child, target);
            }
        });
        child.on.after(
                chance(late) ? upTo(300 * SimCell.MILLI) : worksNs,
                () -> back(child, chance(wrong) ? PowerAnswer.UNKNOWN : PowerAnswer.ACCEPTED));
    }

    private void cut(Child child, SimHost target) {
        cell.oracle.power.works(child.on, target, child.command.token());
        if (!target.powered) {
            return;
        }
        cuts++;
        target.fenceOff("its fence device, by " + child.on.id);
        switchedOff.add(target);
        int boots = target.boots;
        if (backNs > 0) {
            cell.time.after(backNs, () -> {
                if (target.boots == boots) {
                    switchOn(target);
                }
            });
        }
    }

    public void switchOn(SimHost target) {
        switchedOff.remove(target);
        target.powerOn();
    }

    private boolean losesAnswer(SimHost asker, HostId about) {
        boolean loses = chance(lost);
        if (loses) {
            asker.note("gets no answer from the fence device of " + about);
            noteUnanswered(about, asker.config.ladder().powerTimeout().toNanos());
        }
        return loses;
    }

    private void noteUnanswered(HostId device, long forNs) {
        unansweredUntilNs.merge(device, cell.time.nowNs() + forNs, Math::max);
    }

    private void back(Child child, PowerAnswer answer) {
        if (!losesAnswer(child.on, child.command.suspect())) {
            child.on.after(upTo(50 * SimCell.MILLI), () -> end(child, answer));
        }
    }

    private void end(Child child, PowerAnswer answer) {
        if (child.lives()) {
            child.over = true;
            answer(child, answer);
        }
    }

    private static void answer(Child child, PowerAnswer answer) {
        LocalCommand.RunPower c = child.command;
        child.on.agent.run(
                child.process,
                () -> child.on.agent.offer(new EffectObservation.PowerAnswered(
                        c.work(), c.attempt(), c.action(), answer, "simulated " + answer)));
    }

    void store(SimHost host, DeviceMemory memory) {
        memories.put(host.id, memory);
        memory.distrusted().stream()
                .filter(peer -> !belied.contains(peer))
                .forEach(peer -> cell.oracle.broken(
                        "POWER", host.id + " distrusts the device of " + peer + ", which never lied"));
    }

    /** What was kept of a device counts only while its settings are the same. */
    void agentStarted(SimHost host) {
        Map<HostId, HostId> before = Objects.requireNonNullElse(settings.put(host.id, Map.copyOf(wired)), Map.of());
        UnaryOperator<Set<HostId>> unchanged = hosts -> hosts.stream()
                .filter(peer -> Objects.equals(before.get(peer), wired.get(peer)))
                .collect(Collectors.toSet());
        DeviceMemory kept = memories.computeIfPresent(
                host.id,
                (id, all) -> new DeviceMemory(unchanged.apply(all.trusted()), unchanged.apply(all.distrusted())));
        if (kept != null) {
            host.agent.offer(new EffectObservation.DeviceMemoryLoaded(kept));
        }
    }

    /** The last time at which every other member was off, as far as the host has asked. */
    long allPeersOffNs(SimHost host) {
        return foundOffNs.isEmpty()
                ? Sightings.NEVER
                : host.config.hosts().stream()
                        .filter(peer -> !peer.equals(host.id))
                        .mapToLong(peer -> foundOffNs.getOrDefault(List.of(host.id, peer), Sightings.NEVER))
                        .min()
                        .orElse(Sightings.NEVER);
    }

    /** A look in quiet times, at a process's start and then every so often. */
    void look(SimHost from, int process) {
        if (from.agent.process() != process || from.agent.state() == null || !isChecked) {
            return;
        }
        boolean any = false;
        for (HostId host : from.config.hosts()) {
            if (from.config.ladder().of(host).powered()) {
                any = true;
                PowerAnswer answer = saidOf(host);
                if (answer == PowerAnswer.ON) {
                    trustOnceSeen(from, cell.host(host));
                }
                from.agent.offer(new EffectObservation.PowerChecked(
                        host, answer != PowerAnswer.UNKNOWN, answer, "simulated " + answer));
            }
        }
        if (any) {
            from.after(LOOK_NS, () -> look(from, process));
        }
    }

    private void trustOnceSeen(SimHost from, SimHost peer) {
        long onNs = cell.time.nowNs();
        from.after(from.config.deadlines().suspect().toNanos(), () -> {
            if (from.agent.isResponsive() && cell.oracle.sightings.lastHeard(peer.index, from.index) > onNs) {
                trusted.add(List.of(from.id, peer.id));
            }
        });
    }

    /** Whether the device reports the host off, and the judge has had reason to trust it. */
    boolean reportsOff(SimHost judge, SimHost dead) {
        return saidOf(dead.id) == PowerAnswer.OFF
                && cell.time.nowNs() >= unansweredUntilNs.getOrDefault(dead.id, 0L)
                && trusted.contains(List.of(judge.id, dead.id));
    }

    /** A lost or late answer is a fault until its call ends. This one delayed the proof of a possible witness. */
    long unansweredUntilNs(SimHost except) {
        return unansweredUntilNs.entrySet().stream()
                .filter(call -> !call.getKey().equals(except.id) && !cell.host(call.getKey()).powered)
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    private PowerAnswer saidOf(HostId host) {
        SimHost target = cell.host(wired.getOrDefault(host, host));
        if (isSilent(target)) {
            return PowerAnswer.UNKNOWN;
        }
        if (target.powered && !lying.contains(host)) {
            return PowerAnswer.ON;
        }
        if (cell.host(host).powered) {
            belied.add(host);
        }
        return PowerAnswer.OFF;
    }

    /** A host fell silent. The answer is of any moment between the question and itself, or is lost. */
    void lookAt(SimHost from, LocalCommand.LookAtPower command) {
        int process = from.agent.process();
        from.after(20 * SimCell.MILLI + upTo(200 * SimCell.MILLI), () -> {
            PowerAnswer said = saidOf(command.host());
            if (said == PowerAnswer.OFF && !cell.host(command.host()).powered) {
                foundOffNs.put(List.of(from.id, command.host()), cell.time.nowNs());
            }
            boolean isLost = losesAnswer(from, command.host());
            PowerAnswer answer = isLost ? PowerAnswer.UNKNOWN : said;
            Runnable deliver = () -> from.agent.run(
                    process,
                    () -> from.agent.offer(new EffectObservation.PowerLooked(
                            command.host(), command.look(), answer, "simulated " + answer)));
            if (holdsLooks) {
                heldLooks.add(deliver);
            } else if (isLost) {
                from.after(from.config.ladder().powerTimeout().toNanos(), deliver);
            } else {
                boolean isLate = chance(late);
                long delayNs = answerNs + upTo(isLate ? 5_000 * SimCell.MILLI : 50 * SimCell.MILLI);
                if (isLate) {
                    noteUnanswered(command.host(), delayNs);
                }
                from.after(delayNs, deliver);
            }
        });
    }

    /** Kills what this agent began, waits for what an earlier one did. */
    void end(SimHost from, LocalCommand.EndPower command) {
        int process = from.agent.process();
        if (command.forGood()) {
            ended.add(List.of(from.id, process, command.token()));
        }
        children.stream()
                .filter(child -> child.on == from && child.process == process && child.lives())
                .filter(child -> child.command.token().equals(command.token()))
                .forEach(child -> child.over = true);
        awaitNone(from, process, command);
    }

    private void awaitNone(SimHost from, int process, LocalCommand.EndPower command) {
        children.removeIf(child -> !child.lives());
        boolean none = lockLost
                || children.stream().noneMatch(child -> child.on == from && child.command.action() == PowerAction.OFF);
        if (none) {
            from.agent.run(
                    process,
                    () -> from.agent.offer(new EffectObservation.PowerEnded(command.token(), command.forGood())));
        } else {
            from.after(50 * SimCell.MILLI, () -> awaitNone(from, process, command));
        }
    }
}
