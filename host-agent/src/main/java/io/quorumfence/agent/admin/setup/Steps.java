package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tells the operator of each change by a set-up command, and then makes it unless this is a dry run.
 *
 * @param operator answers a question with yes or no
 */
public record Steps(boolean dryRun, Consumer<String> out, Predicate<String> operator) {

    boolean confirm(String question) {
        return dryRun || operator.test(question);
    }

    /** Something that changes a host or the key directory. */
    interface Change {
        void make() throws IOException;
    }

    void step(String what, Change change) throws IOException {
        say((dryRun ? "would " : "") + what);
        if (!dryRun) {
            change.make();
        }
    }

    void say(String line) {
        out.accept(line);
    }

    void finish(String line) {
        say(dryRun ? "Dry run: nothing was changed." : line);
    }

    static void refuseIfAny(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new StartException("nothing was changed:\n  " + String.join("\n  ", problems));
        }
    }
}
