package io.quorumfence.agent.hook;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.fencing.local.TmpfsState;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.Hook;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.GlassBroken;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket at which {@code qf-hook} asks. It lies in the run directory, which is root's alone. Each question is an
 * observation, and its answer the core's; what is asked while too many wait is refused by silence. {@link #accept} may
 * be called from any thread and never blocks; the rest is done on threads of its own.
 */
public final class HookServer implements AutoCloseable {
    public static final String SOCKET = "hook.sock";

    /** Where this exists, the hook refuses every start unless it has its own file. */
    private static final Path AGENT_CONFIG = Path.of("/etc/quorumfence/agent.yaml");

    static final String RELEASED = "hook-released";

    private static final Logger LOG = LoggerFactory.getLogger(HookServer.class);
    private static final int AT_ONCE = 32;
    private static final String USED = ".used";
    private static final long AGAIN_MS = 1_000;
    private static final long LOOK_MS = 50;

    private final Path run;
    private final Path file;
    private final Hook hook;
    private final Consumer<Observation> inbox;
    private final Function<RequestObservation.StartAsked, Optional<ReplyCommand>> guard;
    private final HookDisks disks;
    private final LongSupplier extraNs;
    private final LongSupplier nowNs;
    private final ReleaseNotes released;
    private final ReplyRouter replies;
    private final HookAnswers answers = new HookAnswers();
    private final ThreadPoolExecutor calls = Threads.refusing("hook-call", AT_ONCE);
    private final ScheduledThreadPoolExecutor patience = Threads.timer("hook-patience");
    private volatile Optional<ServerSocketChannel> server = Optional.empty();
    /** Said once, and not each second. */
    private volatile boolean troubled;

    /**
     * @param run on tmpfs
     * @param file on the local disk: what the hook has to know while no agent runs, in the next boot too
     * @param guard may refuse a start before the core hears of it and after the core admits it; may block
     * @param extraNs what slow storage adds to the deadline now; must not block
     */
    public HookServer(
            Path run,
            Path file,
            Hook hook,
            Consumer<Observation> inbox,
            Function<RequestObservation.StartAsked, Optional<ReplyCommand>> guard,
            HookDisks disks,
            LongSupplier extraNs,
            ReplyRouter replies,
            LongSupplier nowNs) {
        this.replies = replies;
        this.guard = guard;
        this.disks = disks;
        this.extraNs = extraNs;
        this.run = run;
        this.file = file;
        this.hook = hook;
        this.inbox = inbox;
        this.nowNs = nowNs;
        released = new ReleaseNotes(run.resolve(RELEASED), nowNs);
    }

    /** What was answered so far. */
    public HookAnswers.Sum answers() {
        return answers.sum();
    }

    /** Returns at once. The disk and the socket are waited for aside. */
    public void start() {
        Threads.start("hook", this::serve);
    }

    @Override
    public void close() {
        calls.shutdownNow();
        patience.shutdownNow();
        server.ifPresent(HookServer::shut);
    }

    private void serve() {
        try {
            if (hook.isAsked() || Files.exists(file) || Files.exists(AGENT_CONFIG)) {
                new HookFile(file, run, hook).keep();
            }
            if (hook.isAsked()) {
                listen();
            }
            // The hook leaves a note before it calls: what is noted from here on is heard, and what was before is read.
            tellGlass();
            released.tell(inbox);
            while (server.isPresent()) {
                take(server.get().accept());
                troubled = false;
            }
        } catch (ClosedChannelException e) {
            LOG.debug("the hook's socket is closed");
        } catch (IOException e) {
            server.ifPresent(HookServer::shut);
            if (!troubled) {
                LOG.error(
                        "hook: {}; an enforcing host starts no VM until this is fixed; retrying every second",
                        Causes.of(e));
            }
            troubled = true;
            again();
        }
    }

    private void listen() throws IOException {
        Path socket = run.resolve(SOCKET);
        Files.deleteIfExists(socket);
        ServerSocketChannel opened = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server = Optional.of(opened);
        if (patience.isShutdown()) {
            shut(opened); // by the time we had it, nobody was left to close it
        }
        opened.bind(UnixDomainSocketAddress.of(socket), AT_ONCE);
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
        LOG.info("hook: {}; the agent listens at {}", hook.mode(), socket);
    }

    private void again() {
        try {
            patience.schedule(this::start, AGAIN_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the hook is closed");
        }
    }

    private void take(SocketChannel call) {
        try {
            calls.execute(() -> answer(call));
        } catch (RejectedExecutionException e) {
            LOG.warn("hook: {} starts are already waiting, so another is refused", AT_ONCE);
            shut(call);
        }
    }

    private void answer(SocketChannel call) {
        var closing = patience.schedule(() -> shut(call), hook.deadline().toMillis(), TimeUnit.MILLISECONDS);
        try (call) {
            String line = HookChannel.read(call);
            if (line.endsWith(HookLine.PATIENT)) {
                closing.cancel(false); // The few lines that follow fit into the socket's buffer.
            }
            Optional<HookLine.DisksAsked> asked = HookLine.disks(line);
            HookChannel.write(call, asked.isPresent() ? checkDisks(asked.get(), call) : reply(line, call));
        } catch (IOException e) {
            LOG.debug("hook: a call ended early: {}", Causes.of(e));
        } finally {
            closing.cancel(false);
        }
    }

    private String checkDisks(HookLine.DisksAsked asked, SocketChannel call) {
        Optional<String> refusal;
        try {
            refusal = disks.refusal(asked.vm(), asked.incoming(), new HookChannel(call))
                    .map(why -> HookLine.refusal(HostRefusal.DISK_IN_USE.code(), why));
        } catch (IOException | InvalidPathException e) {
            refusal = Optional.of(HookLine.refusal(
                    HostRefusal.NO_ANSWER.code(), "the agent cannot identify the VM's disks: " + Causes.of(e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return HookLine.NO_ANSWER;
        }
        refusal.ifPresent(line -> refused(asked.vm(), line));
        return refusal.orElse(HookLine.FREE);
    }

    private void refused(VmId vm, String answer) {
        answers.refused(vm, answer.substring(HookLine.REFUSE.length()).strip(), nowNs.getAsLong());
    }

    private String shown() {
        return "answers, host " + hook.mode().name().toLowerCase(Locale.ROOT) + "\n";
    }

    private String reply(String line, SocketChannel call) throws IOException {
        if (line.equals(HookLine.SHOW)) {
            return shown();
        }
        if (line.equals(HookLine.GLASS)) {
            tellGlass();
            return "told\n";
        }
        Optional<LocalObservation.VmReleased> end = HookLine.released(line);
        if (end.isPresent()) {
            inbox.accept(end.get());
            released.heard();
            disks.released(end.get().vm());
            return "told\n";
        }
        try (ReplyRouter.Ticket ticket = replies.open()) {
            return askCore(line, ticket, call);
        }
    }

    private String askCore(String line, ReplyRouter.Ticket ticket, SocketChannel call) throws IOException {
        Optional<RequestObservation> asked = HookLine.question(line, ticket.id());
        if (asked.isEmpty()) {
            return HookLine.NOT_UNDERSTOOD;
        }
        Optional<ReplyCommand> refusal = guarded(asked.get());
        if (refusal.isPresent()) {
            return noted(asked.get(), HookLine.of(refusal.get(), asked.get()));
        }
        inbox.accept(asked.get());
        try {
            ReplyCommand reply = await(ticket.reply(), call);
            if (reply instanceof ReplyCommand.ReplyAdmitted) {
                // The VM's last host may have reported other disks while the core waited for its stop.
                reply = guarded(asked.get()).orElse(reply);
            }
            if (reply instanceof ReplyCommand.ReplyAdmitted
                    && asked.get() instanceof RequestObservation.StartAsked start
                    && !start.incoming()) {
                // Half of the time that is left, so that a stalled Ceph cannot make the hook refuse.
                disks.admitted(start.vm(), (start.askedNs() + hook.answerNs() - nowNs.getAsLong()) / 2);
            }
            return noted(asked.get(), HookLine.of(reply, asked.get()));
        } catch (TimeoutException | ExecutionException e) {
            return noted(asked.get(), HookLine.NO_ANSWER);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return HookLine.NO_ANSWER;
        }
    }

    private Optional<ReplyCommand> guarded(RequestObservation asked) {
        return asked instanceof RequestObservation.StartAsked start ? guard.apply(start) : Optional.empty();
    }

    private ReplyCommand await(CompletableFuture<ReplyCommand> reply, SocketChannel call)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        long begunNs = nowNs.getAsLong();
        long toldS = 0;
        while (true) {
            try {
                return reply.get(LOOK_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                // Whole seconds, rounded up: the number of lines is bounded, and the core gives up first.
                long extraS = TimeUnit.NANOSECONDS.toSeconds(extraNs.getAsLong() + TimeUnit.SECONDS.toNanos(1) - 1);
                if (extraS > toldS) {
                    toldS = extraS;
                    HookChannel.write(
                            call,
                            HookLine.waitLine(hook.deadline().plusSeconds(toldS).toMillis()));
                }
                if (nowNs.getAsLong() - begunNs
                        > hook.deadline().plusSeconds(toldS).toNanos()) {
                    throw e;
                }
            }
        }
    }

    private String noted(RequestObservation asked, String answer) {
        if (answer.startsWith(HookLine.REFUSE)) {
            HookLine.vm(asked).ifPresent(vm -> refused(vm, answer));
        } else {
            answers.allowed();
        }
        return answer;
    }

    /** What the hook has let pass, also while no agent ran; each is told once. */
    private synchronized void tellGlass() {
        try (Stream<Path> entries = Files.list(run.resolve(TmpfsState.GLASS))) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (name.endsWith(USED)) {
                    String text =
                            Files.readString(entry, StandardCharsets.ISO_8859_1).strip();
                    VmId vm = VmId.of(name.substring(0, name.length() - USED.length()));
                    inbox.accept(new GlassBroken(vm, text, nowNs.getAsLong()));
                    Files.delete(entry);
                }
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            LOG.debug("break-glass has not been used since this boot");
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("hook: cannot read the break-glass records: {}", Causes.of(e));
        }
    }

    private static void shut(Channel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("a socket of the hook did not close: {}", Causes.of(e));
        }
    }
}
