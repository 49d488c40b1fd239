package io.quorumfence.coordinator.fake;

import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.record.RecordChange;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * FAKE. Host h1 fails with five VMs: web1, web2 and web3 move, db is tied to h1 by a local disk, and libvirt fails to
 * start mail on both other hosts. Call the steps in their order; each returns once the coordinator shows it.
 */
public final class FakeIncident implements AutoCloseable {
    public static final String LIBVIRT_REASON = "Cannot access storage file '/srv/vm/mail.qcow2': Permission denied";

    public final Rig rig;
    public final FakeRecovery recovery;
    private final Map<String, VmId> vms = new LinkedHashMap<>();

    public FakeIncident(Path directory) {
        rig = new Rig(directory);
        recovery = new FakeRecovery(rig, Configs.OPEN, this::publishVms);
        await("/v1/status", "All 3 hosts are up. 5 VMs are running.");
        await("/v1/status", "\"atRisk\":1");
    }

    private void publishVms(FakeRecovery agents) {
        for (String name : List.of("web1", "web2", "web3", "mail", "db")) {
            List<Part> parts = name.equals("db") ? List.of(Part.of("path /local/db.img", Part.Use.DISK)) : List.of();
            VmId vm = agents.publish(name, "h1", parts, entry -> entry);
            vms.put(name, vm);
            rig.cell.names.put(vm, name);
            rig.cell.run("h1", vm);
        }
    }

    public String url() {
        return recovery.url();
    }

    public VmId vm(String name) {
        return Objects.requireNonNull(vms.get(name));
    }

    public void powerLoss() {
        // However slow the test's machine is, the deadline must still be ahead.
        rig.cell.agent("h1").takeoverMs = 100_000;
        rig.cell.powerLoss("h1");
        await("/v1/status", "4 VMs restart in about");
        await("/v1/status", "1 will not be restarted");
        await("/v1/events?kind=suspected", "h1");
    }

    public void fencing() {
        rig.cell.provenByTime("h1", "h2");
        await("/v1/events?kind=vm-down", "/local/db.img");
        for (String name : List.of("web1", "web2", "web3", "mail")) {
            await("/v1/events?kind=allow&vm=" + vm(name), "allow");
        }
    }

    public void starts() {
        for (String name : List.of("web1", "web2", "web3")) {
            FakeAgent host = rig.cell.agent(
                    rig.cell.record().openPermits(vm(name)).get(0).destination().value());
            VmEntry.Location at =
                    new VmEntry.Location(host.host(), host.incarnation().bootId(), 2);
            recovery.change(
                    vm(name), entry -> entry.started(at, entry.profile()).described(entry.profile(), entry.machine()));
            host.vms().add(vm(name));
            await("/v1/events?kind=vm-moved&vm=" + vm(name), "vm-moved");
        }
        recovery.change(vm("mail"), entry -> {
            VmEntry failed = entry;
            for (String host : List.of("h2", "h2", "h3", "h3")) {
                failed = failed.failed(new HostId(host), VmFailure.Kind.START, LIBVIRT_REASON);
            }
            return failed;
        });
        rig.cell
                .record()
                .openPermits(vm("mail"))
                .forEach(permit -> rig.cell.apply(new RecordChange.EndPermit(permit.id(), false)));
        await("/v1/status", "3 VMs moved, 2 are down.");
        await("/v1/events?kind=vm-down", "Permission denied");
    }

    public String get(String path) {
        return rig.send(url(), "GET", path, "", "").body();
    }

    public void await(String path, String text) {
        try {
            Waits.until(path + " has " + text, () -> get(path).contains(text));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ": " + get(path), e);
        }
    }

    @Override
    public void close() {
        recovery.close();
        rig.close();
    }
}
