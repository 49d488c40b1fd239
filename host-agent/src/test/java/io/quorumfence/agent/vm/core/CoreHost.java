package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.Operations;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.CellId;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.record.CellRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One of two hosts with its recovery core, and the inputs that a test gives it about one VM. */
public final class CoreHost {
    public static final HostId H1 = new HostId("h1");
    public static final HostId H2 = new HostId("h2");
    public static final VmId VM = new VmId(new UUID(0, 1));
    public static final UUID BOOT = new UUID(0, 1);
    public static final long PERMIT = 7;
    public static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);

    public final RecoveryCore core;
    public final Operations operations;
    public final Map<HostId, HostEntry> joined = new HashMap<>();
    public Hypervisor.@Nullable Active active;
    public Definition definition = new Definition("<domain/>", "", false, Definition.Extras.NONE);
    Scan.Ending ending = new Scan.Ending(Optional.empty(), false, false);
    List<Part> parts = List.of();
    List<String> storedDisks = List.of();
    boolean hookEnforces;
    boolean hasSavedImage;
    Set<Long> unstarted = Set.of();
    public boolean isDisabled;
    public Set<HostId> suspects = Set.of();
    public long nowNs;

    private final HostId self;
    private final List<Permit> permits = new ArrayList<>();

    public CoreHost(HostId self) {
        this.self = self;
        core = new RecoveryCore(self, BOOT, List.of(self.equals(H1) ? H2 : H1));
        operations = new Operations(core, this::cell, () -> nowNs);
    }

    public static CoreHost runningTheVm() {
        CoreHost host = new CoreHost(H1);
        host.active = new Hypervisor.Active(1, true);
        host.scan();
        return host;
    }

    public VmEntry entry() {
        return core.catalog.find(VM).orElseThrow().entry();
    }

    public Scan.Cell cell() {
        CellRecord first = CellRecord.first(new CellId("cell"), List.of(H1, H2), List.of(new StorageId("s1")));
        CellRecord record = new CellRecord(
                first.cell(),
                1,
                1,
                first.members(),
                first.storages(),
                first.goneHistory(),
                joined,
                List.of(),
                permits,
                8);
        return new Scan.Cell(
                Optional.of(record), suspects, hookEnforces, unstarted, Optional.empty(), false, isDisabled, false);
    }

    public List<HostAction> scan() {
        return scanAfter(1);
    }

    /** Returns the actions, without the notes for the log. */
    public List<HostAction> scanAfter(long waitNs) {
        Scan scan = lookAfter(waitNs);
        List<HostAction> actions = core.scanned(scan, nowNs);
        operations.endUnusedPermits(scan);
        return actions.stream()
                .filter(action -> !(action instanceof HostAction.Note))
                .toList();
    }

    /** Orders a migration, and describes the VM afresh for it. */
    public boolean migrate(RecoveryCalls.Migrate order) {
        boolean isAccepted = operations.migrate(order);
        // The first of these scans may have begun before the order.
        for (int scans = 0; isAccepted && scans < 2; scans++) {
            operations.scan(lookAfter(TimeUnit.SECONDS.toNanos(2)));
        }
        return isAccepted;
    }

    private Scan lookAfter(long waitNs) {
        nowNs += waitNs;
        String digest = definition.persistent();
        Hypervisor.Description found =
                new Hypervisor.Description(definition, VmProfile.plain("v1", 128), parts, digest, "");
        return new Scan(
                nowNs,
                cell(),
                active == null ? Map.of() : Map.of(VM, active),
                digest.isEmpty()
                        ? Map.of()
                        : Map.of(VM, new Hypervisor.Stored("v1", digest, storedDisks, hasSavedImage)),
                active != null && active.settled()
                        ? Map.of(VM, new Scan.Described(found, Map.of(), List.of()))
                        : Map.of(),
                active == null && core.expected().containsKey(VM) ? Map.of(VM, ending) : Map.of());
    }

    public void end(Hypervisor.@Nullable End how, boolean fenced, boolean shutsDown) {
        active = null;
        ending = new Scan.Ending(Optional.ofNullable(how), fenced, shutsDown);
        scan();
        scanAfter(MINUTE_NS);
    }

    public void crash() {
        end(Hypervisor.End.CRASHED, false, false);
    }

    public RecoveryCalls.Start order() {
        return new RecoveryCalls.Start(VM, entry().run(), PERMIT, entry().edit(), null);
    }

    /** The record shows the permit as redeemed from now on. */
    public void redeem() {
        permits.add(new Permit(
                PERMIT,
                RecoveryCalls.REQUEST_PREFIX + "1",
                VM,
                H1,
                self,
                new Incarnation(1, BOOT),
                PermitStage.REDEEMED,
                FencingMethod.TIME,
                Optional.empty(),
                0));
    }

    /** The record shows that this host has taken the VM in by a migration. */
    void recordsOwner(HostId owner) {
        permits.add(new Permit(
                PERMIT - 1,
                Permit.START_CLAIM + "1",
                VM,
                H1,
                owner,
                new Incarnation(1, BOOT),
                PermitStage.REDEEMED,
                FencingMethod.TIME,
                Optional.empty(),
                0));
    }

    public void redeemed() {
        redeem();
        operations.end(HostCommand.Redeem.class, Optional.empty());
    }

    public void started() {
        active = new Hypervisor.Active(2, true);
        operations.end(HostCommand.Launch.class, 2L);
    }

    void restart() {
        operations.start(order());
        operations.check(Map.of());
        redeemed();
        started();
    }

    /** Fetches the peer's whole catalog. */
    public void follow(CoreHost peer) {
        Catalog.Changes changes = peer.core.catalog.entries().since(0);
        core.catalog.merge(Bundle.of(core.catalog.fed(peer.self, changes).stream()
                .flatMap(vm -> peer.core.catalog.find(vm).stream())
                .toList()));
        core.catalog.fetched(changes);
    }
}
