package io.quorumfence.agent.hook;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation.VmReleased;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Its file and its socket, and what stands in their way. An enforcing host starts no VM without them. */
class HookServerTest {
    private final ReplyRouter replies = new ReplyRouter(Long.MIN_VALUE);
    private static final FileTime OLD = FileTime.fromMillis(1_000);

    @TempDir
    private Path dir;

    private Path file;
    private HookServer server;

    @BeforeEach
    void anEnforcingHost() {
        file = dir.resolve("var/hook");
        server = next();
    }

    @AfterEach
    void close() {
        server.close();
    }

    private HookServer next() {
        return next(observation -> {});
    }

    private HookServer next(Consumer<Observation> inbox) {
        Hook hook = new Hook(HookMode.ENFORCE, Duration.ofSeconds(30));
        return new HookServer(
                dir,
                file,
                hook,
                inbox,
                asked -> Optional.empty(),
                HookSocket.ANY_DISKS,
                () -> 0,
                replies,
                System::nanoTime);
    }

    @Test
    void whatStandsInItsWayIsTriedAgainUntilItIsMended() throws IOException {
        Path inTheWay = Files.createDirectories(dir.resolve(HookServer.SOCKET).resolve("full"));
        Files.createDirectory(file.getParent());
        server.start();
        Await.until("it came as far as its socket", () -> Files.exists(file));

        Files.delete(inTheWay);

        HookSocket.await(dir);
    }

    /** A disk that is full or hangs would keep the next agent from its socket. */
    @Test
    void aFileThatIsRightIsNotWrittenAgain() throws IOException {
        Files.createDirectory(file.getParent());
        server.start();
        HookSocket.await(dir);
        server.close();
        Files.setLastModifiedTime(file, OLD);
        Files.delete(dir.resolve(HookServer.SOCKET));

        server = next();
        server.start();
        HookSocket.await(dir);

        assertThat(Files.getLastModifiedTime(file)).isEqualTo(OLD);
    }

    /** The hook refuses to read it, and says that the agent writes it anew. */
    @Test
    void aFileThatOthersMayWriteIsWrittenAgain() throws IOException {
        Files.createDirectory(file.getParent());
        server.start();
        HookSocket.await(dir);
        server.close();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        Files.delete(dir.resolve(HookServer.SOCKET));

        server = next();
        server.start();
        HookSocket.await(dir);

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    /** The hook notes the end of a VM, and then tells whoever runs: between the two a new agent may begin. */
    @Test
    void anEndThatIsNotedWhileTheNotesAreReadIsToldAllTheSame() throws IOException {
        Files.createDirectory(file.getParent());
        Files.createDirectory(dir.resolve(HookServer.RELEASED));
        VmId first = new VmId(new UUID(7, 1));
        VmId second = new VmId(new UUID(7, 2));
        note(first);
        List<VmId> told = new CopyOnWriteArrayList<>();
        server = next(observation -> {
            VmId vm = ((VmReleased) observation).vm();
            told.add(vm);
            if (vm.equals(first)) {
                hookTells(second);
            }
        });

        server.start();

        Await.until("both ends are told", () -> told.containsAll(List.of(first, second)));
    }

    private void note(VmId vm) throws IOException {
        Files.writeString(dir.resolve(HookServer.RELEASED).resolve(vm.toString()), System.nanoTime() + "\n");
    }

    private void hookTells(VmId vm) {
        Path socket = dir.resolve(HookServer.SOCKET);
        try {
            note(vm);
            try (SocketChannel hook = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                String line = "released v1 vm=" + vm + " said=" + System.nanoTime() + "\n";
                hook.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.ISO_8859_1)));
            }
        } catch (IOException e) {
            // The hook goes on, too: whoever begins later reads its note.
        }
    }
}
