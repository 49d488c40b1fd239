package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.Guests.Ask;
import io.quorumfence.agent.recovery.core.HostChecks;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.host.GuestAccess;
import io.quorumfence.agent.recovery.host.Uplinks;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.Vitals;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds the recovery core with carriers, the health command's answers and the state of guests, and raises its alerts.
 * It also runs where recovery is off. Each source has a thread, so one that hangs holds up no other.
 */
public final class HealthWatch {
    private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);
    private static final long GUESTS_MS = 1_000;
    private static final long LINKS_MS = 2_000;
    private static final long COMMAND_MS = 5_000;
    private static final long DEVICES_MS = 10_000;
    private static final long ALL_DEVICES_MS = 30_000;

    private interface Look {
        void run() throws IOException, InterruptedException;
    }

    private final Replica replica;
    private final Executor threads;
    private final Optional<GuestAccess> access;

    private final RecentAlerts alerts;

    /** The devices of each need that is a libvirt network, as libvirt last told them. */
    private volatile Map<String, List<String>> networks = Map.of();

    private Map<String, List<String>> interfaces = Map.of();
    private @Nullable Uplinks uplinks;
    private Set<String> needed = Set.of();
    private boolean hasDeadLink;
    private long linkLooks;

    HealthWatch(Replica replica, Executor threads, Optional<GuestAccess> access, RecentAlerts alerts) {
        this.replica = replica;
        this.threads = threads;
        this.access = access;

        this.alerts = alerts;
    }

    /** Watches for a core that nothing else uses, until the threads are interrupted. For the benchmark. */
    public static void startAlone(RecoveryCore core, Executor threads, GuestAccess access, HealthSpec spec) {
        new HealthWatch(new Replica(core), threads, Optional.of(access), new RecentAlerts()).start(spec);
    }

    void start(HealthSpec spec) {
        HealthCommand command = new HealthCommand(spec.command(), spec.timeout());
        repeat("health command", COMMAND_MS, () -> {
            HealthCommand.Result result =
                    spec.command().isEmpty() ? new HealthCommand.Result(HostChecks.Verdict.OK, "") : command.run();
            replica.run(core -> core.checks().commandEnded(result.verdict(), result.detail(), System.nanoTime()));
        });
        repeat(
                "alerts",
                GUESTS_MS,
                () -> alerts.reported(replica.call(core -> core.alerts(System.nanoTime())), System.nanoTime()));
        access.ifPresent(guests -> {
            repeat("guests", GUESTS_MS, () -> lookAtGuests(guests, spec));
            repeat("libvirt networks", DEVICES_MS, () -> lookAtNetworks(guests));
            repeat("uplinks", LINKS_MS, this::lookAtLinks);
        });
    }

    /** Takes a coordinator's order, and does not block. */
    Receipt reset(RecoveryCalls.Run run) {
        Optional<Ask> ask =
                access.flatMap(any -> replica.call(core -> core.guests().order(run, System.nanoTime())));
        ask.ifPresent(question -> threads.execute(() -> reset(access.orElseThrow(), question)));
        return ask.isPresent() ? Receipt.ACCEPTED : new Receipt(false, "the guest is not to be reset now");
    }

    private void reset(GuestAccess guests, Ask ask) {
        try {
            Answer answer = guests.ask(ask.vm(), ask.id());
            Optional<Vitals.Ailment> cause =
                    replica.call(core -> core.guests().confirmed(ask, answer, System.nanoTime()));
            if (cause.isPresent()) {
                guests.reset(ask.vm(), ask.id(), cause.get() == Vitals.Ailment.PANICKED);
                LOG.info("recovery reset the guest of VM {}: {}", ask.vm(), cause.get());
            }
        } catch (IOException e) {
            LOG.warn("recovery could not reset the guest of VM {}: {}", ask.vm(), e.getMessage());
        } finally {
            replica.run(core -> core.guests().resetEnded(ask));
        }
    }

    private void lookAtGuests(GuestAccess guests, HealthSpec spec) throws IOException {
        Panics panics = guests.panics();
        for (Ask ask : replica.call(core -> core.guests()
                .observed(panics, spec.hasDiskTrouble(), spec.anyDiskTrouble().getAsBoolean(), System.nanoTime()))) {
            threads.execute(() -> {
                Answer answer = guests.ask(ask.vm(), ask.id());
                replica.run(core -> core.guests().answered(ask, answer, System.nanoTime()));
            });
        }
    }

    private void lookAtNetworks(GuestAccess guests) throws IOException {
        Set<String> names = needs(Vitals.NETWORK);
        Map<String, List<String>> found = names.isEmpty() ? Map.of() : guests.devices(names);
        networks = found.entrySet().stream()
                .collect(Collectors.toMap(network -> Vitals.NETWORK + network.getKey(), Map.Entry::getValue));
    }

    /** Without recovery there is no catalog, and the tap devices show which bridges have VMs. */
    private void lookAtLinks() {
        long sinceMs = ++linkLooks * LINKS_MS;
        // Listing the devices is the costly part. A repair may have added one, so a fault makes it more frequent.
        if (uplinks == null
                || sinceMs >= ALL_DEVICES_MS
                || (sinceMs % DEVICES_MS == 0 && (hasDeadLink || !needed.equals(needs(Vitals.INTERFACE))))) {
            linkLooks = 0;
            needed = needs(Vitals.INTERFACE);
            uplinks = Uplinks.ofHost();
            interfaces = Stream.concat(needed.stream(), uplinks.inUse().stream())
                    .distinct()
                    .collect(Collectors.toMap(device -> Vitals.INTERFACE + device, List::of));
        }
        Map<String, List<String>> all = new HashMap<>(networks);
        all.putAll(interfaces);
        Map<String, String> dead = uplinks.dead(all);
        hasDeadLink = dead.values().stream().anyMatch(devices -> !devices.isEmpty());
        replica.run(core -> core.checks().linksRead(dead, System.nanoTime()));
    }

    /** The names of one kind that the cell's VMs need. */
    private Set<String> needs(String kind) {
        return replica.call(core -> core.catalog().entries().wanted()).stream()
                .flatMap(entry -> entry.profile().needs().stream())
                .filter(need -> need.startsWith(kind))
                .map(need -> need.substring(kind.length()))
                .collect(Collectors.toSet());
    }

    /** What a failed look would have told becomes unknown in the core, which then moves and resets nothing. */
    private void repeat(String what, long pauseMs, Look look) {
        threads.execute(() -> {
            try {
                while (true) {
                    try {
                        look.run();
                    } catch (IOException e) {
                        LOG.debug("cannot watch the {}: {}", what, e.getMessage());
                    } catch (RuntimeException e) {
                        LOG.warn("cannot watch the {}: {}", what, Causes.of(e));
                    }
                    Thread.sleep(pauseMs);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
