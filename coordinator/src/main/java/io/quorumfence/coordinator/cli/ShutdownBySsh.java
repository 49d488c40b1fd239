package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Stopping.CellStop;
import io.quorumfence.coordinator.recovery.core.shutdown.AgentlessHosts;
import io.quorumfence.coordinator.recovery.core.shutdown.AgentlessHosts.Action;
import io.quorumfence.coordinator.recovery.core.shutdown.AgentlessHosts.Step;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries out the steps of {@link AgentlessHosts} with shutdown-host.sh. One thread. */
final class ShutdownBySsh {
    private final AgentlessHosts hosts = new AgentlessHosts();
    private final Set<String> unreached = new HashSet<>();
    private final Map<String, CompletableFuture<Runnable>> calls = new HashMap<>();
    private final Set<String> guests = new HashSet<>();
    private final PrintWriter err;

    ShutdownBySsh(PrintWriter err) {
        this.err = err;
    }

    /** Does not wait: a host that does not answer must take no time from the guests of another. */
    void follow(CellStop cell) {
        calls.values().removeIf(call -> {
            boolean isDone = call.isDone();
            if (isDone) {
                call.join().run();
            }
            return isDone;
        });
        for (Step step : hosts.next(cell, System.nanoTime())) {
            calls.put(
                    step.host().host(),
                    CompletableFuture.supplyAsync(() -> call(step, cell), ShutdownBySsh::inBackground));
        }
    }

    /** Waits for the steps that are due, but not for a host that has failed before. */
    void finish(CellStop cell) {
        for (follow(cell); !unreached.containsAll(calls.keySet()); follow(cell)) {
            calls.forEach((host, call) -> {
                if (!unreached.contains(host)) {
                    call.join();
                }
            });
        }
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task, "ssh");
        thread.setDaemon(true);
        thread.start();
    }

    boolean isStopping(String host) {
        return hosts.isStopping(host);
    }

    /** Whether this VM's host stops it by the deadline. */
    boolean stops(String name) {
        return guests.contains(name);
    }

    /** Whether the operator has been told that ssh does not reach it. */
    boolean isUnreached(String host) {
        return unreached.contains(host);
    }

    /** Returns what the command's own thread does with the result. */
    private Runnable call(Step step, CellStop cell) {
        String host = step.host().host();
        try {
            String functions = RootShell.resource("shutdown-host.sh");
            List<String> words = new ArrayList<>(List.of(step.action().name().toLowerCase(Locale.ROOT)));
            if (step.action() == Action.STOP_GUESTS) {
                String lines = step.host().guests().stream()
                        .map(guest -> guest.vm() + " " + guest.askInMs() / 1000)
                        .collect(Collectors.joining("\n"));
                words.addAll(List.of(String.valueOf(cell.remainingMs() / 1000), lines, functions));
            }
            String bootId = step.host().bootId();
            String said = new HostLogins(bootId.equals(RootShell.bootId()) ? host : "")
                    .call(
                            host,
                            functions + "require_boot " + HostLogins.quoted(Stream.of(bootId)) + "\n",
                            words.stream());
            return () -> succeeded(step, said);
        } catch (IOException e) {
            return () -> failed(step, String.valueOf(e.getMessage()));
        }
    }

    private void succeeded(Step step, String said) {
        String host = step.host().host();
        hosts.done(step, true, System.nanoTime());
        unreached.remove(host);
        if (step.action() == Action.STOP_GUESTS) {
            step.host().guests().forEach(guest -> guests.add(guest.name()));
            say(host + " has no agent, so it shuts its guests down and powers off by ssh.");
        } else if (step.action() == Action.CANCEL && said.endsWith("cancelled")) {
            say("The guests that have shut down on " + host + " stay off. Once it has an agent, use qf vm start.");
        }
    }

    /** A host that is not told that it is the last powers off at the deadline. */
    private void failed(Step step, String why) {
        String host = step.host().host();
        hosts.done(step, false, System.nanoTime());
        if (step.action() == Action.STOP_GUESTS && unreached.add(host)) {
            say(host + " has no agent, and ssh to it fails: " + why + ". Shut it down by hand before the deadline;"
                    + " otherwise its watchdog resets it under its guests.");
        }
    }

    private void say(String line) {
        err.println(Text.printable(line));
        err.flush();
    }
}
