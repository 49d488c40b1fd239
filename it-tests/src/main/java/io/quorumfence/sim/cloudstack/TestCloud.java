package io.quorumfence.sim.cloudstack;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** CloudStack's hosts and VMs, their state machines and its HA work. For one thread. */
public final class TestCloud {
    public static final String SYSTEM = "system";

    private static final long RESTART_RETRY_MS = 600_000;
    private static final int RESTART_TRIES = 5;
    private static final long DISCONNECT_MS = 50;
    private static final long FORCED_STOP_MS = 300;

    /** Time, and the hypervisors. Callbacks come on the server's thread. */
    public interface World {
        long nowMs();

        void after(long ms, Runnable action);

        /** Starts the VM through the host's libvirt, and tells whether it runs. */
        void start(String vm, String host, Consumer<Boolean> runs);

        void stop(String vm, String host);
    }

    /** A row of the table {@code host}. */
    public static final class Host {
        public final String id;
        public final String name;
        public final String address;
        public String cluster = "cluster1";
        public String state = "Up";
        public String resourceState = "Enabled";
        public boolean hostHa;

        private Host(String name, String address) {
            id = UUID.nameUUIDFromBytes((name + address).getBytes(StandardCharsets.UTF_8))
                    .toString();
            this.name = name;
            this.address = address;
        }
    }

    /** A row of the table {@code vm_instance}. */
    public static final class Vm {
        public final String id;
        public String state = "Running";
        public @Nullable Host host;
        public boolean isHa = true;
        public @Nullable String project;
        private int updated;

        private Vm(String id, Host host) {
            this.id = id;
            this.host = host;
        }

        private void become(String next, @Nullable Host on) {
            state = next;
            host = on;
            updated++;
        }
    }

    record Event(
            String type,
            String user,
            String description,
            String resource,
            @Nullable String project,
            long atMs) {}

    /** An error with CloudStack's code. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;
        static final int PARAMETER = 431;
        static final int UNSUPPORTED = 432;
        static final int INTERNAL = 530;
        static final int CAPACITY = 533;

        final int code;

        Refusal(int code, String text) {
            super(text);
            this.code = code;
        }
    }

    public final Map<String, String> settings =
            new LinkedHashMap<>(Map.of("vm.ha.enabled", "true", "restart.retry.interval", "600"));

    final World world;
    final Map<String, Host> hosts = new LinkedHashMap<>();
    final Map<String, Vm> vms = new LinkedHashMap<>();
    /** Newest first. */
    final List<Event> events = new ArrayList<>();

    private int process;

    public TestCloud(World world) {
        this.world = world;
    }

    public Host addHost(String name, String address) {
        Host host = new Host(name, address);
        hosts.put(host.id, host);
        return host;
    }

    public Vm addVm(String id, Host host) {
        Vm vm = new Vm(id, host);
        vms.put(id, vm);
        return vm;
    }

    /** A degraded host has no transition for a connecting agent, which exits and tries again. */
    public void agentConnects(Host host) {
        if (!host.resourceState.equals("Degraded")) {
            host.state = "Up";
        }
    }

    /** CloudStack's own investigation finds the host Down, whatever the cell knows. */
    public void findsDown(Host host) {
        host.state = "Down";
        restartEach(activeOn(host), () -> {});
    }

    /** A connected host reports a VM as missing. */
    public void findsMissing(Vm vm) {
        log("VM.STOP", SYSTEM, "Out of band VM power off", vm.id, vm.project);
        restartEach(List.of(vm), () -> {});
    }

    public void purgeEvents() {
        events.clear();
    }

    /** Jobs end where they are. Scheduled HA work is in the database, and goes on. */
    void interruptJobs() {
        process++;
    }

    void inJob(long ms, Runnable step) {
        int mine = process;
        world.after(ms, () -> {
            if (mine == process) {
                step.run();
            }
        });
    }

    void log(String type, String user, String description, String resource, @Nullable String project) {
        events.add(0, new Event(type, user, description, resource, project, world.nowMs()));
    }

    /** The job ends before the host is disconnected. A host in Alert has lost its connection already. */
    void reconnect(Host host) {
        if (Set.of("Up", "Rebalancing").contains(host.state)) {
            inJob(DISCONNECT_MS, () -> host.state = host.state.equals("Up") ? "Disconnected" : host.state);
        } else if (!host.state.equals("Disconnected")) {
            throw new Refusal(Refusal.INTERNAL, "cannot disconnect a host in status " + host.state);
        }
    }

    void declareDegraded(Host host, Runnable done) {
        if (host.resourceState.equals("Degraded")) {
            throw new Refusal(Refusal.INTERNAL, "the host is degraded already");
        }
        if (!Set.of("Alert", "Disconnected").contains(host.state)) {
            throw new Refusal(Refusal.PARAMETER, "cannot declare a host in status " + host.state);
        }
        if (!Set.of("Enabled", "Disabled", "Maintenance").contains(host.resourceState)) {
            throw new Refusal(Refusal.INTERNAL, "no transition from " + host.resourceState);
        }
        host.resourceState = "Degraded";
        restartEach(activeOn(host), done);
    }

    /** Whatever the state was before the declaration. */
    void cancelDegraded(Host host) {
        if (!host.resourceState.equals("Degraded")) {
            throw new Refusal(Refusal.INTERNAL, "the host is " + host.resourceState);
        }
        host.resourceState = "Enabled";
    }

    private List<Vm> activeOn(Host host) {
        return vms.values().stream().filter(vm -> host.equals(vm.host)).toList();
    }

    private void restartEach(List<Vm> left, Runnable done) {
        if (left.isEmpty() || "false".equals(settings.get("vm.ha.enabled"))) {
            done.run();
            return;
        }
        inJob(FORCED_STOP_MS, () -> {
            Vm vm = left.get(0);
            vm.become("Stopped", null);
            restart(vm, 1);
            restartEach(left.subList(1, left.size()), done);
        });
    }

    private void restart(Vm vm, int attempt) {
        if (vm.isHa) {
            log("VM.START", SYSTEM, "restarting for HA", vm.id, vm.project);
            start(vm, runs -> {
                int updated = vm.updated;
                world.after(RESTART_RETRY_MS, () -> {
                    if (!runs && vm.updated == updated && attempt < RESTART_TRIES) {
                        restart(vm, attempt + 1);
                    }
                });
            });
        }
    }

    /** Tries every connected, enabled host. */
    void start(Vm vm, Consumer<Boolean> runs) {
        if (!vm.state.equals("Stopped")) {
            throw new Refusal(Refusal.PARAMETER, "the VM is " + vm.state);
        }
        startOn(
                hosts.values().stream()
                        .filter(host -> host.state.equals("Up") && host.resourceState.equals("Enabled"))
                        .toList(),
                vm,
                runs);
    }

    private void startOn(List<Host> left, Vm vm, Consumer<Boolean> runs) {
        if (left.isEmpty()) {
            vm.become("Stopped", null);
            runs.accept(false);
            return;
        }
        vm.become("Starting", left.get(0));
        world.start(vm.id, left.get(0).name, started -> {
            if (started) {
                vm.become("Running", left.get(0));
                runs.accept(true);
            } else {
                startOn(left.subList(1, left.size()), vm, runs);
            }
        });
    }

    /** Stopping a stopped VM succeeds, and leaves nothing but its event. */
    void stop(Vm vm) {
        if (!vm.state.equals("Stopped")) {
            world.stop(vm.id, Objects.requireNonNull(vm.host).name);
            vm.become("Stopped", null);
        }
    }
}
