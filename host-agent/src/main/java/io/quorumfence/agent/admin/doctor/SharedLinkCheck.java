package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.vm.host.Uplinks;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.quorum.Quorum;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds a host whose lease depends on one interface or bond. It asks the kernel for routes, and calls no server. */
final class SharedLinkCheck {
    private static final String CHECK = "shared-link";
    private static final Duration LIMIT = Duration.ofSeconds(15);
    /** A lease this long was chosen to outlast a switch reboot. */
    private static final Duration LONG_LEASE = Duration.ofMinutes(2);

    private static final Pattern DEVICE = Pattern.compile("\\bdev (\\S+)");
    private static final String UNKNOWN = "";

    private final CellConfig cell;
    private final StorageEndpoints storages;
    private final Uplinks uplinks = Uplinks.ofHost();

    SharedLinkCheck(CellConfig cell, StorageEndpoints storages) {
        this.cell = cell;
        this.storages = storages;
    }

    /** Runs on a thread of its own, because a name server or the file system of ceph.conf may hang. */
    static Finding ofHost(CellConfig cell) throws InterruptedException {
        try {
            return Threads.call(CHECK, () -> new SharedLinkCheck(cell, new StorageEndpoints(Path.of("/"))).judge())
                    .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return Finding.note(
                    CHECK,
                    "not checked: the storages' addresses were not found within " + DurationText.of(LIMIT),
                    "check the name servers");
        } catch (ExecutionException e) {
            return Finding.note(CHECK, "not checked: " + Causes.of(e), "");
        }
    }

    Finding judge() {
        Set<String> ofPlanes = exits(peers());
        if (ofPlanes.contains(UNKNOWN)) {
            return Finding.note(
                    CHECK,
                    "not checked: the interface to some host is not known",
                    "see what ip route get ADDRESS says for each member");
        }
        if (ofPlanes.size() != 1) {
            return Finding.ok(
                    CHECK,
                    ofPlanes.isEmpty()
                            ? "no plane leaves this machine"
                            : "the planes leave through " + Phrases.list(ofPlanes));
        }
        String link = ofPlanes.iterator().next();
        List<StorageId> behind = cell.storages().stream()
                .filter(storage -> exits(storages.of(storage)).equals(ofPlanes))
                .map(StorageSpec::id)
                .toList();
        int all = cell.storages().size();
        return all - behind.size() >= Quorum.majority(all)
                ? Finding.ok(
                        CHECK, "all planes leave through " + link + "; a storage majority is not known to depend on it")
                : shared("all planes and "
                        + (behind.size() == all ? "quorum storages" : Phrases.named("quorum storage", behind))
                        + " leave through " + link);
    }

    private Finding shared(String fact) {
        Duration lease = cell.deadlines().self();
        String text = fact + ", so this host " + (cell.freezes() ? "freezes its VMs, where it can," : "loses its lease")
                + " if that link or its switch is down for " + DurationText.of(lease);
        String hold = "run qf cell hold before planned network work";
        return cell.freezes() || lease.compareTo(LONG_LEASE) >= 0
                ? Finding.note(CHECK, text, hold)
                : Finding.warn(
                        CHECK,
                        text,
                        "add a second, independent path, or use a bond across two switches"
                                + " (which this check cannot see); "
                                + hold
                                + "; set selfFence.action: freeze-or-stop; or lengthen deadlines.self, which delays"
                                + " every failover by as much."
                                + " See docs/guide/fencing.md#if-one-switch-carries-everything");
    }

    private List<Endpoint> peers() {
        Map<PlaneId, String> own = cell.members().get(cell.indexOf(cell.host())).addresses();
        return PeerChecks.peers(cell).stream()
                .flatMap(peer -> peer.addresses().entrySet().stream())
                .filter(address -> own.containsKey(address.getKey()))
                .map(address -> new Endpoint(address.getValue(), own.getOrDefault(address.getKey(), ""), ""))
                .toList();
    }

    private Set<String> exits(List<Endpoint> endpoints) {
        return endpoints.stream()
                .distinct()
                .flatMap(endpoint -> devices(endpoint).stream())
                .map(device ->
                        device.equals(UNKNOWN) ? UNKNOWN : uplinks.exit(device).orElse(UNKNOWN))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Several for a multipath route. None for this host's own monitor or etcd member, which needs the others. */
    private static List<String> devices(Endpoint endpoint) {
        if (endpoint.host().isEmpty()) {
            return List.of(UNKNOWN);
        }
        if (!endpoint.device().isEmpty()) {
            return List.of(endpoint.device());
        }
        List<String> command = new ArrayList<>(List.of("ip", "route", "get", "fibmatch"));
        try {
            command.add(InetAddress.getByName(endpoint.host()).getHostAddress());
        } catch (UnknownHostException e) {
            return List.of(UNKNOWN);
        }
        if (!endpoint.source().isEmpty()) {
            command.addAll(List.of("from", endpoint.source()));
        }
        String route = ProgramRun.of(command, "", LIMIT).out();
        if (route.startsWith("local ")) {
            return List.of();
        }
        List<String> devices =
                DEVICE.matcher(route).results().map(found -> found.group(1)).toList();
        return devices.isEmpty() ? List.of(UNKNOWN) : devices;
    }
}
