package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** One Debian 12 host of a {@link SystemdCell}. Methods block; any thread. */
record SystemdHost(Path lab, String name) {
    static final Path SCRIPTS = Checkout.find().scripts();
    private static final Duration PATIENCE = Duration.ofMinutes(12);
    private static final Duration AWAIT = Duration.ofMinutes(3);

    /** Runs a bash script as root in the directory of the packages. It must succeed. Returns both outputs. */
    String run(String script) {
        Command.Output said = attempt(script);
        assertThat(said.code()).as("%s:%n%s%n%s", name, script, said.out()).isZero();
        return said.out();
    }

    /** The same for a script that may fail. */
    Command.Output attempt(String script) {
        note("$ " + script.strip());
        Command.Output said = quietly(script);
        note(said.out() + said.err() + "exit " + said.code());
        return said;
    }

    /** Repeats a one-line script until it succeeds. */
    void await(String script) {
        note("await " + script.strip());
        if (!LiveCell.reached(() -> quietly(script + " || { sleep 2; false; }").code() == 0, AWAIT)) {
            run(script);
        }
    }

    /** Boots, and returns when systemd has started everything. */
    void powerOn() {
        box("power-on");
        awaitBoot();
    }

    /** Pulls the plug. The watchdog does the same, and leaves the host off. */
    void powerOff() {
        box("power-off");
    }

    boolean isOn() {
        return quietly("true").code() == 0;
    }

    /** Reboots in order, and returns when systemd has started everything. */
    void reboot() {
        String bootId = "cat /proc/sys/kernel/random/boot_id";
        String before = run(bootId).strip();
        attempt("systemctl reboot");
        await("[ $(" + bootId + ") != " + before + " ]");
        awaitBoot();
    }

    /** Shuts down in order. */
    void shutDown() {
        attempt("systemctl poweroff");
        LiveCell.await(() -> !isOn(), AWAIT, name + " does not shut down");
        powerOff();
    }

    /** The keeper and the stand-in run the installed programs, as the main processes of their own units. */
    void assertHelpersAreInTheirUnits() {
        for (String helper : List.of("keeper", "stand-in")) {
            String pid = "$(systemctl show --property MainPID --value quorumfence-" + helper + ")";
            await("[ \"$(pgrep -x qf-%2$s)\" = %1$s ] && [ /proc/%1$s/exe -ef /usr/libexec/quorumfence/qf-%2$s ]"
                    .formatted(pid, helper));
        }
    }

    /** Gives a host that is off a new system disk. */
    void wipe() {
        Command.of("rm", "-rf", home().resolve("disk")).check("cannot wipe " + name);
    }

    /** Step 4 of docs/reference/reinstall.md. Without the login, qf knows only the cell's copy of the old key. */
    void acceptNewHostKey(SystemdHost reinstalled) {
        run("ssh-keygen -R %1$s; ssh -n root@%1$s true".formatted(reinstalled.name()));
    }

    /** Installs or upgrades agent and coordinator from {@link SystemdCell#CURRENT} or {@link SystemdCell#RELEASED}. */
    void install(String packages) {
        run("apt-get install -qqy --reinstall --allow-downgrades " + packages + "/quorumfence-{agent,coordinator}_*");
    }

    /** Defines a VM without a guest, whose disk is on shared storage. */
    void define(String vm) {
        run("""
                truncate -s 1M /srv/vms/%1$s.raw
                virsh define /dev/stdin <<END
                <domain type='qemu'>
                  <name>%1$s</name><uuid>%2$s</uuid><memory unit='MiB'>16</memory>
                  <os><type arch='x86_64' machine='pc'>hvm</type></os>
                  <devices>
                    <disk type='file' device='disk'>
                      <driver name='qemu' type='raw' cache='none'/>
                      <source file='/srv/vms/%1$s.raw'/><target dev='vda' bus='virtio'/>
                    </disk>
                    <controller type='usb' model='none'/><memballoon model='none'/>
                  </devices>
                </domain>
                END""".formatted(vm, uuidOf(vm)));
    }

    /** Boots a guest in a running VM that counts its seconds, failed writes and boots in the disk's second sector. */
    void bootCounter(String vm) {
        run("dd if=/shared/guest.bin of=/srv/vms/%1$s.raw conv=notrunc,fsync; virsh reset %1$s".formatted(vm));
    }

    /** Waits until that guest writes. None of its writes may have failed. */
    void assertCounts(String vm, int boots) {
        String sector = "dd if=/srv/vms/" + vm + ".raw iflag=direct skip=1 count=1 status=none | od -An -tu4 -N12";
        await("a=$(%1$s); sleep 2; [ \"$a\" != \"$(%1$s)\" ]".formatted(sector));
        assertThat(run(sector)).matches("\\s*\\d+\\s+0\\s+" + boots + "\\s*");
    }

    static UUID uuidOf(String vm) {
        return UUID.nameUUIDFromBytes(vm.getBytes(StandardCharsets.UTF_8));
    }

    /** The process id of each qemu, by its VM's name. */
    Map<String, Long> qemuPids() {
        Map<String, Long> pids = new TreeMap<>();
        run("pgrep -a qemu-system | sed -E 's/ .* guest=([^,]*).*/ \\1/'")
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> pids.put(words[1], Long.parseLong(words[0])));
        return pids;
    }

    /** Gives a command of qf-stallfs, such as {@code hang} or {@code ok}, to this host's mount of /srv/SHARE. */
    void fault(String share, String command) {
        Path socket = home().resolve("ctl/" + share + ".sock");
        Command.of(Checkout.find().labPrograms().resolve("qf-stallfs"), "--to", socket, command)
                .check("cannot set a fault on " + name);
    }

    /** Silently drops the traffic of a host with its own kernel on planes: management, storage or third. */
    void cut(String... planes) {
        links("down", planes);
    }

    void mend(String... planes) {
        links("up", planes);
    }

    private void links(String state, String... planes) {
        for (String plane : planes) {
            note(plane + " " + state);
            Command.of("bash", SCRIPTS.resolve("systemd-host.sh"), "link", lab, name, plane, state)
                    .check("cannot switch a link of " + name);
        }
    }

    private void awaitBoot() {
        await("systemctl is-system-running | grep -qE 'running|degraded'");
    }

    private Command.Output quietly(String script) {
        return Command.of("bash", SCRIPTS.resolve("systemd-host.sh"), "run", lab, name)
                .with("bash", "-ec", "exec 2>&1; cd " + SystemdCell.CURRENT + "\n" + script)
                .within(PATIENCE)
                .run();
    }

    private void box(String verb) {
        note(verb);
        Command.of("bash", SCRIPTS.resolve("box.sh"), verb, lab, name)
                .within(PATIENCE)
                .check(verb + " " + name);
    }

    private Path home() {
        return lab.resolve("boxes").resolve(name);
    }

    /** Adds a line to commands.log. */
    void note(String text) {
        String line = LocalTime.now(ZoneOffset.UTC).withNano(0) + " " + name + " " + text + "\n";
        try {
            Files.writeString(lab.resolve("commands.log"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
