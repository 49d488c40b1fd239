package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand.EndVms;
import io.quorumfence.model.observation.EffectObservation.VmsEnded;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VmEnderTest {
    private static final Incarnation INCARNATION = new Incarnation(5, new UUID(1, 2));
    private static final VmId A = VmId.of("0a1b2c3d-0000-4000-8000-00000000000a");
    private static final VmId B = VmId.of("0a1b2c3d-0000-4000-8000-00000000000b");
    private static final String DEAD = "confirmedDead";

    @TempDir(factory = InMemoryTempDir.class)
    Path run;

    private final BlockingQueue<Observation> seen = new LinkedBlockingQueue<>();

    @Test
    void asksForTheseVmsAloneAndTellsWhichAreLeft() throws IOException {
        String vms = found(A, DEAD) + "," + found(B, "stillAlive");
        try (VmEnder ender = with("stillAlive", "still-alive", vms)) {
            ender.end(new EndVms(9, Set.of(A, B)));
            assertThat(Await.<Observation>next(seen)).isEqualTo(new VmsEnded(9, Set.of(B), "still-alive"));
            assertThat(Files.readString(run.resolve("asked")))
                    .isEqualTo("fence v1 boot=" + INCARNATION.bootId() + " counter=5 vms=" + A + "," + B + "\n");
        }
    }

    @Test
    void aVmThatTheAnswerDoesNotNameIsLeft() throws IOException {
        try (VmEnder ender = with(DEAD, "gone", found(A, DEAD))) {
            ender.end(new EndVms(9, Set.of(A, B)));
            assertThat(Await.<Observation>next(seen)).isEqualTo(new VmsEnded(9, Set.of(B), "gone"));
        }
    }

    @Test
    void withoutAHelperAllAreLeft() {
        VmStopperSpec spec = new VmStopperSpec(run.resolve("none"), run, "", List.of());
        try (VmEnder ender = new VmEnder(spec, () -> Optional.of(INCARNATION), seen::add)) {
            ender.end(new EndVms(9, Set.of(A)));
            assertThat(Await.<Observation>next(seen))
                    .isInstanceOfSatisfying(
                            VmsEnded.class, ended -> assertThat(ended.left()).containsExactly(A));
        }
    }

    private static String found(VmId vm, String verdict) {
        return "{\"vm\":\"" + vm + "\",\"verdict\":\"" + verdict + "\",\"pid\":7,\"detail\":\"\"}";
    }

    private VmEnder with(String verdict, String reason, String vms) throws IOException {
        String answer = "{\"v\":1,\"bootId\":\"" + INCARNATION.bootId() + "\",\"counter\":5,\"verdict\":\"" + verdict
                + "\",\"reason\":\"" + reason + "\",\"vms\":[" + vms + "]}";
        Path helper = Files.writeString(
                run.resolve("helper"), "#!/bin/sh\ncat >" + run.resolve("asked") + "\necho '" + answer + "'\n");
        if (!helper.toFile().setExecutable(true)) {
            throw new IOException("not executable");
        }
        return new VmEnder(new VmStopperSpec(helper, run, "", List.of()), () -> Optional.of(INCARNATION), seen::add);
    }
}
