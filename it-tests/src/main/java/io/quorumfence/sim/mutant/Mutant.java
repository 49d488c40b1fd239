package io.quorumfence.sim.mutant;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A guard taken out of the production core, as a change of its source: the core itself knows nothing of mutants. Where
 * two guards cover the same place the mutant takes out both, and each of them alone must hold its script.
 *
 * @param name what was taken out
 * @param rule the rule of the safety argument that stands behind the guard
 * @param attack the scripted schedule that shows it, empty when only seeds do
 * @param seeds a campaign of so many seeds, from 1, shows it; 0 when only the script does
 * @param edits all applied together
 * @param why why the second guard covers the first, in a line; empty when there is none
 * @param second takes out the second guard
 */
public record Mutant(
        String name, String rule, String attack, long seeds, List<Edit> edits, String why, List<Edit> second) {

    /**
     * One replacement in one source file.
     *
     * @param directory relative to the repository's root
     * @param file the end of the path of exactly one file, at any depth below the directory
     * @param find occurs exactly once, perhaps with other line breaks
     */
    public record Edit(String directory, String file, String find, String replace) {}

    private static final String CORE = "host-agent/src/main/java/io/quorumfence/agent/fencing/core/";
    private static final String SHARED = "shared-model/src/main/java/io/quorumfence/";
    static final String NATIVE = "host-agent/src/main/native/";
    private static final String MODEL = "it-tests/src/main/java/io/quorumfence/sim/";

    /** Whether it takes out two guards that cover the same place. */
    public boolean isPair() {
        return !second.isEmpty();
    }

    List<Edit> all() {
        return Stream.concat(edits.stream(), second.stream()).toList();
    }

    /** Takes out the first guard of a pair only. */
    Mutant firstAlone() {
        return new Mutant(name, rule, attack, 0, edits, "", List.of());
    }

    /** Takes out the second guard of a pair only. */
    Mutant secondAlone() {
        return new Mutant(name, rule, attack, 0, second, "", List.of());
    }

    static Mutant of(String name, String rule) {
        return new Mutant(name, rule, "", 0, List.of(), "", List.of());
    }

    Mutant core(String file, String find, String replace) {
        return and(new Edit(CORE, file, find, replace));
    }

    /** For the stand-in's core, which the simulator loads as a library. */
    Mutant inC(String file, String find, String replace) {
        return and(new Edit(NATIVE, file, find, replace));
    }

    Mutant shared(String file, String find, String replace) {
        return and(new Edit(SHARED, file, find, replace));
    }

    /** For what the simulator plays of the agent's own shell, keeper and target helper, outside of the core. */
    Mutant model(String file, String find, String replace) {
        return and(new Edit(MODEL, file, find, replace));
    }

    Mutant shownBy(String script) {
        return new Mutant(name, rule, script, seeds, edits, why, second);
    }

    /** The same, for a campaign alone. */
    public Mutant bySeeds(long number) {
        return new Mutant(name, rule, "", number, edits, why, second);
    }

    Mutant within(long number) {
        return new Mutant(name, rule, attack, number, edits, why, second);
    }

    /** The changes that follow take out the guard that covers for the first one. */
    Mutant coveredBecause(String reason) {
        return new Mutant(name, rule, attack, seeds, edits, reason, second);
    }

    Mutant and(Edit more) {
        List<Edit> longer = new ArrayList<>(why.isEmpty() ? edits : second);
        longer.add(more);
        return why.isEmpty()
                ? new Mutant(name, rule, attack, seeds, List.copyOf(longer), why, second)
                : new Mutant(name, rule, attack, seeds, edits, why, List.copyOf(longer));
    }
}
