package io.quorumfence.sim.world;

import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Severity;
import io.quorumfence.model.recovery.Catalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Compares what each coordinator's status says with the simulated world. It only reads, and schedules nothing. */
public final class AccountWatch {
    /** For an agent to notice and a coordinator to poll it, or to give up on its last answer. */
    private static final long NEWS_MS = 10_000;

    /** An agent calls a storage lost only after a wait, and recovery confirms a risk twice. */
    private static final long DIAGNOSIS_MS = 15_000;

    /** A disk is read only now and then, and hangs once a read has had no answer for 10 s. */
    private static final long DISK_MS = 20_000;

    /** With stalled storage, only these may lead. */
    private static final Set<String> ABOVE_STALL =
            Set.of("two-writers", "vm-claimed-elsewhere", "cell-shutdown", "no-agents", "no-record", "storage-stalled");

    /** Each says what was untrue, and since when. */
    public final List<String> untruths = new ArrayList<>();

    /** How often each kind of statement was compared with the world. */
    public final Map<String, Integer> checked = new TreeMap<>();

    private final SimCell cell;
    private final Map<SimPlanner, CellConditions> conditions = new HashMap<>();
    private Map<String, Long> wrongSinceMs = Map.of();
    private Map<String, Long> stillWrong = new HashMap<>();
    private int coordinator;

    public AccountWatch(SimCell cell) {
        this.cell = cell;
    }

    public void look() {
        SimRecovery recovery = cell.recovery;
        if (recovery == null || !untruths.isEmpty()) {
            return;
        }
        coordinator = 0;
        for (SimPlanner one : recovery.livingCoordinators()) {
            Planner planner = one.planner();
            CellConditions known =
                    conditions.computeIfAbsent(one, any -> new CellConditions(TimeUnit.NANOSECONDS::toMillis));
            CellPicture picture = known.next(
                    one.view(),
                    Optional.of(planner),
                    Risks.of(planner.survives(), planner.statuses()),
                    new CoordinatorCensus(List.of()),
                    List.of());
            known.changes();
            isOneAccount(picture);
            running(picture);
            drained(picture.status());
            survives(picture.status(), planner.catalog(), recovery);
            ranked(picture.status());
            coordinator++;
        }
        wrongSinceMs = stillWrong;
        stillWrong = new HashMap<>();
    }

    private void isOneAccount(CellPicture picture) {
        CellStatus status = picture.status();
        Severity worst = status.findings().stream()
                .map(Finding::severity)
                .max(Comparator.naturalOrder())
                .orElse(Severity.INFO);
        boolean leads = status.findings().stream()
                .limit(1)
                .allMatch(first -> first.severity() == worst
                        && first.text().equals(status.headline())
                        && first.nextStep().equals(status.nextStep()));
        must(leads && worst.ordinal() == status.verdict().ordinal(), 0, "account", "the worst finding leads", status);
        if (status.verdict() == Health.HEALTHY) {
            boolean isSafe = status.failover().survives() > 0 && status.risks().atRisk() == 0;
            must(isSafe, 0, "healthy", "no risk is open", status);
            for (HostCondition host : status.hosts()) {
                boolean works = host.state() == HostState.EXPECTED || works(host(host.host()));
                must(works, DIAGNOSIS_MS, "healthy", host.host() + " works", status);
            }
        }
    }

    private void running(CellPicture picture) {
        picture.vms().forEach((vm, said) -> {
            if (said.state() == VmState.RUNNING || said.state() == VmState.MIGRATING) {
                List<SimHost> hosts = Stream.concat(Stream.of(said.host()), Stream.ofNullable(said.destination()))
                        .map(this::host)
                        .filter(host -> host.responds() && host.mayWrite(vm))
                        .toList();
                String claim = vm + " is " + said.state().word() + " on " + said.host();
                must(!hosts.isEmpty(), NEWS_MS, "running", claim, picture.status());
                if (cell.disks.isOn()) {
                    boolean writes =
                            hosts.stream().allMatch(host -> cell.disks.of(host).pathOf(vm) == SimDiskPaths.Path.WELL);
                    must(writes, DISK_MS, "writes", claim, picture.status());
                }
            }
        });
    }

    private void drained(CellStatus status) {
        for (HostCondition host : status.hosts()) {
            SimHost real = host(host.host());
            if (host.drain().equals(HostCondition.DRAINED)) {
                must(real.vms.isEmpty(), NEWS_MS, "drained", host.host() + " has no VM", status);
            } else if (host.drain().equals(HostCondition.BLOCKED) && works(real)) {
                must(!real.vms.isEmpty(), NEWS_MS, "blocked", host.host() + " still has a VM", status);
            }
        }
    }

    /** Necessary for it: the storages work, and each VM that is to come back has shared disks and another host. */
    private void survives(CellStatus status, Catalog catalog, SimRecovery recovery) {
        if (status.failover().survives() == 0) {
            return;
        }
        must(!isStalled(), DIAGNOSIS_MS, "survives", "a host reaches the storages", status);
        for (SimHost host : cell.hosts()) {
            boolean hasOther = cell.hosts().stream()
                    .anyMatch(other -> other != host && works(other) && !catalog.isDrained(other.id));
            for (VmId vm : host.vms.all()) {
                boolean counts = !host.vms.isArriving(vm)
                        && !host.spares(vm)
                        && catalog.vm(vm)
                                .map(catalog::policy)
                                .filter(policy -> policy.acceptRiskOrDefault() || !policy.restartOrDefault())
                                .isEmpty();
                boolean hasPlace = hasOther && !recovery.owners.setups.apply(vm).local();
                must(!counts || hasPlace, DIAGNOSIS_MS, "survives", vm + " of " + host.id + " has a place", status);
            }
        }
    }

    private void ranked(CellStatus status) {
        if (isStalled()) {
            boolean leads = status.findings().stream().limit(1).anyMatch(first -> ABOVE_STALL.contains(first.code()));
            must(leads, DIAGNOSIS_MS, "stall", "the headline is about the stalled storage", status);
        }
    }

    private boolean isStalled() {
        return cell.hosts().stream()
                .filter(SimHost::responds)
                .allMatch(host -> cell.storages().stream()
                        .allMatch(storage -> cell.faults.isHanging(host.index, storage.index)
                                || cell.faults.isFailing(host.index, storage.index)));
    }

    private static boolean works(SimHost host) {
        return host.responds() && host.agent.isResponsive() && !host.vms.libvirtHangs;
    }

    private SimHost host(String name) {
        return cell.host(new HostId(name));
    }

    /** @param allowedMs how long the statement may lag behind the world */
    private void must(boolean isTrue, long allowedMs, String kind, String statement, CellStatus status) {
        checked.merge(kind, 1, Integer::sum);
        if (isTrue) {
            return;
        }
        String key = "coordinator " + coordinator + ", " + kind + ": " + statement;
        long nowMs = cell.time.nowNs() / SimCell.MILLI;
        long sinceMs = wrongSinceMs.getOrDefault(key, nowMs);
        stillWrong.put(key, sinceMs);
        if (nowMs - sinceMs >= allowedMs) {
            untruths.add(key + "; untrue from " + sinceMs + " to " + nowMs + " ms, under " + status.summary());
        }
    }
}
