package io.quorumfence.lab.ground;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The coordinators of a lab as processes. Each is alone on a machine of the management plane; any thread. */
public final class Coordinators {
    private static final String DEBUGGER = "127.0.0.1:5005";
    private static final Duration END = Duration.ofSeconds(10);

    private final Lab lab;
    private final Checkout checkout;

    Coordinators(Lab lab, Checkout checkout) {
        this.lab = lab;
        this.checkout = checkout;
    }

    /** Its machine, its process, and the port by which the lab asks it. */
    void boot(int number) {
        attach(number);
        if (lab.plan().has(LabPlan.Option.TOKENS) && lab.plan().coordinators() > 1) {
            introduce(number);
        }
        spawn(number, lab.firstBuild(), List.of());
        lab.relay(home(number).resolve("relay.port"), machine(number), "127.0.0.1:8080");
    }

    /** Makes only its machine. */
    void attach(int number) {
        lab.script("attach", name(number), "10.77.1." + (249 + number)).check("cannot attach " + name(number));
    }

    /** Starts this build of it, on the history that an earlier process of it left. */
    public void start(int number) {
        spawn(number, checkout, List.of());
    }

    /** Restarts it as it was booted, but with a list of the others, and open to them. */
    public void link(int number) {
        kill(number);
        introduce(number);
        spawn(number, lab.firstBuild(), List.of());
    }

    private void introduce(int number) {
        Path config = home(number).resolve("coordinator.yaml");
        try {
            Files.writeString(config, Files.readString(config).replace("127.0.0.1", "0.0.0.0"));
            Files.write(
                    config.resolveSibling("coordinators"),
                    IntStream.rangeClosed(1, lab.plan().coordinators())
                            .mapToObj(one -> "http://10.77.1." + (249 + one) + ":8080")
                            .toList());
        } catch (IOException e) {
            throw new LabException("cannot configure " + name(number) + ": " + e.getMessage(), e);
        }
    }

    /**
     * Starts one that is held when it comes to the point. The code is as it is delivered: a debugger holds it.
     *
     * @return once it waits there; the process goes on in all its other threads
     */
    public Trap startTrapped(int number, DeathPoint point) {
        spawn(
                number,
                checkout,
                List.of(
                        "env",
                        "JAVA_TOOL_OPTIONS=-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,quiet=y,address="
                                + DEBUGGER));
        Path port = home(number).resolve("debugger.port");
        if (!Files.exists(port)) {
            lab.relay(port, machine(number), DEBUGGER);
        }
        return Trap.set(Lab.port(port), point);
    }

    private void spawn(int number, Checkout build, List<String> before) {
        List<String> words = new ArrayList<>(before);
        words.addAll(Namespaces.network(machine(number)));
        Path config = home(number).resolve("coordinator.yaml");
        try {
            ObjectNode settings = (ObjectNode) AgentFiles.YAML.readTree(config.toFile());
            if (build.released()) {
                settings.remove("access"); // a release is open without it, and knows no key anonymous
            } else if (lab.plan().has(LabPlan.Option.TOKENS)) {
                settings.putObject("access")
                        .put("tokens", LabTokens.hashes(lab.dir()).toString());
            } else {
                settings.putObject("access").put("anonymous", "operate");
            }
            AgentFiles.YAML.writeValue(config.toFile(), settings);
        } catch (IOException e) {
            throw new LabException("cannot configure " + name(number) + ": " + e.getMessage(), e);
        }
        List<String> command = build.coordinatorCommand(config);
        words.addAll(build.coordinatorClasses().recording(command, home(number)));
        String pid = lab.script("spawn", name(number), home(number).resolve("coordinator.log"))
                .with(words.toArray())
                .check("cannot start " + name(number));
        try {
            Files.writeString(process(number), pid);
        } catch (IOException e) {
            throw new LabException("cannot note the process of " + name(number) + ": " + e.getMessage(), e);
        }
    }

    /** SIGKILL; returns once it is gone. */
    public void kill(int number) {
        long pid = Namespaces.livePid(process(number))
                .orElseThrow(() -> new LabException("coordinator " + number + " does not run"));
        Command.of("kill", "-KILL", pid).check("cannot kill coordinator " + number);
        LabBoot.until(
                () -> Namespaces.livePid(process(number)).isEmpty(), END, "coordinator " + number + " does not end");
    }

    /** Its process as the machine counts; empty while it does not run. */
    public OptionalLong pid(int number) {
        return Namespaces.livePid(process(number));
    }

    /** Its history, with SQLite's write-ahead log. */
    public List<Path> historyFiles(int number) {
        return List.of(home(number).resolve("history.db"), home(number).resolve("history.db-wal"));
    }

    private Path home(int number) {
        return lab.dir().resolve(name(number));
    }

    private Path process(int number) {
        return home(number).resolve("coordinator.pid");
    }

    private Path machine(int number) {
        return lab.dir().resolve(name(number) + ".pid");
    }

    private static String name(int number) {
        return "coord" + number;
    }
}
