package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation.AbsenceAsked;
import io.quorumfence.model.observation.RequestObservation.EndAsked;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimAgent;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every order of a few ordinary events around one VM and its permits, where a hook asks and where none does. After each
 * order the callers do all that they still may, and the VM must not run twice (I1); then all is healed, they say that
 * they have given up, and it must start somewhere (I7). With {@code -Dqf.test.tier=nightly} the orders are longer.
 */
class PermitOrdersTest {
    private static final int LONGEST = "nightly".equals(System.getProperty("qf.test.tier")) ? 5 : 3;
    private static final int HOSTS = 3;
    /** Longer than a beat may be old: nobody asks for a VM that is just being moved (README). */
    private static final long MOVED_MS = 1_500;

    private static final long TTL_MS = 30_000;

    /** What can happen; false when nothing came of it. */
    private static Map<String, Predicate<Play>> events() {
        Map<String, Predicate<Play>> all = new LinkedHashMap<>();
        for (int host = 1; host <= HOSTS; host++) {
            int at = host;
            all.put("ask for h" + at, play -> play.asks(play.last, at));
            all.put("move to h" + at, play -> play.moves(at));
            all.put("agent of h" + at, play -> play.agentGoesOrComes(at));
            all.put("libvirt of h" + at, play -> play.libvirtHangsOrAnswers(at));
        }
        all.put("redeem", play -> !play.permits.isEmpty() && play.redeems(play.permits.get(play.permits.size() - 1)));
        all.put("start", Play::starts);
        all.put("end", Play::ends);
        return all;
    }

    @ParameterizedTest(name = "hooks ask: {0}")
    @ValueSource(booleans = {false, true})
    void noOrderStartsItTwiceOrNeverAgain(boolean hooks) {
        List<String> broken = new ArrayList<>();
        int orders = follow(hooks, List.of(), broken);
        System.out.println(orders + " orders of up to " + LONGEST + " events, hooks ask: " + hooks);
        assertThat(broken).isEmpty();
    }

    private static int follow(boolean hooks, List<String> before, List<String> broken) {
        int orders = 0;
        for (Map.Entry<String, Predicate<Play>> event : events().entrySet()) {
            boolean twin = event.getKey().endsWith("h3") && before.stream().noneMatch(name -> name.endsWith("h2"));
            if (twin) {
                continue; // the same with h2 and h3 changed over
            }
            List<String> order = new ArrayList<>(before);
            order.add(event.getKey());
            Play play = new Play(hooks);
            before.forEach(name -> play.step(Objects.requireNonNull(events().get(name))));
            boolean happened = play.step(event.getValue());
            String verdict = happened ? play.end() : play.stage.verdict();
            if (!verdict.isEmpty()) {
                broken.add(order + ": " + verdict);
            } else if (happened) {
                orders += 1 + (order.size() < LONGEST ? follow(hooks, order, broken) : 0);
            }
        }
        return orders;
    }

    /** The VM was started on h1 by a permit; callers start nothing without a yes, and once for each. */
    private static final class Play {
        final Stage stage;
        final boolean hooks;
        final List<Permit> permits = new ArrayList<>();
        final List<Permit> answers = new ArrayList<>();
        /** Where the VM was last, by everybody's books. */
        int last = 1;

        Play(boolean hooks) {
            this.hooks = hooks;
            List<CellConfig> configs =
                    Schedule.configs(HOSTS, 1, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, HOSTS, false);
            stage = hooks ? Stage.enforcing(configs) : new Stage(configs, 42);
            stage.cell.quietTickNs = 250 * SimCell.MILLI;
            stage.cell.failedStarts = 0;
            stage.cell.hosts().forEach(host -> host.vms.heardEnds = 1);
            stage.must(asks(1, 1) && redeems(permits.get(0)) && starts(), "SCRIPT", "it does not start on h1");
            stage.run(3_000);
        }

        boolean step(Predicate<Play> event) {
            boolean happened = event.test(this);
            stage.run(200);
            return happened;
        }

        Optional<SimHost> runsOn() {
            return stage.cell.hosts().stream()
                    .filter(host -> host.vms.isRunning(Stage.VM))
                    .findFirst();
        }

        boolean asks(int lastHost, int destination) {
            if (!(stage.ask(lastHost, id -> new AbsenceAsked(id, Stage.VM)) instanceof ReplyCommand.ReplyAbsence says)
                    || says.answer() != ReplyCommand.Absence.ABSENT) {
                return false;
            }
            PermitBasis.HostSays word =
                    new PermitBasis.HostSays(stage.h(lastHost).id, says.life(), FencingMethod.HOST_SAYS);
            HostId to = stage.h(destination).id;
            String request = "request-" + permits.size();
            return stage.ask(destination, id -> new GrantAsked(id, request, Stage.VM, word.host(), to, word, TTL_MS))
                            instanceof ReplyCommand.ReplyPermit got
                    && permits.add(got.permit());
        }

        /** The first answer may have been lost, so a permit is redeemed again at any time. */
        boolean redeems(Permit permit) {
            boolean yes = PermitAttacks.redeems(stage, destination(permit), permit);
            if (yes && !answers.contains(permit)) {
                answers.add(permit);
            }
            return yes;
        }

        private int destination(Permit permit) {
            return stage.cell.host(permit.destination()).index + 1;
        }

        boolean starts() {
            if (answers.isEmpty()) {
                return false;
            }
            last = destination(answers.remove(answers.size() - 1));
            if (hooks) {
                stage.h(last).vms.start(Stage.VM, SimCell.MILLI, 0);
            } else if (!stage.vmRunsOn(last)) {
                stage.h(last).adopt(Stage.VM);
            }
            stage.run(50);
            return true;
        }

        boolean ends() {
            Optional<SimHost> from = runsOn();
            from.ifPresent(host -> host.vms.stop(Stage.VM));
            return from.isPresent();
        }

        /** Nobody moves a VM to where no agent could arm for it. */
        boolean moves(int to) {
            Optional<SimHost> from = runsOn().filter(host -> host != stage.h(to) && stage.leaseLives(to));
            if (from.isEmpty()) {
                return false;
            }
            if (hooks) {
                new SimMove(from.get(), stage.h(to), Stage.VM, SimCell.MILLI, SimCell.MILLI, SimCell.MILLI).begin();
            } else {
                from.get().vms.stop(Stage.VM);
                stage.h(to).adopt(Stage.VM);
            }
            stage.run(MOVED_MS);
            last = stage.vmRunsOn(to) ? to : last;
            return last == to;
        }

        boolean agentGoesOrComes(int host) {
            SimAgent agent = stage.h(host).agent;
            if (agent.isUp()) {
                agent.stop();
            } else {
                agent.start();
                stage.run(500);
            }
            return true;
        }

        boolean libvirtHangsOrAnswers(int host) {
            stage.h(host).vms.libvirtHangs ^= true;
            return true;
        }

        String end() {
            while (!answers.isEmpty()) {
                starts();
            }
            permits.stream().filter(this::redeems).forEach(permit -> starts());
            stage.cell.hosts().forEach(host -> {
                host.vms.libvirtHangs = false;
                host.agent.start();
            });
            stage.run(2_000);
            stage.await(30_000, () -> stage.leaseLives(1) && stage.leaseLives(2) && stage.leaseLives(3));
            stage.run(3_000);
            ends();
            stage.run(1_000);
            permits.forEach(permit -> stage.ask(destination(permit), id -> new EndAsked(id, permit.id(), true)));
            stage.run(1_000);
            int next = last % HOSTS + 1;
            boolean again = asks(last, next) && redeems(permits.get(permits.size() - 1)) && starts();
            stage.must(again && stage.vmRunsOn(next), "I7", "it starts nowhere any more");
            return stage.verdict();
        }
    }
}
