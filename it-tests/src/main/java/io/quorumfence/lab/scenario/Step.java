package io.quorumfence.lab.scenario;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One line of a scenario's script.
 *
 * @param name by which expectations refer to it: {@code as}, else the verb, numbered when it stands again
 * @param text its verb and arguments, for people
 * @param hosts the hosts that its arguments name
 * @param at not before this, counted from the first step
 * @param background whether the next step begins at once
 * @param mayFail whether the run goes on when it fails
 */
record Step(
        String name,
        String text,
        List<String> hosts,
        int line,
        Optional<Duration> at,
        boolean background,
        boolean mayFail,
        Action action) {}
