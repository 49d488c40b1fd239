package io.quorumfence.agent.fencing.inventory;

import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.testkit.Facility;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real libvirtd in a mount and a network namespace of its own, reached by a socket in the test's directory. */
public final class PrivateLibvirtd implements AutoCloseable {
    private static final Path DAEMON = Path.of("/usr/sbin/libvirtd");

    private final Process process;
    private final Path socket;

    private PrivateLibvirtd(Process process, Path socket) {
        this.process = process;
        this.socket = socket;
    }

    public static boolean isPossible() {
        return Files.isExecutable(DAEMON) && Facility.NAMESPACES.works();
    }

    public static PrivateLibvirtd start(Path directory) throws IOException {
        Path conf = directory.resolve("libvirtd.conf");
        Files.writeString(conf, """
                auth_unix_rw = "none"
                auth_unix_ro = "none"
                unix_sock_dir = "%s"
                log_outputs = "3:stderr"
                """.formatted(directory));
        // Its own /run, state and configuration: nothing of it meets a libvirtd of the machine.
        String script = "for d in /run /var/lib/libvirt /etc/libvirt /var/cache/libvirt; do"
                + " mkdir -p $d; mount -t tmpfs none $d || exit 1; done; exec " + DAEMON + " -f " + conf + " -p "
                + directory.resolve("libvirtd.pid");
        Process process = new ProcessBuilder("unshare", "-m", "-n", "sh", "-c", script)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("libvirtd.log").toFile())
                .start();
        Path socket = directory.resolve("libvirt-sock");
        PrivateLibvirtd started = new PrivateLibvirtd(process, socket);
        Await.until("libvirtd listens", started::listens);
        return started;
    }

    /** The socket's file is there before the daemon listens; until then a caller is refused. */
    private boolean listens() {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return channel.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** libvirt's test driver behind this daemon: a real connection, and no qemu. */
    public String testUri() {
        return "test+unix:///default?socket=" + socket;
    }

    /** One of the daemon's own drivers, such as {@code secret}. */
    public String uriOf(String driver) {
        return driver + "+unix:///system?socket=" + socket;
    }

    public void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .start()
                .waitFor();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly();
        process.onExit().join();
        Files.deleteIfExists(socket);
    }
}
