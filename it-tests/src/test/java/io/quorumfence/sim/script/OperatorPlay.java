package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.config.Rejoin;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.RequestObservation.AbsenceAsked;
import io.quorumfence.model.observation.RequestObservation.ClassAsked;
import io.quorumfence.model.observation.RequestObservation.EndAsked;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.observation.RequestObservation.MemberAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOperators;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A cell with a VM on h1, operators who look before they speak and repeat what was not taken, and callers who start
 * nothing without a yes. Each act gives whether anything came of it, and ends what it began when it comes again.
 */
final class OperatorPlay {
    private static final long TTL_MS = 30_000;
    private static final long AGAIN_MS = 3_000;
    private static final int TIMES = 5;
    private static final long ROUND_MS = 4_000;
    /** The published budget, what callers need, and a claim that begins anew. */
    private static final long BUDGET_MS = 24_000;

    private final Stage stage;
    private final int hosts;
    private final boolean waits;
    private final SimOperators operators;
    private final List<Permit> held = new ArrayList<>();
    /** What has been switched over, once or three times. */
    private final Set<String> changed = new HashSet<>();
    /** Hosts in a trouble that nobody wanted. */
    private final Set<SimHost> faulty = new HashSet<>();
    /** Those that may have lost their lease, for that or at a person's wish. */
    private final Set<SimHost> struck = new HashSet<>();

    private boolean isUnprotected;
    private int requests;
    /** Where the VM was last, by the callers' books. */
    private int last = 1;

    /** @param waits whether a host that was fenced takes no VM before an operator has released it */
    OperatorPlay(int hosts, boolean waits) {
        this.hosts = hosts;
        this.waits = waits;
        List<CellConfig> configs =
                Schedule.configs(hosts, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, hosts, false).stream()
                        .map(one -> one.rejoining(waits ? Rejoin.OPERATOR : Rejoin.AUTOMATIC))
                        .toList();
        stage = Stage.enforcing(configs);
        operators = new SimOperators(stage.cell);
        stage.cell.quietTickNs = 250 * SimCell.MILLI;
        stage.cell.failedStarts = 0;
        stage.cell.hosts().forEach(host -> host.vms.heardEnds = 1);
        stage.h(1).vms.start(Stage.VM, SimCell.MILLI, SimCell.MILLI);
        stage.run(3_000);
        stage.must(stage.vmRunsOn(1), "SCRIPT", "the VM does not start on h1");
    }

    /** Whether it is another way than at first from now on. */
    private boolean changes(String what) {
        return changed.add(what) || !changed.remove(what);
    }

    private SimHost strikes(int number) {
        SimHost host = stage.h(number);
        faulty.add(host);
        struck.add(host);
        return host;
    }

    // --- plain faults

    boolean power(int number) {
        SimHost host = strikes(number);
        if (host.powered) {
            stage.powerOff(number);
        } else {
            host.powerOn();
        }
        return true;
    }

    /** Its beats still land, so it has to live on. */
    boolean network(int number) {
        faulty.add(stage.h(number));
        stage.cell.cutAll(stage.h(number), changes("network" + number) ? 1 : -1);
        return true;
    }

    boolean storages(int number) {
        strikes(number);
        stage.hangStorages(number, changes("storages" + number) ? 1 : -1);
        return true;
    }

    boolean agent(int number) {
        SimHost host = strikes(number);
        if (host.agent.isUp()) {
            host.agent.stop();
        } else if (host.up) {
            host.agent.start();
        }
        return host.up;
    }

    // --- operators

    /** Time proves nothing of a host that was disarmed. */
    boolean reaction(int number) {
        isUnprotected = true;
        operators.react(stage.h(number), !changes("reaction" + number));
        return stage.h(number).agent.isUp();
    }

    /** As systemd does it: the guests end, the agent says so, and the power goes. */
    boolean shutDown(int number) {
        SimHost host = stage.h(number);
        struck.add(host);
        List.copyOf(host.vms.all()).forEach(host.vms::stop);
        host.shutDown(Fault.FOR_GOOD);
        return host.up;
    }

    boolean confirmDead(int number) {
        SimHost host = stage.h(number);
        repeat(() -> !host.powered, () -> operators.confirmDead(host, false, false));
        return !host.powered;
    }

    boolean member(int number) {
        SimHost host = stage.h(number);
        struck.add(host);
        String what = "member" + number;
        boolean out = changes(what);
        repeat(() -> changed.contains(what) == out, () -> member(host, !out));
        return true;
    }

    private void member(SimHost host, boolean add) {
        boolean off = !add && !host.powered;
        say(host, id -> new MemberAsked(id, "coordinator", host.id, add, off, "operator", "scripted"));
    }

    boolean vmClass() {
        isUnprotected = true;
        boolean ignore = changes("class");
        repeat(() -> changed.contains("class") == ignore, () -> classed(ignore));
        return true;
    }

    private void classed(boolean ignore) {
        say(stage.h(1), id -> new ClassAsked(id, "coordinator", Stage.VM, ignore, "operator", "scripted"));
    }

    boolean release(int number) {
        operators.release(stage.h(number));
        return stage.h(number).agent.isUp();
    }

    boolean cancel() {
        somebody(stage.h(1)).ifPresent(operators::endPermit);
        return stage.record().permits().stream().anyMatch(Permit::isOpen);
    }

    private void repeat(BooleanSupplier stillSo, Runnable word) {
        for (int i = 0; i < TIMES; i++) {
            stage.cell.time.after(i * AGAIN_MS * SimCell.MILLI, () -> {
                if (stillSo.getAsBoolean()) {
                    word.run();
                }
            });
        }
    }

    private boolean answers(SimHost host) {
        return host.agent.isResponsive() && !changed.contains("network" + (host.index + 1));
    }

    /** An agent that answers, rather not the one in question. */
    private Optional<SimHost> somebody(SimHost not) {
        List<SimHost> up = stage.cell.hosts().stream().filter(this::answers).toList();
        return up.stream()
                .filter(host -> host != not)
                .findFirst()
                .or(() -> up.stream().findFirst());
    }

    private void say(SimHost not, Function<ReplyId, RequestObservation> word) {
        somebody(not).ifPresent(host -> stage.cell.calls.call(stage.cell.faults.gates(), host, word, reply -> {}));
    }

    // --- callers

    /** Somebody gets a permit and holds on to it until all acts are over. */
    boolean asks(int destination) {
        return permit(last, destination).filter(held::add).isPresent();
    }

    private Optional<Permit> permit(int lastHost, int destination) {
        HostId from = stage.h(lastHost).id;
        HostId to = stage.h(destination).id;
        String request = "request-" + ++requests;
        return basis(stage.h(lastHost))
                .map(basis ->
                        stage.ask(destination, id -> new GrantAsked(id, request, Stage.VM, from, to, basis, TTL_MS)))
                .map(reply -> reply instanceof ReplyCommand.ReplyPermit got ? got.permit() : null);
    }

    private Optional<PermitBasis> basis(SimHost from) {
        if (answers(from)
                && stage.ask(from.index + 1, id -> new AbsenceAsked(id, Stage.VM))
                        instanceof ReplyCommand.ReplyAbsence says) {
            return says.answer() == ReplyCommand.Absence.ABSENT
                    ? Optional.of(new PermitBasis.HostSays(from.id, says.life(), FencingMethod.HOST_SAYS))
                    : Optional.empty();
        }
        CellRecord record = stage.record();
        return record.host(from.id)
                .map(HostEntry::incarnation)
                .flatMap(incarnation -> record.standingClaimOn(from.id, incarnation))
                .filter(Claim::isProven)
                .map(claim -> new PermitBasis.ProvenClaim(claim.token()));
    }

    private boolean starts(Permit permit) {
        SimHost to = stage.cell.host(permit.destination());
        boolean yes = answers(to) && PermitAttacks.redeems(stage, to.index + 1, permit);
        if (yes) {
            to.vms.start(Stage.VM, SimCell.MILLI, 0);
            stage.run(50);
        }
        boolean runs = yes && to.vms.isRunning(Stage.VM);
        last = runs ? to.index + 1 : last;
        return runs;
    }

    /** One goes by the books, others by older ones: each asks for a host that he thinks it was last on. */
    private boolean startsSomewhere() {
        for (int i = 0; i < hosts; i++) {
            int from = (last - 1 + i) % hosts + 1;
            for (int to = 1; to <= hosts; to++) {
                boolean worthIt = answers(stage.h(to)) && !stage.vmRunsOn(to);
                if (worthIt && permit(from, to).filter(this::starts).isPresent()) {
                    return true;
                }
            }
        }
        return false;
    }

    // --- what has to hold

    /** Callers try each few seconds; whoever has lost nothing keeps his lease, whatever is said of him or of others. */
    void pass(long ms) {
        long endNs = stage.cell.time.nowNs() + ms * SimCell.MILLI;
        while (stage.cell.time.nowNs() < endNs) {
            stage.run(Math.min(ROUND_MS, ms));
            if (ms >= ROUND_MS) {
                startsSomewhere();
            }
            for (SimHost host : stage.cell.hosts()) {
                boolean lives = host.boots == 1 && stage.leaseLives(host.index + 1);
                stage.must(lives || struck.contains(host), "I5", host.id + " has lost its lease");
            }
        }
    }

    /** The first broken promise; empty when all held. */
    String end() {
        held.forEach(this::starts);
        pass(BUDGET_MS);
        // A beat that hung may land as the watchdog resets its host. Nobody can tell its age, so time counts from it.
        pass(BUDGET_MS - (stage.cell.time.nowNs() - stage.cell.lateBeatNs) / SimCell.MILLI);
        boolean runs = stage.cell.hosts().stream().anyMatch(host -> host.vms.isRunning(Stage.VM));
        boolean isAnyWhole =
                stage.cell.hosts().stream().anyMatch(host -> !faulty.contains(host) && !struck.contains(host));
        boolean promised = faulty.size() <= 1 && isAnyWhole && !isUnprotected && !waits;
        stage.must(runs || !promised, "I7", "one host is in trouble, and the VM does not run");
        boolean untouched = faulty.isEmpty() && !struck.contains(stage.h(1));
        stage.must(!untouched || stage.vmRunsOn(1), "I5", "words alone have stopped the VM");
        heal();
        stage.must(stage.await(90_000, () -> missing().isEmpty()), "I7", "this does not come back: " + missing());
        stage.cell.hosts().forEach(operators::release);
        stage.run(3_000);
        stage.cell.hosts().forEach(host -> host.vms.stop(Stage.VM));
        stage.run(1_000);
        stage.record().permits().stream().filter(Permit::isOpen).forEach(this::givesBack);
        stage.run(1_000);
        boolean again = permit(last, last % hosts + 1).filter(this::starts).isPresent();
        stage.must(again, "I7", "it starts nowhere any more");
        return stage.verdict();
    }

    private void givesBack(Permit permit) {
        stage.ask(stage.cell.host(permit.destination()).index + 1, id -> new EndAsked(id, permit.id(), true));
    }

    private void heal() {
        stage.cell.faults.heal();
        changed.clear();
        for (SimHost host : stage.cell.hosts()) {
            host.powerOn();
            if (host.up) {
                host.agent.start();
            }
            operators.putBack(host);
            repeat(() -> stage.record().retired().contains(host.id), () -> member(host, true));
        }
        repeat(() -> stage.record().exemption(Stage.VM).isPresent(), () -> classed(false));
        stage.run(1_000);
    }

    private List<String> missing() {
        CellRecord record = stage.record();
        List<String> all = new ArrayList<>();
        record.exemption(Stage.VM).ifPresent(entry -> all.add("the VM's protection"));
        stage.cell.hosts().stream()
                .filter(host -> record.retired().contains(host.id) || !stage.leaseLives(host.index + 1) || host.handled)
                .forEach(host -> all.add(host.id.value()));
        return all;
    }
}
