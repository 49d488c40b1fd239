package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.model.VmId;
import io.quorumfence.model.WatchdogKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Calls qf-freeze, which pauses this host's VMs behind a packet filter when its lease ends, so that they can resume
 * after the outage. Each call blocks for 10 s at most, and returns why it failed, or nothing. Any thread.
 *
 * @param watchdog only a real one lets the filter cover the whole machine, since only a reset of the machine ends it
 */
public record FreezeProgram(Path program, Path run, WatchdogKind watchdog, int peerPort) {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** Changes nothing. */
    public Optional<String> check(Set<VmId> ignored) {
        return call("check", ignored);
    }

    Optional<String> freeze(Set<VmId> ignored) {
        return call("freeze", ignored);
    }

    Optional<String> resume() {
        return call("resume", Set.of());
    }

    /** Whether a freeze has begun in this boot and was not undone. */
    boolean hasMarker() {
        return !Files.notExists(run.resolve("frozen"));
    }

    private Optional<String> call(String verb, Set<VmId> ignored) {
        String scope = watchdog == WatchdogKind.DEVICE || watchdog == WatchdogKind.SOFTDOG ? "machine" : "container";
        List<String> words = new ArrayList<>(List.of(program.toString(), verb, "--scope", scope));
        words.addAll(List.of("--run", run.toString(), "--port", Integer.toString(peerPort)));
        ignored.forEach(vm -> words.addAll(List.of("--ignore", vm.toString())));
        ProgramRun result = ProgramRun.of(words, "", LIMIT);
        String answer = result.out().strip();
        if (result.code() == 0 && answer.equals("ok")) {
            return Optional.empty();
        }
        return Optional.of(answer.isEmpty() ? "qf-freeze gave no answer: " + result.complaint() : answer);
    }
}
