package io.quorumfence.packages;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.LabBoot;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.testkit.Facility;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Debian 12 hosts with real systemd and libvirt, in systemd-nspawn, named and addressed as in docs/guide/install.md.
 * Each mounts /srv/quorum1 to /srv/quorum4 and /srv/vms, and root logs in from each to each. kvm1 to kvm3 are on; kvm4
 * is a spare. Closing it leaves the journals and all commands in it-tests/target/systemd/NAME.
 */
final class SystemdCell implements AutoCloseable {
    /** Where the hosts find this checkout's packages. */
    static final String CURRENT = "/shared/current";

    /** Where they find those of the latest release, after {@link #buildRelease}. */
    static final String RELEASED = "/shared/released";

    static final String CELL_FILE = "/root/cell.yaml";

    /** The cell file's lines for what differs from real hosts: they are slow, and their watchdog is a FIFO. */
    static final String AGENT =
            "capacity: 8\nagent: {profile: patient, watchdog: {kind: fifo-lab, device: /dev/qf-watchdog}}\n";

    private static final String RELEASE = "77855833";
    private static final Path HOME = Checkout.find().home();
    private static final Path BASE = Path.of("/var/tmp/qf-systemd");
    private static final Duration BUILD = Duration.ofMinutes(20);

    private final Path lab;
    private final Path logs;
    private final Process guard;

    private SystemdCell(String name) {
        this(name, BASE.resolve(Labs.freshId()), "");
    }

    private SystemdCell(String name, Path lab, String suite) {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        this.lab = lab;
        logs = HOME.resolve("it-tests/target/systemd").resolve(name);
        if (!Files.exists(lab)) {
            script("systemd-host.sh", "prepare", lab, suite).check("cannot prepare the hosts");
            script("box.sh", "switch-on", lab).check("cannot build the switch");
        }
        try {
            // It takes the lab down when its input closes, however this process ends.
            guard = new ProcessBuilder(
                            "setsid", "--wait", "bash", SystemdHost.SCRIPTS + "/box.sh", "guard", lab.toString())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Three hosts that have nothing of ours. kvm1 runs the VM vm1, and so on. */
    static SystemdCell bare(String name) {
        return bare(name, "");
    }

    /** Only kvm1, which has nothing of ours. */
    static SystemdCell oneHost(String name) {
        return new SystemdCell(name).closedOnFailure(cell -> {
            script("systemd-host.sh", "packages", cell.lab).check("cannot build the packages");
            cell.host(1).powerOn();
        });
    }

    /** @param suite a suite of Debian, such as trixie; empty for the default */
    static SystemdCell bare(String name, String suite) {
        return new SystemdCell(name, BASE.resolve(Labs.freshId()), suite)
                .closedOnFailure(cell -> cell.boot(host -> {
                    host.define(vmOf(host));
                    host.run("virsh start " + vmOf(host));
                }));
    }

    /**
     * The same hosts as a healthy, enforcing cell with automatic recovery. With {@code -Dqf.systemd.reuse=NAME} the
     * first run saves that cell, and later runs boot it and install the current packages, which is much quicker.
     */
    static SystemdCell enforcing(String name, int storages) {
        return madeBy(name, String.valueOf(storages), cell -> cell.setUp(CURRENT, cellFile(3, storages)));
    }

    /** The same with another set-up of the bare hosts, which is saved as this kind. */
    static SystemdCell madeBy(String name, String kind, Consumer<SystemdCell> setUp) {
        String reuse = System.getProperty("qf.systemd.reuse", "");
        Path saved = BASE.resolve("saved-" + reuse + "-" + kind);
        if (Files.exists(saved)) {
            return new SystemdCell(name).closedOnFailure(cell -> cell.restore(saved));
        }
        return bare(name).closedOnFailure(cell -> {
            setUp.accept(cell);
            if (!reuse.isEmpty()) {
                script("systemd-host.sh", "save", cell.lab, saved).check("cannot save the cell");
            }
        });
    }

    /**
     * Three hosts with kernels of their own and nothing of ours, whose storage is on the machine {@link #nas}.
     *
     * @param kept if not empty, the name of a lab that stays on after this process, and that later runs use as it is
     */
    static SystemdCell onOwnKernels(String name, String kept) throws IOException {
        if (System.getenv("QF_KERNEL_DIR") == null) {
            SingleKernel.requireUserModeLinux(System.getenv().getOrDefault("QF_KERNEL_SUITE", "sid"));
        }
        SystemdCell cell = kept.isEmpty() ? new SystemdCell(name) : new SystemdCell(name, BASE.resolve(kept), "");
        if (!kept.isEmpty()) {
            cell.guard.outputWriter().append("keep\n").flush();
        }
        if (!Files.exists(cell.lab.resolve("boxes/nas"))) {
            script("systemd-host.sh", "kernels", cell.lab).check("cannot prepare the kernels");
            cell.nas().powerOn();
            cell.boot(host -> {});
        }
        return cell;
    }

    /** The NFS server and iSCSI target of {@link #onOwnKernels}. */
    SystemdHost nas() {
        return new SystemdHost(lab, "nas");
    }

    /** The text of a cell file with the first hosts and storages. */
    static String cellFile(int hosts, int storages) {
        String host = "  - {host: kvm%1$d, addresses: {management: 192.0.2.1%1$d, storage: 198.51.100.1%1$d}}\n";
        return "cell: cell1\nhosts:\n"
                + IntStream.rangeClosed(1, hosts).mapToObj(host::formatted).collect(Collectors.joining())
                + "storages: "
                + IntStream.rangeClosed(1, storages)
                        .mapToObj(n -> "/srv/quorum" + n)
                        .toList() + "\nrecovery: {mode: restart}\n" + AGENT;
    }

    /** Installs the packages on the bare hosts, and makes them an enforcing cell. */
    void setUp(String packages, String cellFile) {
        onEach(host -> {
            host.install(packages);
            host.run("systemctl mask quorumfence-classes"); // it costs more processor time than it saves here
        });
        writeCellFile(cellFile);
        host(1).run("qf cell init " + CELL_FILE);
        host(1).run("qf cell enforce " + CELL_FILE);
        awaitHealthy();
    }

    /** Erases the hosts' system disks, and installs today's packages there. */
    void reinstall(List<SystemdHost> hosts) {
        hosts.forEach(SystemdHost::powerOff);
        hosts.parallelStream().forEach(host -> {
            host.wipe();
            host.powerOn();
            host.install(CURRENT);
            host.run("systemctl mask quorumfence-classes");
        });
    }

    /** Writes {@link #CELL_FILE} on kvm1. */
    void writeCellFile(String text) {
        host(1).run("cat >" + CELL_FILE + " <<'END'\n" + text + "\nEND");
    }

    /** Waits until {@code qf status} on kvm1 exits with 0. */
    void awaitHealthy() {
        host(1).await("qf status");
    }

    /** Waits until kvm1 runs only vm1, and so on, each with the guest of {@link SystemdHost#bootCounter}. */
    void assertGuestsAreAtHomeInTheirFirstBoot() {
        onEach(host -> {
            host.await("[ \"$(virsh list --name --state-running)\" = " + vmOf(host) + " ]");
            host.assertCounts(vmOf(host), 1);
        });
        awaitHealthy();
    }

    /** kvm1 to kvm4. */
    SystemdHost host(int number) {
        return new SystemdHost(lab, "kvm" + number);
    }

    /** kvm1 to kvm3. */
    List<SystemdHost> hosts() {
        return List.of(host(1), host(2), host(3));
    }

    /** Boots kvm4 and installs the current packages there. */
    SystemdHost spare() {
        host(4).powerOn();
        host(4).install(CURRENT);
        return host(4);
    }

    /** Runs on kvm1 to kvm3 at once. */
    void onEach(Consumer<SystemdHost> work) {
        LabBoot.together(
                hosts().stream().<Runnable>map(host -> () -> work.accept(host)).toList());
    }

    /** The process id of each qemu on the hosts that are on, by {@code HOST/VM}. */
    Map<String, Long> qemuPids() {
        Map<String, Long> pids = new TreeMap<>();
        IntStream.rangeClosed(1, 4)
                .mapToObj(this::host)
                .filter(SystemdHost::isOn)
                .forEach(host -> host.qemuPids().forEach((vm, pid) -> pids.put(host.name() + "/" + vm, pid)));
        return pids;
    }

    /** Fills {@link #RELEASED}. The release is built once for each checkout. */
    void buildRelease() {
        Path release = HOME.resolve("target/released-" + RELEASE);
        script("released.sh", HOME, release, RELEASE).check("cannot build the release");
        Command.of("bash", "-ec", """
                        export SOURCE_DATE_EPOCH=$(git -C "$1" log -1 --format=%ct "$2")
                        [ -d "$3/debs" ] || { bash "$3/packaging/build.sh" "$3/new"; mv "$3/new" "$3/debs"; }
                        cp -r "$3/debs" "$4"
                        """, "bash", HOME, RELEASE, release, lab.resolve("shared/released"))
                .within(BUILD)
                .check("cannot build the release's packages");
    }

    @Override
    public void close() {
        try {
            Command.of("rm", "-rf", logs).run();
            script("systemd-host.sh", "collect", lab, logs).run();
            Command.of("cp", lab.resolve("commands.log"), logs).run();
            guard.getOutputStream().close();
            guard.onExit().join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void boot(Consumer<SystemdHost> then) {
        LabBoot.together(List.of(
                () -> script("systemd-host.sh", "packages", lab).check("cannot build the packages"),
                () -> onEach(host -> {
                    host.powerOn();
                    then.accept(host);
                })));
    }

    /** The VMs start before the coordinators, which might place them otherwise. */
    private void restore(Path saved) {
        script("systemd-host.sh", "restore", lab, saved).check("cannot restore the cell");
        boot(host -> {});
        onEach(host -> host.install(CURRENT));
        onEach(host -> {
            host.run("systemctl unmask quorumfence-{agent,keeper}; systemctl start quorumfence-agent");
            host.await("virsh start " + vmOf(host));
        });
        onEach(host -> host.run("systemctl unmask quorumfence-coordinator; systemctl start multi-user.target"));
        awaitHealthy();
    }

    private static String vmOf(SystemdHost host) {
        return host.name().substring(1);
    }

    private SystemdCell closedOnFailure(Consumer<SystemdCell> work) {
        try {
            work.accept(this);
            return this;
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private static Command script(String name, Object... arguments) {
        return Command.of("bash", SystemdHost.SCRIPTS.resolve(name))
                .with(arguments)
                .within(BUILD);
    }
}
