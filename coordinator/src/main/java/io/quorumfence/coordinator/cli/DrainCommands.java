package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.config.Spans;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code qf host drain|resume HOST}. */
final class DrainCommands {
    private DrainCommands() {}

    /** The options of both commands. */
    static final class Change {
        @Mixin
        @SuppressWarnings("NullAway.Init")
        private NamedHost host;

        @Option(names = "--by", paramLabel = "NAME", description = "who does it; default: the user of this shell")
        private String by = System.getProperty("user.name", "unknown");

        @Option(names = "--why", paramLabel = "TEXT", description = "shown by qf recovery")
        private String why = "";

        JsonObject send(Qf qf, String action) {
            return RecoveryScreens.post(qf, host.path(action), JsonObject.of("by", by, "why", why));
        }
    }

    @Command(
            name = "drain",
            description =
                    "Live-migrates a host's VMs away and keeps the host out of placement. Waits until it is empty;"
                            + " exit code 3 if VMs cannot move, 4 if they are still moving.")
    static final class Drain implements Callable<Integer> {
        private static final long LOOK_MS = 500;
        /** A drain that is repeated clears old failures, and the agents' reports take a moment to show that. */
        private static final int STUCK_LOOKS = 6;

        @Spec
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private Change change;

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                description = "how long to wait; default 60m. The drain goes on afterwards")
        private String wait = "60m";

        @Override
        public Integer call() throws InterruptedException {
            Qf qf = RecoveryScreens.root(spec);
            long endNs = System.nanoTime()
                    + Spans.parse(wait)
                            .orElseThrow(() -> new CliFault(Exit.USAGE, "--wait must be a time such as 0s or 10m"))
                            .toNanos();
            JsonObject answer = change.send(qf, "/drain");
            String host = answer.getString("host");
            for (int stuck = 0; ; Thread.sleep(LOOK_MS)) {
                JsonObject cell = Screens.objects(
                                qf.client().get("/v1/recovery" + CellPages.query(answer.getString("cell"))), "cells")
                        .get(0);
                List<JsonObject> left = Screens.objects(cell, "vms").stream()
                        .filter(vm -> occupies(vm, host))
                        .toList();
                boolean current = cell.getBoolean("current");
                stuck = current && left.stream().allMatch(Drain::stays) ? stuck + 1 : 0;
                boolean empty = left.isEmpty() && current;
                Optional<JsonArray> shutOff = shutOff(cell, host);
                if ((empty && shutOff.isPresent()) || stuck >= STUCK_LOOKS || System.nanoTime() >= endNs) {
                    List<String> lines = new ArrayList<>(RecoveryScreens.table(left));
                    lines.addAll(shutOffLines(shutOff, host));
                    lines.add((empty ? "DRAINED" : "NOT EMPTY") + ": host " + host
                            + " takes no VM until qf host resume " + host);
                    shutOff.ifPresent(names -> answer.put("shutOff", names));
                    RecoveryScreens.print(qf, answer.put("vms", new JsonArray(left)), lines);
                    return empty ? Exit.OK : stuck >= STUCK_LOOKS ? Exit.REFUSED : Exit.PENDING;
                }
            }
        }

        /** Empty until the host's agent knows of the drain. An older agent never says. */
        private static Optional<JsonArray> shutOff(JsonObject cell, String host) {
            return Screens.objects(cell, "drained").stream()
                    .filter(drain -> host.equals(drain.getString("host")))
                    .findFirst()
                    .map(drain -> drain.getJsonArray("shutOff"));
        }

        private static List<String> shutOffLines(Optional<JsonArray> shutOff, String host) {
            if (shutOff.isEmpty()) {
                return List.of("the agent of " + host + " has not listed its shut-off VMs; any there stay behind");
            }
            String names = shutOff.get().stream().map(String::valueOf).collect(Collectors.joining(", "));
            return names.isEmpty()
                    ? List.of()
                    : List.of("shut-off VMs that stay on " + host + ": " + Screens.printable(names));
        }

        /** A VM that still shows as running on a drained host has no entry from which it could be moved. */
        private static boolean stays(JsonObject vm) {
            return RecoveryScreens.isStuck(vm) || vm.getString("state").equals("running");
        }

        private static boolean occupies(JsonObject vm, String host) {
            boolean down = Set.of("held", "left-alone").contains(vm.getString("state"))
                    || vm.getString("code").equals("no-host");
            return host.equals(vm.getString("destination")) || (host.equals(vm.getString("host")) && !down);
        }
    }

    @Command(name = "resume", description = "Puts a drained host back into placement. No VM moves back.")
    static final class Resume implements Runnable {
        @Spec
        @SuppressWarnings("NullAway.Init")
        private CommandSpec spec;

        @Mixin
        @SuppressWarnings("NullAway.Init")
        private Change change;

        @Override
        public void run() {
            Qf qf = RecoveryScreens.root(spec);
            JsonObject answer = change.send(qf, "/resume");
            RecoveryScreens.print(
                    qf, answer, List.of("RESUMED: host " + answer.getString("host") + " takes VMs again"));
        }
    }
}
