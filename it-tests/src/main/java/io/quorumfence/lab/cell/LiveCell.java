package io.quorumfence.lab.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.check.Evidence;
import io.quorumfence.check.Evidence.HostSeen;
import io.quorumfence.check.Evidence.View;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Durations;
import io.quorumfence.lab.ground.Ground;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabBoot;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.watch.BoxWatch;
import io.quorumfence.lab.watch.DiskWatch;
import io.quorumfence.lab.watch.ProcessWatch;
import io.quorumfence.lab.watch.StatusWatch;
import io.quorumfence.lab.watch.Timeline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A booted cell with its observers and a caller of the gate. Closing it takes everything down. */
public final class LiveCell implements AutoCloseable {
    private static final Duration JOIN = Duration.ofSeconds(120);
    private static final Duration GUEST_BOOT = Duration.ofSeconds(60);

    private final Ground ground;
    private final Timeline timeline;
    private final DiskWatch disks;
    private final ProcessWatch processes;
    private final StatusWatch agents;
    private final BoxWatch boxes;
    private final GateCaller gate;
    private final Set<String> ignored = new HashSet<>();

    private LiveCell(Ground ground, Timeline timeline) {
        this.ground = ground;
        this.timeline = timeline;
        this.disks = new DiskWatch(ground, timeline);
        this.processes = new ProcessWatch(ground, timeline);
        this.agents = new StatusWatch(ground, timeline);
        this.boxes = new BoxWatch(ground, timeline);
        this.gate = new GateCaller(ground, timeline);
    }

    /** Boots the lab and starts watching; agents may still be joining. */
    public static LiveCell boot(LabPlan plan, Checkout checkout, Timeline timeline, Consumer<String> progress) {
        return new LiveCell(new LabBoot(plan, checkout, progress).up(), timeline);
    }

    /** Starts watching a cell on other ground than boxes. */
    public static LiveCell on(Ground ground, Timeline timeline) {
        return new LiveCell(ground, timeline);
    }

    public Ground ground() {
        return ground;
    }

    /** The boxes: only for a cell that was booted in some. */
    public Lab lab() {
        if (ground instanceof Lab lab) {
            return lab;
        }
        throw new IllegalStateException("a cell without boxes: " + ground);
    }

    public LabPlan plan() {
        return ground.plan();
    }

    public Timeline timeline() {
        return timeline;
    }

    public DiskWatch disks() {
        return disks;
    }

    public ProcessWatch processes() {
        return processes;
    }

    public StatusWatch agents() {
        return agents;
    }

    public BoxWatch boxes() {
        return boxes;
    }

    public GateCaller gate() {
        return gate;
    }

    /** Waits until every agent has joined with a live lease and sees every other, and the coordinators answer. */
    public void awaitJoined() {
        if (!plan().agents()) {
            return;
        }
        for (String host : plan().founders()) {
            await(() -> hasJoined(host), JOIN, host + "'s agent does not join and see the others");
        }
        for (int n = 1; n <= plan().coordinators(); n++) {
            int number = n;
            await(() -> gate.coordinator(number).isUp(), JOIN, "coordinator " + number + " does not answer");
        }
        timeline.note("lab", "", "the cell has joined", plan().founders() + " see each other");
    }

    /** Whether the host has a live lease and sees every other, on storage and network. */
    public boolean hasJoined(String host) {
        return agents.view(host)
                .filter(view -> view.phase().equals("JOINED") && view.leaseLive())
                .filter(view -> plan().founders().stream()
                        .filter(other -> !other.equals(host))
                        .allMatch(other -> view.sights().stream().anyMatch(seen -> sees(seen, other))))
                .isPresent();
    }

    private boolean sees(HostSeen view, String other) {
        long limit = plan().deadlineMs(other, "suspect");
        return view.host().equals(other)
                && !view.suspected()
                && isFresh(view.storageAgeMs(), limit)
                && isFresh(view.networkAgeMs(), limit);
    }

    private static boolean isFresh(long ageMs, long limitMs) {
        return ageMs >= 0 && ageMs < limitMs;
    }

    /** Starts the scenario's VMs as they are before anything happens, and waits until the whole cell knows of them. */
    public void startFirst(Map<String, String> hostOfVm) {
        // libvirt takes seconds for each on a busy machine, mostly waiting.
        hostOfVm.entrySet().parallelStream().forEach(vm -> gate.start(vm.getKey(), vm.getValue(), "", false));
        hostOfVm.forEach((vm, host) -> {
            await(() -> runs(vm, host), GUEST_BOOT, vm + " does not run on " + host);
            for (String observer : plan().agents() ? plan().founders() : List.<String>of()) {
                await(() -> knows(observer, vm, host), GUEST_BOOT, observer + " does not learn of " + vm);
            }
        });
        if (plan().agents()) {
            hostOfVm.values().stream().distinct().forEach(this::awaitArmed);
        }
        if (plan().agents() && !plan().recovery().isEmpty()) {
            RecoveryWatch.awaitKnown(this, hostOfVm.keySet());
        }
    }

    private boolean runs(String vm, String host) {
        return ground.isIdle(vm) ? processes.isPresent(vm, host) : disks.isWriting(vm, host);
    }

    /** Every host that has a watchdog arms it for its first VM; without one there is nothing to wait for. */
    private void awaitArmed(String host) {
        BooleanSupplier armed = () -> agents.status(host)
                .map(status -> status.path("terms"))
                .filter(terms -> terms.path("armed").asBoolean()
                        || terms.path("watchdog").asText("none").equals("none"))
                .isPresent();
        if (!reached(armed, Duration.ofSeconds(20))) {
            timeline.note("lab", host, host + "'s watchdog is not armed", "going on without");
        }
    }

    private boolean knows(String observer, String vm, String host) {
        String uuid = plan().uuidOf(vm);
        JsonNode status = agents.status(observer).orElse(null);
        if (status == null) {
            return false;
        }
        if (observer.equals(host)) {
            return contains(status.path("vms"), uuid);
        }
        for (JsonNode seen : status.path("hosts")) {
            if (seen.path("host").asText().equals(host)) {
                return contains(seen.path("vms"), uuid);
            }
        }
        return false;
    }

    private static boolean contains(JsonNode vms, String uuid) {
        for (JsonNode vm : vms) {
            if (vm.asText().equals(uuid) || vm.path("vm").asText().equals(uuid)) {
                return true;
            }
        }
        return false;
    }

    /** Waits for a condition and fails with one line when it does not come. */
    public static void await(BooleanSupplier condition, Duration limit, String otherwise) {
        if (!reached(condition, limit)) {
            throw new LabException(otherwise + " (waited " + Durations.show(limit) + ")");
        }
    }

    /** Whether the condition came true within the limit. */
    public static boolean reached(BooleanSupplier condition, Duration limit) {
        long endNs = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() >= endNs) {
                return false;
            }
            try {
                Thread.sleep(20);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LabException("interrupted", e);
            }
        }
        return true;
    }

    /** From now on, and for the judge in all of the run, its host's end is not this VM's. */
    public void ignores(String vm) {
        ignored.add(vm);
    }

    /** Everything that was seen so far, for the judge. */
    public Evidence evidence(long budgetMs) {
        LabPlan plan = plan();
        String first = plan.hosts().get(0);
        Evidence.Terms terms = new Evidence.Terms(
                plan.hostCount(),
                plan.deadlineMs(first, "suspect"),
                plan.deadlineMs(first, "act"),
                plan.deadlineMs(first, "watchdog"),
                stormLimit(plan),
                budgetMs,
                ignored,
                stormFree(plan.settings(), plan.hostSettings().values()));
        return new Evidence(
                disks.writes(),
                processes.presences(),
                plan.recovery().isEmpty()
                        ? gate.starts()
                        : Stream.concat(gate.starts().stream(), RecoveryWatch.starts(plan, agents.views()).stream())
                                .toList(),
                gate.decisions(),
                gate.redemptions(),
                agents.views(),
                terms);
    }

    /** By default a host has fenced itself before a peer acts, and the default storm limit does not count that. */
    static Set<String> stormFree(Map<String, Object> common, Collection<Map<String, Object>> ofHosts) {
        return keepsDefaultFencing(common) && ofHosts.stream().allMatch(LiveCell::keepsDefaultFencing)
                ? Set.of("time", "poison-pill", "sibling-ssh")
                : Set.of();
    }

    private static boolean keepsDefaultFencing(Map<String, Object> settings) {
        Map<?, ?> selfFence = settings.get("selfFence") instanceof Map<?, ?> section ? section : Map.of();
        Object action = selfFence.get("action");
        return Stream.of("storm", "ssh", "power", "watchdog").noneMatch(settings::containsKey)
                && Set.of("action", "scope", "lostAfter").containsAll(selfFence.keySet())
                && (action == null || action.equals("stop-vms") || action.equals("freeze"));
    }

    private static int stormLimit(LabPlan plan) {
        Object set = plan.settings().get("storm") instanceof Map<?, ?> storm ? storm.get("limit") : null;
        int limit = set instanceof Number number ? number.intValue() : 0;
        return limit > 0 ? limit : Math.max(1, plan.hostCount() / 3);
    }

    /** The newest view of the record that any host showed, if one did. */
    public Optional<View> record() {
        return agents.newestRecord();
    }

    /** Stops watching; the lab lives on without this process. */
    public void leaveUp() {
        lab().keep();
        close();
    }

    /** For benchmarks, which would measure the watches too. */
    public void stopWatching() {
        agents.close();
        boxes.close();
        processes.close();
        disks.close();
    }

    @Override
    public void close() {
        stopWatching();
        ground.close();
    }
}
