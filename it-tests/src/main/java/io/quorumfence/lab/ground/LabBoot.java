package io.quorumfence.lab.ground;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Brings a lab up: files, switch, boxes, storages, agents, coordinators. What can be done at once is. */
public final class LabBoot {
    private final LabPlan plan;
    private final Checkout checkout;
    private final Consumer<String> progress;
    private final Path dir;
    private final Path cgroup;

    /**
     * @param progress one short line for each thing done; called from several threads
     */
    public LabBoot(LabPlan plan, Checkout checkout, Consumer<String> progress) {
        this.plan = plan;
        this.checkout = checkout;
        this.progress = progress;
        this.dir = Labs.base().resolve(plan.id());
        this.cgroup = Cgroup.of(plan.id());
    }

    /** Everything up to agents that were started; whether they joined is for the caller to see. */
    public Lab up() {
        checkout.requireLab(plan.agents());
        checkout.builtFor(plan);
        together(List.of(checkout.agentClasses()::update, checkout.coordinatorClasses()::update));
        LabFiles files = new LabFiles(plan, checkout, dir, cgroup);
        files.writeIdentity();
        Path boxScript = checkout.scripts().resolve("box.sh");
        Lab lab = new Lab(plan, checkout, dir, cgroup, Guard.over(boxScript, dir));
        try {
            recordOwner();
            observeFirst();
            CompletableFuture<Void> image = async(this::guestImage);
            blockDevices();
            files.write();
            lab.script("switch-on").check("cannot build the switch");
            StorageServices services = new StorageServices(lab, checkout);
            services.prepare();
            image.join();
            together(lab.boxes().stream().<Runnable>map(box -> box::powerOn).toList());
            progress.accept("boxes are on");
            if (Bmcs.areWanted(plan)) {
                new Bmcs(lab, boxScript).start();
            }
            services.await();
            if (plan.agents()) {
                together(List.of(() -> formatStorages(lab), () -> awaitLibvirt(lab)));
                startAgents(lab);
                startCoordinators(lab);
            } else {
                awaitLibvirt(lab);
                if (plan.has(LabPlan.Option.ZSTACK)) {
                    lab.coordinators().attach(1);
                }
            }
            return lab;
        } catch (RuntimeException e) {
            lab.close();
            throw unwrapped(e);
        }
    }

    private void recordOwner() {
        write(dir.resolve("owner.pid"), ProcessHandle.current().pid() + "\n");
    }

    /** Observers that are late would see late: all threads so far, which later ones inherit from. Without it, too. */
    private static void observeFirst() {
        String tasks = "/proc/" + ProcessHandle.current().pid() + "/task";
        Command.of("sh", "-c", "renice -n -10 -p $(ls " + tasks + ")").run();
    }

    private void guestImage() {
        Command.of(
                        "bash",
                        checkout.scripts().resolve("guest-image.sh"),
                        dir.resolve("guest"),
                        checkout.labPrograms().resolve("qf-guest"))
                .within(Duration.ofMinutes(3))
                .check("cannot make the VMs' boot image");
    }

    /** A raw storage is a loop device over a file; the lab's list of them is what taking it down goes by. */
    private void blockDevices() {
        for (LabPlan.Storage storage : plan.storages()) {
            if (storage.kind() == LabPlan.Storage.Kind.BLOCK) {
                Path home = dir.resolve("storage").resolve(storage.id());
                Path image = home.resolve("disk.img");
                Command.of("mkdir", "-p", home).check("cannot make " + home);
                Command.of("truncate", "-s", "64M", image).check("cannot make " + image);
                String loop = Command.of("losetup", "--find", "--show", "--direct-io=on", image)
                        .check("cannot make a loop device")
                        .strip();
                Command.of("bash", "-c", "echo \"$1\" >>\"$2\"", "_", loop, dir.resolve("loops"))
                        .check("cannot note " + loop);
                write(home.resolve("device"), loop + "\n");
            }
        }
    }

    private void formatStorages(Lab lab) {
        Box box = lab.boxes().get(0);
        // Formatting the default room for 64 hosts would add seconds to every scenario.
        String capacity = Integer.toString(plan.hosts().size() + 4);
        box.inside(lab.firstBuild()
                        .agentCommand("storage-init", "--capacity", capacity, "--config", "/etc/quorumfence/agent.yaml")
                        .toArray())
                .with("--format", plan.has(LabPlan.Option.FORMAT_1) ? "1" : "2")
                .within(Duration.ofSeconds(40))
                .check("storage-init on " + box.name());
        progress.accept("quorum storages are formatted");
    }

    private void awaitLibvirt(Lab lab) {
        Duration limit = Duration.ofMinutes(plan.has(LabPlan.Option.NFS_DISKS) ? 4 : 1);
        for (Box box : lab.boxes()) {
            until(box::libvirtAnswers, limit, box.name() + "'s libvirtd does not answer");
        }
        progress.accept("libvirtd answers on every host");
    }

    private void startAgents(Lab lab) {
        for (Box box : lab.boxes()) {
            Path relay = box.dir().resolve("relay.port");
            lab.relay(relay, box.control().resolve("pid"), AgentFiles.address(box.name(), 1) + ":7443");
            HostInstall.agent(box, lab.firstBuild());
        }
        progress.accept("agents are starting");
    }

    private void startCoordinators(Lab lab) {
        if (plan.has(LabPlan.Option.TOKENS)) {
            LabTokens.create(dir);
        }
        for (int n = 1; n <= plan.coordinators(); n++) {
            lab.coordinators().boot(n);
        }
    }

    private static CompletableFuture<Void> async(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task, "lab-boot").start());
    }

    /** Runs each on a thread of its own and waits for all. A {@link LabException} of one is thrown as it is. */
    public static void together(List<Runnable> works) {
        try {
            CompletableFuture.allOf(works.stream().map(LabBoot::async).toArray(CompletableFuture[]::new))
                    .join();
        } catch (CompletionException e) {
            throw unwrapped(e);
        }
    }

    private static RuntimeException unwrapped(RuntimeException e) {
        return e instanceof CompletionException && e.getCause() instanceof LabException cause ? cause : e;
    }

    static void until(BooleanSupplier condition, Duration limit, String otherwise) {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new LabException(otherwise + " (waited " + Durations.show(limit) + ")");
            }
            try {
                Thread.sleep(20);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LabException("interrupted while the lab came up", e);
            }
        }
    }

    static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new LabException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
