package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.LabException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a step wants to find in a text, such as a command's output. White space counts as one blank.
 *
 * @param within for how long the text is fetched again until it is right; zero for one try
 */
record Wanted(List<String> mentions, List<String> lacks, Duration within) {
    private static final Duration RETRY = Duration.ofMillis(250);

    static Wanted read(Keys keys) {
        return new Wanted(
                keys.texts("mentions", List.of()),
                keys.texts("lacks", List.of()),
                keys.find("within").map(Yaml::duration).map(Slack::addTo).orElse(Duration.ZERO));
    }

    static String text(Command.Output said) {
        return (said.out() + said.err()).replaceAll("\\s+", " ").strip();
    }

    boolean isIn(String text) {
        return mentions.stream().allMatch(text::contains) && lacks.stream().noneMatch(text::contains);
    }

    /** Runs the command until it ends well and prints what is wanted, or the time is over; returns its last output. */
    Command.Output poll(Supplier<Command.Output> command, Predicate<Command.Output> endsWell) {
        long endNs = System.nanoTime() + within.toNanos();
        Command.Output said = command.get();
        while (!(endsWell.test(said) && isIn(text(said))) && System.nanoTime() < endNs) {
            PowerVerbs.sleep(RETRY);
            said = command.get();
        }
        return said;
    }

    /** Fails the step unless the command ended with the code and printed what is wanted. */
    void insist(String what, int code, Command.Output said) {
        if (said.code() != code || !isIn(text(said))) {
            throw new LabException(what + " should end with " + code
                    + (mentions.isEmpty() ? "" : " and mention " + mentions)
                    + (lacks.isEmpty() ? "" : " and not mention " + lacks)
                    + "; it ended with " + said.code() + ": " + text(said));
        }
    }
}
