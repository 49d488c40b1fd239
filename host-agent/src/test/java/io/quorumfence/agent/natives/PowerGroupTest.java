package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.host.clock.RawClock;
import io.quorumfence.testkit.Facility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The process group that qf-power gives a fence agent: signals to it reach all of the agent, and nobody else. */
@Timeout(60)
class PowerGroupTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path dir;

    private Path agent(String script) throws IOException {
        Path agent = Files.writeString(dir.resolve("fence_test"), "#!/bin/sh\n" + script + "\n");
        return Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** @param before runs what follows as "$@", and the words of a shell before that */
    private ProcessBuilder power(Path agent, String... before) {
        String end = Long.toString(new RawClock().nowNs() + LONG.toNanos());
        List<String> command = new ArrayList<>(List.of(before));
        command.addAll(List.of(
                NativePrograms.path("qf-power"), "--lock", dir.resolve("lock").toString()));
        command.addAll(List.of("--not-after", end, "--deadline", end, "--", agent.toString()));
        return new ProcessBuilder(command);
    }

    /** As a shell script does that cleans up behind itself; the caller of qf-power is the host's agent. */
    @Test
    void anAgentThatSignalsItsGroupReachesNeitherQfPowerNorItsCaller() throws Exception {
        Path agent = agent("kill 0");

        Process caller = litter.start(power(agent, "setsid", "sh", "-c", "\"$@\"; echo the caller lives", "sh"));

        assertThat(Litter.end(caller).out()).isEqualTo("signal 15\nthe caller lives\n");
    }

    /** Children that stay in the group need no list of the kernel's to be found. */
    @Test
    void whatAFenceAgentStartedEndsWithItWhereNobodyListsProcesses() throws Exception {
        Facility.NAMESPACES.require();
        Path child = dir.resolve("child");
        Path agent = agent("sleep 100 &\necho $! > " + child + ".new && mv " + child + ".new " + child + "\nwait");
        Process power = litter.start(
                power(agent, "unshare", "--mount", "sh", "-c", "mount -t tmpfs none /proc && exec \"$@\"", "sh"));
        Litter.await("it asks", () -> Files.exists(child));
        long left = Long.parseLong(Files.readString(child).strip());
        litter.later(() -> ProcessHandle.of(left).ifPresent(ProcessHandle::destroyForcibly));

        Litter.signal("TERM", power.pid());

        Litter.await("nothing of it is left", () -> !power.isAlive());
        assertThat(Litter.end(power).out()).isEqualTo("killed\n");
        assertThat(Litter.ended(left)).isTrue();
    }
}
