package io.quorumfence.lab.ground;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Puts a build of the product on a lab host, as its package would. It stays across reboots. */
final class HostInstall {
    private static final Duration HAND_OVER = Duration.ofSeconds(90);
    private static final Pattern HELPER = Pattern.compile("[^'\"]*/qf-fence-helper");

    private HostInstall() {}

    /** The host's supervisor runs this build from its next start of the agent on. */
    static void agent(Box box, Checkout build) {
        List<String> command = build.agentCommand("--config", "/etc/quorumfence/agent.yaml");
        String words = build.agentClasses().recording(command, Path.of("/run/qf-lab")).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        Path fresh = box.control().resolve("agent-command.new");
        LabBoot.write(fresh, "#!/bin/sh\nexport QF_NATIVE='" + build.hostPrograms() + "'\nexec " + words + " \"$@\"\n");
        try {
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.move(fresh, box.control().resolve("agent-command"), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new LabException("cannot start the agent of " + box.name() + ": " + e.getMessage(), e);
        }
    }

    /** Returns when only the new keeper runs. */
    static void upgrade(Box box, Checkout to) {
        replace(box, to);
        LabBoot.until(() -> runsKeeperOf(box, to), HAND_OVER, box.name() + " keeps its old keeper");
    }

    /** Follows the install guide: other programs, a check, a restart. */
    private static void replace(Box box, Checkout to) {
        Path keys = box.disk("etc-ssh").resolve("authorized_keys");
        try {
            String helper = Matcher.quoteReplacement(
                    to.hostPrograms().resolve("qf-fence-helper").toString());
            Files.writeString(keys, HELPER.matcher(Files.readString(keys)).replaceAll(helper));
        } catch (IOException e) {
            throw new LabException("cannot replace the fence helper of " + box.name() + ": " + e.getMessage(), e);
        }
        // The package keeps the link's age, by which the agent tells whether libvirt has started since.
        Command.of("sh", "-c", "ln -s \"$0\" \"$1.new\" && touch -h -r \"$1\" \"$1.new\" && mv -T \"$1.new\" \"$1\"")
                .with(
                        to.hostPrograms().resolve("qf-hook"),
                        box.disk("etc-libvirt").resolve("hooks/qemu"))
                .check("cannot replace the hook of " + box.name());
        agent(box, to);
        box.inside(to.agentCommand("--check", "--config", "/etc/quorumfence/agent.yaml")
                        .toArray())
                .within(HAND_OVER)
                .check("the new agent refuses the configuration of " + box.name());
        if (box.agentRuns()) {
            box.signalAgent("TERM");
        } else {
            box.keepAgentDown(false);
        }
    }

    private static boolean runsKeeperOf(Box box, Checkout build) {
        Command keepers =
                box.inside("sh", "-c", "sleep 0.5; for pid in $(pgrep -x qf-keeper); do readlink /proc/$pid/exe; done");
        String wanted = build.hostPrograms().resolve("qf-keeper").toString();
        return keepers.run().out().strip().equals(wanted);
    }
}
