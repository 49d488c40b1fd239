package io.quorumfence.agent.vm;

import io.quorumfence.agent.vm.core.migration.HostChecks;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.host.LibvirtGuests;
import io.quorumfence.agent.vm.host.Uplinks;
import io.quorumfence.agent.vm.runner.RecoveryRunner;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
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

/** Reads carriers, the health command's answers and the state of guests for recovery, and resets guests. */
public final class HealthWatch {

    private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);
    /** In looks at the links, which come every two seconds. */
    private static final int DEVICES_EVERY = 5;

    private static final int ALL_DEVICES_EVERY = 15;

    private final LibvirtGuests guests;
    /** The devices of each need that is a libvirt network, as libvirt last told them. */
    private final Map<String, List<String>> networks = new HashMap<>();

    private Map<String, List<String>> interfaces = Map.of();
    private @Nullable Uplinks uplinks;
    private Set<String> needed = Set.of();
    private boolean hasDeadLink;
    private long looks;

    private HealthWatch(LibvirtGuests guests) {
        this.guests = guests;
    }

    public static void start(RecoveryRunner runner, Executor threads, Optional<LibvirtGuests> access, HealthSpec spec) {
        HealthCommand command = new HealthCommand(spec.command(), spec.timeout());
        runner.serve(
                HostCommand.RunHealthCommand.class,
                threads,
                any -> spec.command().isEmpty() ? new HostCommand.Health(HostChecks.Verdict.OK, "") : command.run());
        access.ifPresent(guests -> {
            HealthWatch watch = new HealthWatch(guests);
            runner.serve(HostCommand.ReadLinks.class, threads, it -> watch.deadLinks(it.vms()));
            runner.serve(
                    HostCommand.ReadGuests.class,
                    threads,
                    any -> new HostCommand.GuestsSeen(
                            guests.panics(),
                            spec.hasDiskTrouble(),
                            spec.anyDiskTrouble().getAsBoolean()));
            runner.serve(
                    HostCommand.AskGuest.class,
                    threads,
                    it -> guests.ask(it.ask().vm(), it.ask().id()));
            runner.serve(
                    HostCommand.ReadQemus.class,
                    threads,
                    any -> new HostCommand.QemusSeen(guests.qemus(), spec.hasDiskTrouble()));
            runner.serve(
                    HostCommand.AskQemu.class,
                    threads,
                    it -> guests.isAwaited(
                            it.ask().vm(), it.ask().id(), it.ask().sendsCommand()));
            runner.run(
                    HostCommand.ResetGuest.class,
                    threads,
                    it -> guests.reset(it.ask().vm(), it.ask().id(), it.hasPanicked()));
        });
        runner.tell(new HostInput.HealthWanted(access.isPresent()));
    }

    /** Without recovery there is no catalog, and the tap devices show which bridges have VMs. */
    private Map<String, String> deadLinks(List<VmEntry> vms) {
        long look = looks++;
        if (look % DEVICES_EVERY == 0) {
            readNetworks(needs(vms, Vitals.NETWORK));
        }
        // Listing the devices is the costly part. A repair may have added one, so a fault makes it more frequent.
        if (uplinks == null
                || look % ALL_DEVICES_EVERY == 0
                || (look % DEVICES_EVERY == 0 && (hasDeadLink || !needed.equals(needs(vms, Vitals.INTERFACE))))) {
            needed = needs(vms, Vitals.INTERFACE);
            uplinks = Uplinks.ofHost();
            interfaces = Stream.concat(needed.stream(), uplinks.inUse().stream())
                    .distinct()
                    .collect(Collectors.toMap(device -> Vitals.INTERFACE + device, List::of));
        }
        Map<String, List<String>> all = new HashMap<>(networks);
        all.putAll(interfaces);
        Map<String, String> dead = uplinks.dead(all);
        hasDeadLink = dead.values().stream().anyMatch(devices -> !devices.isEmpty());
        return dead;
    }

    /** Waits for a second at most. After an error the last answer stands. */
    private void readNetworks(Set<String> names) {
        try {
            Map<String, List<String>> found = names.isEmpty() ? Map.of() : guests.devices(names);
            networks.clear();
            found.forEach((name, devices) -> networks.put(Vitals.NETWORK + name, devices));
        } catch (IOException e) {
            LOG.debug("cannot ask libvirt for the bridges of its networks: {}", e.getMessage());
        }
    }

    /** The names of one kind that the cell's VMs need. */
    private static Set<String> needs(List<VmEntry> vms, String kind) {
        return vms.stream()
                .flatMap(entry -> entry.profile().needs().stream())
                .filter(need -> need.startsWith(kind))
                .map(need -> need.substring(kind.length()))
                .collect(Collectors.toSet());
    }
}
