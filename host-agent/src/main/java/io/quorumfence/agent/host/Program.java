package io.quorumfence.agent.host;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program within a deadline, and keeps a bounded part of its output. It never blocks in a read, because a child
 * that the program leaves behind may keep the pipe open. One thread at a time uses an object.
 */
public final class Program {
    private static final int OUTPUT_MAX = 8 << 20;
    private static final int ERRORS_MAX = 64 << 10;
    private static final long POLL_MS = 5;

    /**
     * How a program ended by itself.
     *
     * @param isWhole false if the end of its output was dropped
     */
    public record Ended(int code, String out, String err, boolean isWhole) {
        /** Without the output, which may be a secret. */
        @Override
        public String toString() {
            return "exit code " + code;
        }
    }

    private final ProcessBuilder builder;
    private boolean killsDescendants = true;
    private @Nullable Process last;

    private Program(List<String> words) {
        builder = new ProcessBuilder(words);
    }

    /** With this process's environment and directory, as an operator's ssh needs them. */
    public static Program inheriting(List<String> words) {
        return new Program(words);
    }

    /** In the root directory, with nothing but a standard PATH in its environment. */
    public static Program isolated(List<String> words) {
        Program program = new Program(words);
        Map<String, String> environment =
                program.builder.directory(Path.of("/").toFile()).environment();
        environment.clear();
        environment.put("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        return program;
    }

    /** For a program whose children must finish their work even if it is killed. */
    public Program sparingDescendants() {
        killsDescendants = false;
        return this;
    }

    /**
     * Empty if it did not finish within the limit. It is then killed with its descendants. As long as it cannot be
     * killed, as on a hung device, later runs are empty at once.
     *
     * @param input the place for secrets, because no other process can list it
     * @throws IOException if it cannot be started
     */
    public Optional<Ended> run(String input, Duration limit) throws IOException, InterruptedException {
        if (last != null && last.isAlive()) {
            return Optional.empty();
        }
        long endNs = System.nanoTime() + limit.toNanos();
        Process process = builder.start();
        last = process;
        try {
            feed(process, input);
            return await(process, endNs);
        } finally {
            if (process.isAlive()) {
                List<ProcessHandle> descendants =
                        killsDescendants ? process.descendants().toList() : List.of();
                process.toHandle().destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    /** As {@link #run}, but throws if it did not finish. */
    public Ended finish(String input, Duration limit) throws IOException {
        try {
            return run(input, limit).orElseThrow(() -> failure("killed after " + limit.toMillis() + " ms"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("interrupted");
        }
    }

    /** Throws unless it ends with 0. Its output goes to /dev/null, so it can still print after the agent has ended. */
    public void execute(String input, Duration limit) throws IOException {
        builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectErrorStream(true);
        Ended ended = finish(input, limit);
        if (ended.code() != 0) {
            throw failure(ended.toString());
        }
    }

    private IOException failure(String what) {
        return new IOException(builder.command().get(0) + ": " + what);
    }

    /**
     * Starts it without a deadline, for a caller that has to know for how long a disk hangs: the kernel may not let
     * such a program be killed anyway. The caller reads the output as it comes, and closes it.
     */
    public InputStream stream(String input) throws IOException {
        Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        feed(process, input);
        return process.getInputStream();
    }

    private static Optional<Ended> await(Process process, long endNs) throws IOException, InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        do {
            boolean hasEnded = process.waitFor(POLL_MS, TimeUnit.MILLISECONDS);
            drain(process.getInputStream(), out, OUTPUT_MAX);
            drain(process.getErrorStream(), err, ERRORS_MAX);
            if (hasEnded) {
                return Optional.of(new Ended(
                        process.exitValue(),
                        out.toString(StandardCharsets.UTF_8),
                        err.toString(StandardCharsets.UTF_8),
                        out.size() < OUTPUT_MAX));
            }
        } while (System.nanoTime() - endNs < 0);
        return Optional.empty();
    }

    private static void drain(InputStream from, ByteArrayOutputStream kept, int max) throws IOException {
        byte[] more = from.readNBytes(from.available());
        kept.write(more, 0, Math.min(more.length, max - kept.size()));
    }

    /** A program may end without reading its input. Its exit code then says how it went. */
    private static void feed(Process process, String input) throws IOException {
        if (input.isEmpty()) {
            process.getOutputStream().close();
            return;
        }
        Threads.start("program-input", () -> {
            try (PrintWriter in = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8))) {
                in.print(input);
            }
        });
    }
}
