package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The script of migrations and qf-disconnect, against a process with the connections of a qemu. */
@Timeout(60)
class MigrationGuardTest {
    private static final String VM = "5f000000-0000-4000-8000-000000000001";
    private static final String DESTINATION = "127.0.0.1";
    private static final String SCRIPT = "src/main/resources/io/quorumfence/agent/vm/migration/migration-guard.sh";

    /** Prints the port on which it listens. Then it connects to each address that it reads, or accepts a client. */
    private static final String QEMU = """
            import socket, sys
            held = [socket.create_server(("127.0.0.1", 0))]
            print(held[0].getsockname()[1], flush=True)
            for line in sys.stdin:
                held.append(socket.create_connection(tuple(line.split())) if line.strip() else held[0].accept())
                print(flush=True)
            """;

    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path root;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private Process qemu;
    private int vncPort;

    @BeforeEach
    void start() throws IOException {
        qemu = litter.start("python3", "-c", QEMU);
        vncPort = Integer.parseInt(qemu.inputReader(StandardCharsets.UTF_8).readLine());
        Files.copy(Path.of(SCRIPT), root.resolve("guard.sh"));
        Files.createDirectories(root.resolve("run/libvirt/qemu"));
        Files.createDirectories(root.resolve("etc/libvirt"));
        allowPorts(1, 65535);
        saveStatus("running", "booted", "perform3", "");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    private void allowPorts(int first, int last) throws IOException {
        Files.writeString(
                root.resolve("etc/libvirt/qemu.conf"),
                "#migration_port_min = 7\nmigration_port_min = " + first + "\nmigration_port_max = " + last + "\n");
    }

    private void saveStatus(String state, String reason, String phase, String devices) throws IOException {
        Files.writeString(root.resolve("run/libvirt/qemu/my vm.xml"), """
                <domstatus state='%s' reason='%s' pid='%d'>
                  <job type='none' async='migration out' phase='%s' flags='0x3'/>
                  <domain type='kvm' id='1'>
                    <uuid>%s</uuid>
                    %s
                """.formatted(
                        state, reason, qemu.pid(), phase, VM, devices));
    }

    private String[] command(String... words) {
        String path = "PATH=" + root + ":" + System.getenv("PATH");
        List<String> command = new ArrayList<>(List.of("env", path, "LIBVIRT_ROOT=" + root, "sh", root + "/guard.sh"));
        command.addAll(List.of("test:///default", VM, NativePrograms.path("qf-disconnect")));
        command.addAll(List.of(words));
        return command.toArray(String[]::new);
    }

    private Litter.Result guard(String... words) throws IOException, InterruptedException {
        return litter.run(command(words));
    }

    private void watch(String seconds) throws IOException {
        Files.writeString(root.resolve(VM + ".json"), "never renewed");
        litter.start(command("watch", "80", seconds));
    }

    private ServerSocket server(String address) throws IOException {
        ServerSocket server = new ServerSocket(0, 8, InetAddress.getByName(address));
        opened.add(server);
        return server;
    }

    private void tell(String line) throws IOException {
        new PrintWriter(qemu.outputWriter(StandardCharsets.UTF_8), true).println(line);
        qemu.inputReader(StandardCharsets.UTF_8).readLine();
    }

    private Socket connect(ServerSocket server) throws IOException {
        tell(server.getInetAddress().getHostAddress() + " " + server.getLocalPort());
        Socket accepted = server.accept();
        opened.add(accepted);
        return accepted;
    }

    private static boolean isOpen(Socket socket) throws IOException {
        socket.setSoTimeout(100);
        try {
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException e) {
            return true;
        }
    }

    @Test
    void closesAllChannelsOfTheMigrationAndNoOtherConnection() throws Exception {
        ServerSocket connectedDisk = server(DESTINATION);
        ServerSocket namedDisk = server(DESTINATION);
        ServerSocket migration = server(DESTINATION);
        saveStatus("running", "booted", "", "<host name='h2' port='" + namedDisk.getLocalPort() + "'/>");
        Socket earlier = connect(connectedDisk);
        assertThat(guard("prepare", DESTINATION).err()).isEmpty();
        List<Socket> channels = List.of(connect(migration), connect(migration), connect(migration));
        try (Socket viewer = new Socket(DESTINATION, vncPort)) {
            tell("");
            List<Socket> others =
                    List.of(earlier, viewer, connect(connectedDisk), connect(namedDisk), connect(server("127.0.0.2")));

            assertThat(guard("disconnect").out().lines()).hasSize(3);

            for (Socket channel : channels) {
                assertThat(isOpen(channel)).isFalse();
            }
            for (Socket other : others) {
                assertThat(isOpen(other)).as("%s", other).isTrue();
            }
        }
    }

    @Test
    void sparesANewConnectionOutsideLibvirtsPorts() throws Exception {
        ServerSocket migration = server(DESTINATION);
        allowPorts(migration.getLocalPort(), migration.getLocalPort());
        guard("prepare", DESTINATION);
        Socket channel = connect(migration);
        Socket osd = connect(server(DESTINATION));

        guard("disconnect");

        assertThat(isOpen(channel)).isFalse();
        assertThat(isOpen(osd)).isTrue();
    }

    @Test
    void closesNothingIfItCannotTellWhichConnectionsAreTheMigrations() throws Exception {
        assertThat(guard("disconnect").err()).contains("nothing was noted");
        guard("prepare", DESTINATION);
        Socket one = connect(server(DESTINATION));
        Socket other = connect(server(DESTINATION));

        assertThat(guard("disconnect").err()).contains("closed nothing");

        assertThat(isOpen(one)).isTrue();
        assertThat(isOpen(other)).isTrue();
    }

    @Test
    void liftsTheLimitOfTheThrottleWhenTheAgentStaysAway() throws Exception {
        Path virsh = Files.writeString(root.resolve("virsh"), """
                #!/bin/sh
                echo "$*" >>"$0.log"
                printf 'operation: 5\\n{"return": {}}\\n'
                """);
        assertThat(virsh.toFile().setExecutable(true)).isTrue();
        assertThat(guard("limit", "60").code()).isZero();
        watch("1");

        Litter.await("the limit is lifted", () -> !Files.exists(root.resolve(VM + ".limited")));
        assertThat(Files.readString(root.resolve("virsh.log")))
                .containsSubsequence("\"max-cpu-throttle\": 60", "\"max-cpu-throttle\": 99");
    }

    /** Both hosts' libvirt. The destination has a paused copy with token 7. Returns the log of the calls. */
    private Path destinationHasACopy() throws IOException {
        Path virsh = Files.writeString(root.resolve("virsh"), """
                #!/bin/sh
                echo "$2 $3" >>"$0.log"
                case $3 in
                list) echo %s ;;
                dumpxml) echo '<qfh:handover resumes="true" token="7"/>' ;;
                domstate) echo 'paused (user)' ;;
                destroy) [ ! -e "${0%%/*}/disk" ] || chown 0:0 "${0%%/*}/disk" ;;
                esac
                """.formatted(VM));
        assertThat(virsh.toFile().setExecutable(true)).isTrue();
        return Files.createFile(root.resolve("virsh.log"));
    }

    private Litter.Result follow() throws Exception {
        Files.createFile(root.resolve(VM + ".7.handover"));
        return guard("follow", "7", "1", "true", "there");
    }

    @Test
    void releasesTheCopyWithoutAnAgentOnceLibvirtHasConfirmedIt() throws Exception {
        Path calls = destinationHasACopy();
        saveStatus("paused", "migration", "confirm3", "");
        assertThat(follow().code()).isZero();
        assertThat(Files.readAllLines(calls)).containsSubsequence("there resume", "there metadata");
    }

    @Test
    void resumesTheSourceWithoutAnAgentIfLibvirtHasDroppedTheJob() throws Exception {
        Path calls = destinationHasACopy();
        saveStatus("paused", "migration", "", "");
        Path status = root.resolve("run/libvirt/qemu/my vm.xml");
        Files.writeString(status, Files.readString(status).replace("migration out", "none"));
        assertThat(follow().code()).isZero();
        assertThat(Files.readAllLines(calls)).containsExactly("test:///default resume");
        assertThat(root.resolve(VM + ".7.failed")).exists();
    }

    @Test
    void resumesNoSourceWhoseJobGoesOn() throws Exception {
        Path calls = destinationHasACopy();
        for (String phase : List.of("perform3_done", "confirm3", "confirm3_cancelled")) {
            saveStatus("paused", "migration", phase, "");
            assertThat(guard("resume", "7", "1", "true", "").code()).isZero();
        }
        assertThat(calls).isEmptyFile();
    }

    @Test
    void leavesTheCopyOfAnotherMigrationAlone() throws Exception {
        Path calls = destinationHasACopy();
        assertThat(guard("release", "8", "1", "true", "there").code()).isZero();
        assertThat(guard("discard", "8", "1", "true", "there").code()).isZero();
        assertThat(Files.readAllLines(calls)).containsOnly("there list", "there dumpxml");
    }

    @Test
    void keepsTheGuestPausedUntilItsImagesHaveTheirOwnersAgain() throws Exception {
        Path calls = destinationHasACopy();
        Path disk = Files.createFile(root.resolve("disk"));
        if (Files.getAttribute(disk, "unix:uid").equals(0)) {
            Files.setAttribute(disk, "unix:uid", 107);
        }
        Object owner = Files.getAttribute(disk, "unix:uid");
        saveStatus("running", "unpaused", "", "<source file='" + disk + "' index='1'/>");
        guard("discard", "7", "1", "true", "there");
        assertThat(Files.readAllLines(calls))
                .containsSubsequence("test:///default suspend", "there destroy", "test:///default resume");
        assertThat(Files.getAttribute(disk, "unix:uid")).isEqualTo(owner);
    }
}
