package io.quorumfence.lab.ground;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One host of the lab: power button, freezer, and a way to run commands inside. Every method blocks until the box has
 * done it; any thread, but one at a time for power.
 */
public final class Box implements Ground.Host {
    private static final Pattern OFF_AT = Pattern.compile("off at=(\\d+)");
    private static final Duration POWER = Duration.ofSeconds(45);
    private static final String UNMOUNTED = "/run/qf-unmounted-";

    private final String name;
    private final Path labDir;
    private final Path dir;
    private final Path cgroup;
    private final Path boxScript;

    Box(String name, Path labDir, Path labCgroup, Path boxScript) {
        this.name = name;
        this.labDir = labDir;
        this.dir = labDir.resolve("boxes").resolve(name);
        this.cgroup = labCgroup.resolve(name);
        this.boxScript = boxScript;
    }

    @Override
    public String name() {
        return name;
    }

    /** The box's own logs, written from inside. */
    @Override
    public Path logs() {
        return dir.resolve("log");
    }

    Path dir() {
        return dir;
    }

    Path control() {
        return dir.resolve("ctl");
    }

    Path disk(String which) {
        return dir.resolve("disk").resolve(which);
    }

    /** Returns when its storages are mounted; libvirtd may need another second. */
    public void powerOn() {
        script("power-on").check(name + " does not power on");
    }

    /** Pulls the plug. Returns the moment it was pulled, on System.nanoTime's clock. */
    public long powerOff() {
        String said = script("power-off").check(name + " does not power off");
        Matcher at = OFF_AT.matcher(said);
        return at.find() ? Long.parseLong(at.group(1)) : System.nanoTime();
    }

    @Override
    public boolean isOn() {
        return pid().isPresent();
    }

    /** Number of the box's PID 1 as the machine counts. */
    public OptionalLong pid() {
        return Namespaces.livePid(control().resolve("pid"));
    }

    /** The boot id that everybody inside reads; a new one for each boot. */
    public String bootId() {
        return read(dir.resolve("boot_id")).strip();
    }

    /** Stops every process of the box at once, as a hung hypervisor does; the watchdog stand-in runs on outside. */
    public void freeze() {
        write(cgroup.resolve("cgroup.freeze"), "1");
    }

    public void thaw() {
        write(cgroup.resolve("cgroup.freeze"), "0");
    }

    /** A command inside the box, as its root. */
    public Command inside(Object... words) {
        return Command.of(Namespaces.all(control().resolve("pid")), words);
    }

    /** As {@link #inside}, for a daemon: it and its children count among the box's processes and freeze with it. */
    public Command daemon(Object... words) {
        return Command.of("sh", "-c", "echo 0 >\"$0\" && exec \"$@\"", cgroup.resolve("cgroup.procs"))
                .with(Namespaces.all(control().resolve("pid")).toArray())
                .with(words);
    }

    /**
     * Leaves an empty directory where the storage was mounted, until {@link #remount} or the next boot. Files that are
     * open stay usable, as after {@code umount --lazy}.
     */
    public void unmount(String storage) {
        faults(storage).mend(""); // mount(8) would hang on a hung storage
        inside("sh", "-c", "[ -d \"$1\" ] || { mkdir \"$1\" && mount --move \"$0\" \"$1\"; }")
                .with("/qf/" + storage, UNMOUNTED + storage)
                .check("cannot unmount " + storage + " on " + name);
    }

    /** Mounts the storage again if {@link #unmount} took it away. */
    public void remount(String storage) {
        if (Files.isDirectory(Path.of("/proc/" + pid().orElse(0) + "/root" + UNMOUNTED + storage))) {
            inside("sh", "-c", "mount --move \"$1\" \"$0\" && rmdir \"$1\"")
                    .with("/qf/" + storage, UNMOUNTED + storage)
                    .check("cannot mount " + storage + " on " + name);
        }
    }

    /**
     * Powers the box off and erases the state of its agent and its libvirt. Configuration and keys stay, as if
     * {@code qf cell rejoin} had put them back.
     */
    public void eraseSystemDisk() {
        if (isOn()) {
            powerOff();
        }
        Command.of("find", disk("var-lib-quorumfence"), disk("var-lib-libvirt"), disk("var-cache-libvirt"))
                .with("-mindepth", "1", "-delete")
                .check("cannot erase the disk of " + name);
        Command.of("rm", "-rf", disk("etc-libvirt").resolve("qemu"), logs().resolve("libvirt/qemu"))
                .check("cannot erase the VM definitions of " + name);
    }

    /** The agent's own directories on disk and on tmpfs, as the machine sees them. */
    public List<Path> agentDirectories() {
        return List.of(disk("var-lib-quorumfence"), Path.of("/proc/" + pid().orElse(0) + "/root/run/quorumfence"));
    }

    public StorageFaults faults(String storage) {
        Path socket = control().resolve(storage + ".sock");
        if (!isOn()) {
            throw new LabException(name + " is off");
        }
        if (!Files.exists(socket)) {
            throw new LabException(name + " has no storage '" + storage + "' (or still boots)");
        }
        if (read(cgroup.resolve("cgroup.freeze")).startsWith("1")) {
            throw new LabException(name + " is frozen, and its storages with it; thaw it first");
        }
        return new StorageFaults(socket, name + "'s " + storage);
    }

    @Override
    public List<Long> processes() {
        try {
            return Files.readAllLines(cgroup.resolve("cgroup.procs")).stream()
                    .map(Long::valueOf)
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** The supervisor restarts a killed agent unless it is kept down. */
    public void keepAgentDown(boolean down) {
        flag("keep-down", down);
    }

    /** The next agent, and no later one, begins so much later than its supervisor would start it: a busy host's JVM. */
    public void delayNextAgent(Duration span) {
        write(control().resolve("agent-after"), span.toSeconds() + "\n");
    }

    /** Sends a signal (a name without SIG) to the agent. Nothing happens to its keeper and workers. */
    public void signalAgent(String signal) {
        String pid = read(control().resolve("agent.pid")).strip();
        inside("kill", "-" + signal.toUpperCase(Locale.ROOT), pid).check(name + ": cannot signal the agent");
    }

    /** Does nothing if the stand-in has killed the paused agent meanwhile. */
    public void continueAgent() {
        inside("sh", "-c", "kill -CONT \"$(cat /run/qf-lab/agent.pid)\" || true")
                .check(name + ": cannot be reached");
    }

    @Override
    public boolean agentRuns() {
        return Files.exists(control().resolve("agent.pid"));
    }

    /** Sends a signal to every process of the box whose program has this name, by its own process list. */
    public void signalProgram(String signal, String program) {
        Command.Output said = inside("pkill", "-" + signal, "-x", program).run();
        if (said.code() > 1) {
            throw new LabException(name + ": cannot signal " + program + ": " + said.complaint());
        }
    }

    /**
     * Makes processors or disk scarce, for two minutes at most; or memory for the agent and what belongs to it, and
     * returns when the kernel has killed one of them for it.
     */
    public void strain(String scarce) {
        Path script = boxScript.resolveSibling("strain.sh");
        Command command = scarce.equals("memory")
                ? Command.of("bash", script, scarce, labDir, name)
                : inside("setsid", "-f", "bash", script, scarce);
        command.within(POWER).check(name + " cannot be made short of " + scarce);
    }

    /** Returns when agent and keeper are of the next release. */
    public void upgradeAgent() {
        inside("bash", boxScript.resolveSibling("upgrade.sh")).within(POWER).check(name + ": no upgrade");
    }

    /** The agent is told so and ends; then the power is off. */
    public long shutDown() {
        return shutDown("reboot");
    }

    /** @param target what systemd is heading for: reboot or poweroff */
    public long shutDown(String target) {
        keepAgentDown(true);
        inside("bash", scriptNamed("shutdown.sh"), target).within(POWER).check(name + " cannot be shut down");
        long at = powerOff();
        keepAgentDown(false);
        return at;
    }

    /** A receiver of webhooks on port 8099 of the box; what it is sent is in {@link #webhooks}. */
    public void receiveWebhooks() {
        inside(
                        "setsid",
                        "-f",
                        "busybox",
                        "nc",
                        "-ll",
                        "-p",
                        "8099",
                        "-e",
                        "/bin/sh",
                        scriptNamed("webhook.sh"),
                        "/var/log/qf/webhooks")
                .check(name + " receives no webhooks");
    }

    /** One of the lab's scripts, where the box finds it too. */
    public Path scriptNamed(String name) {
        return boxScript.resolveSibling(name);
    }

    /** One JSON object a line. */
    public String webhooks() {
        Path file = logs().resolve("webhooks");
        return Files.exists(file) ? read(file) : "";
    }

    public boolean libvirtAnswers() {
        return Files.exists(control().resolve("libvirt-up"));
    }

    void flag(String file, boolean set) {
        try {
            if (set) {
                Files.writeString(control().resolve(file), "");
            } else {
                Files.deleteIfExists(control().resolve(file));
            }
        } catch (IOException e) {
            throw new LabException(name + ": cannot set " + file + ": " + e.getMessage(), e);
        }
    }

    private Command script(String verb) {
        return Command.of("bash", boxScript, verb, labDir, name).within(POWER);
    }

    private String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new LabException(name + ": no " + file.getFileName() + " (is it on?)", e);
        }
    }

    private void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new LabException(name + ": cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
