package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Coordinators;
import io.quorumfence.lab.ground.DeathPoint;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.Trap;
import io.quorumfence.lab.watch.Timeline;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What stands around the cell: coordinators that die, an operator's word. */
final class CallerVerbs {
    private static final Duration TRAPPED = Duration.ofSeconds(60);
    /** A caller that is to have its answer has it by then. */
    private static final Duration HELD = Duration.ofSeconds(1);

    private static final int REFUSED = 3;

    private CallerVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("kill-coordinator", CallerVerbs::killCoordinator);
        verbs.put("confirm-dead", CallerVerbs::confirmDead);
        verbs.put("zstack", ZStackVerb::read);
        verbs.put("recipe", RecipeVerb::read);
        verbs.put("cloud", CloudVerb::read);
    }

    /** SIGKILL, and a new start on the same history; with {@code at} the new one is killed when it gets there. */
    private static Action killCoordinator(Yaml value, Cast cast) {
        Keys keys = value.keys("kill-coordinator", "coordinator");
        int number = cast.coordinator(keys.need("coordinator"));
        Optional<DeathPoint> point = keys.find("at").map(at -> DeathPoint.of(at.oneOf(DeathPoint.words())));
        keys.end();
        return (stage, step) -> {
            Coordinators coordinators = stage.cell().lab().coordinators();
            stage.cell().gate().excuse(number);
            coordinators.kill(number);
            long at = System.nanoTime();
            if (point.isEmpty()) {
                coordinators.start(number);
            } else {
                Trap trap = coordinators.startTrapped(number, point.get());
                Timeline timeline = stage.cell().timeline();
                CompletableFuture.runAsync(
                        () -> killThere(coordinators, number, trap, point.get(), timeline),
                        task -> new Thread(task, "trap").start());
            }
            return at;
        };
    }

    private static void killThere(
            Coordinators coordinators, int number, Trap trap, DeathPoint point, Timeline timeline) {
        try {
            trap.await(TRAPPED);
            PowerVerbs.sleep(HELD);
            coordinators.kill(number);
            timeline.note("lab", "", "coordinator " + number + " was killed at " + point.word(), "it starts again");
            coordinators.start(number);
        } catch (LabException e) {
            timeline.note("lab", "", "coordinator " + number + " was not killed", String.valueOf(e.getMessage()));
        }
    }

    /** {@code qf host confirm-dead}, as an operator types it who has gone and looked, or says so. */
    private static Action confirmDead(Yaml value, Cast cast) {
        Keys keys = value.keys("confirm-dead", "host");
        String host = cast.host(keys.need("host"));
        Optional<String> refused = keys.find("refused").map(Yaml::text);
        keys.end();
        return (stage, step) -> {
            long at = System.nanoTime();
            Command.Output said = stage.cell()
                    .lab()
                    .managementServer()
                    .qf("host", "confirm-dead", host, "--confirm", host, "--by", "scenario", "--why", "its plug is out")
                    .within(Duration.ofSeconds(90))
                    .run();
            boolean asExpected = refused.isEmpty()
                    ? said.code() == 0
                    : said.code() == REFUSED && said.complaint().contains(refused.get());
            stage.cell()
                    .timeline()
                    .note("operator", host, "said that " + host + " is dead", (said.out() + said.err()).strip());
            if (!asExpected) {
                throw new LabException("the word about " + host + " was "
                        + refused.map(text -> "not refused with " + text).orElse("not taken") + ": "
                        + said.complaint());
            }
            return at;
        };
    }
}
