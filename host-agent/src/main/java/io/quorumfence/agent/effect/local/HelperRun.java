package io.quorumfence.agent.effect.local;

import io.quorumfence.model.Incarnation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One question to the fence helper about this host itself. Blocks for as long as the helper needs, 10 s at most. */
final class HelperRun {
    /** The helper ends by itself within 4 s. */
    private static final long LIMIT_S = 10;

    private static final int ANSWER_MAX = 2 << 20;

    private final VmStopperSpec spec;
    private final Supplier<Optional<Incarnation>> life;

    HelperRun(VmStopperSpec spec, Supplier<Optional<Incarnation>> life) {
        this.spec = spec;
        this.life = life;
    }

    /**
     * Asks.
     *
     * @param vms what stands behind {@code vms=}
     * @throws IOException when there is no answer of this life of the host; its message is one line for people
     */
    HelperAnswer ask(String vms) throws IOException {
        Incarnation now = life.get().orElseThrow(() -> new IOException("this host has no incarnation"));
        try {
            HelperAnswer answer = HelperAnswer.read(call(now, vms));
            if (!answer.isOf(now)) {
                throw new IOException(spec.program() + " reports another incarnation of this host: " + answer.reason());
            }
            return answer;
        } catch (IllegalArgumentException e) {
            throw new IOException("no result of " + spec.program() + ": " + e.getMessage(), e);
        }
    }

    private String call(Incarnation now, String vms) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(spec.command());
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        builder.directory(Path.of("/").toFile());
        Process process = builder.start();
        Future<?> unused = process.onExit().orTimeout(LIMIT_S, TimeUnit.SECONDS).exceptionally(late -> {
            process.destroyForcibly();
            return process;
        });
        try {
            String request = "fence v1 boot=" + now.bootId() + " counter=" + now.counter() + " vms=" + vms + "\n";
            process.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().close();
            String answer = read(process.getInputStream());
            if (answer.isEmpty()) {
                throw new IOException(read(process.getErrorStream()).strip());
            }
            return answer;
        } finally {
            process.destroyForcibly();
        }
    }

    private static String read(InputStream in) throws IOException {
        return new String(in.readNBytes(ANSWER_MAX), StandardCharsets.UTF_8);
    }
}
