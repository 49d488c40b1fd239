package io.quorumfence.agent.hook;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.fencing.local.Natives;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation.StartAsked;
import io.quorumfence.testkit.RetriedTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The real hook and the real socket on slow storage. */
@Timeout(60)
class HookPatienceTest {
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-00000000abcd");
    private Duration deadline = Duration.ofSeconds(30);

    @TempDir
    private Path dir;

    private final ReplyRouter replies = new ReplyRouter(Long.MIN_VALUE);
    private final BlockingQueue<Observation> seen = new LinkedBlockingQueue<>();

    private HookServer serve(long extraS) {
        HookServer server = new HookServer(
                dir,
                dir.resolve("hook"),
                new Hook(HookMode.ENFORCE, deadline),
                seen::add,
                asked -> Optional.empty(),
                HookSocket.ANY_DISKS,
                () -> TimeUnit.SECONDS.toNanos(extraS),
                replies,
                System::nanoTime);
        server.start();
        HookSocket.await(dir);
        return server;
    }

    private Process start() throws IOException {
        return start("");
    }

    private Process start(String devices) throws IOException {
        String program = Natives.program("qf-hook").toString();
        Process hook = new ProcessBuilder(
                        program, "--conf", dir.resolve("hook").toString(), "v1", "start", "begin", "-")
                .start();
        try (OutputStream xml = hook.getOutputStream()) {
            xml.write(("<domain><uuid>" + VM + "</uuid>" + devices + "</domain>").getBytes(StandardCharsets.UTF_8));
        }
        return hook;
    }

    private static String read(SocketChannel from) throws IOException {
        return new BufferedReader(Channels.newReader(from, StandardCharsets.UTF_8)).readLine();
    }

    private static void write(SocketChannel to, String text) throws IOException {
        to.write(StandardCharsets.UTF_8.encode(text));
    }

    @RetriedTest(reason = "the agent must extend the deadline within its first 2 s")
    void slowStorageMovesTheDeadline() throws Exception {
        deadline = Duration.ofSeconds(2);
        try (HookServer server = serve(30)) {
            Process hook = start();
            StartAsked asked = (StartAsked) Await.next(seen);

            assertThat(hook.waitFor(3, TimeUnit.SECONDS))
                    .as("ended by its deadline")
                    .isFalse();
            replies.deliver(new ReplyCommand.ReplyAdmitted(asked.reply(), VM, 17, 50));
            assertThat(hook.waitFor()).isZero();
        }
    }

    @Test
    void theMovedDeadlineEndsTheWait() throws Exception {
        deadline = Duration.ofSeconds(2);
        HookServer server = serve(1);
        try (server) {
            Process hook = start();

            assertThat(hook.waitFor()).isEqualTo(1);
            assertThat(hook.getErrorStream()).asString(StandardCharsets.UTF_8).contains("no-answer");
        }
    }

    @Test
    void anAgentThatDoesNotCompareDisksRefusesTheStart() throws Exception {
        new HookFile(dir.resolve("hook"), dir, new Hook(HookMode.ENFORCE, deadline)).keep();
        try (ServerSocketChannel agent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            agent.bind(UnixDomainSocketAddress.of(dir.resolve(HookServer.SOCKET)));
            Process hook = start("<disk type='file'/>");
            try (SocketChannel disks = agent.accept()) {
                assertThat(read(disks)).startsWith("disks v1");
                write(disks, HookLine.NOT_UNDERSTOOD);
            }
            assertThat(hook.waitFor()).isEqualTo(1);
            assertThat(hook.getErrorStream()).asString(StandardCharsets.UTF_8).contains("not-understood");
        }
    }
}
