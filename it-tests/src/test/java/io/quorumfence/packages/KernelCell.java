package io.quorumfence.packages;

import io.quorumfence.lab.ground.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A cell on real kernels, installed by docs/guide/install.md, which all tests of a run share. A test makes its own VMs,
 * and {@link #repair} takes them and its faults away.
 *
 * <p>The machine nas exports /srv/vms and two quorum storages by NFS 4, and a third by NFS 3, on the storage plane. It
 * offers two iSCSI LUNs on that plane and the third one: {@link #LUN}, and the volume group {@code san}. Each host has
 * a local volume group {@code local}.
 */
final class KernelCell {
    static final String LUN = "/dev/mapper/lun";
    private static final Pattern STEP = Pattern.compile("(?s)```sh\n# on (every host|kvm1)\n(.*?)```");
    private static final String SETTINGS = """
            coordinators: [kvm1]
            capacity: 8
            recovery: {mode: restart}
            agent:
              profile: patient
              watchdog: {kind: device, accept: softdog}
              selfFence: {scope: lost-storage, lostAfter: 30s}
            """;

    private static final Map<String, KernelCell> SHARED = new HashMap<>();
    private final SystemdCell cell;

    /** What counter-guest.s has written. */
    record Counts(long writes, long errors, long boots) {}

    private KernelCell(SystemdCell cell) {
        this.cell = cell;
    }

    /** With {@code -Dqf.kernels.keep=NAME} the cell stays on for later runs, until {@code box.sh down}. */
    static KernelCell shared() throws IOException {
        KernelCell cell = booted("kernels");
        if (!cell.isInstalled()) {
            cell.attachSan();
            cell.followTheGuide("$0");
        }
        return cell;
    }

    /** A second cell, without the SAN, whose only quorum storage is its own etcd. */
    static KernelCell onEtcd() throws IOException {
        KernelCell cell = booted("kernels-etcd");
        if (!cell.isInstalled()) {
            cell.followTheGuide("storages: [etcd]");
        }
        return cell;
    }

    private static synchronized KernelCell booted(String name) throws IOException {
        KernelCell cell = SHARED.get(name);
        if (cell == null) {
            SystemdCell hosts = SystemdCell.onOwnKernels(name, System.getProperty("qf.kernels.keep", ""));
            Runtime.getRuntime().addShutdownHook(new Thread(hosts::close));
            cell = new KernelCell(hosts);
            SHARED.put(name, cell);
        }
        return cell;
    }

    private boolean isInstalled() {
        return host(1).attempt("test -e /root/installed").code() == 0;
    }

    /** kvm1 has the only coordinator, so it stays on. */
    SystemdHost host(int number) {
        return cell.host(number);
    }

    SystemdHost nas() {
        return cell.nas();
    }

    void onEach(String script) {
        cell.onEach(host -> host.run(script));
    }

    /** The process id of each qemu, by {@code HOST/VM}. */
    Map<String, Long> qemuPids() {
        return cell.qemuPids();
    }

    /** Puts counter-guest.s on a file or device, starts a VM on it, and waits until recovery knows the VM. */
    void start(SystemdHost host, String vm, String disk) {
        boolean isDevice = disk.startsWith("/dev/");
        String type = isDevice ? "block" : "file";
        host.run("""
                dd if=/shared/guest.bin of=%3$s bs=1M conv=sync,fsync status=none
                virsh -q define /dev/stdin <<END
                <domain type='qemu'>
                  <name>%1$s</name><uuid>%2$s</uuid><memory unit='MiB'>16</memory>
                  <os><type arch='x86_64' machine='pc'>hvm</type></os>
                  <devices>
                    <disk type='%4$s' device='disk'>
                      <driver name='qemu' type='raw' cache='none'/>
                      <source %5$s='%3$s'/><target dev='vda' bus='virtio'/>
                    </disk>
                    <controller type='usb' model='none'/><memballoon model='none'/>
                  </devices>
                </domain>
                END
                virsh -q start %1$s""".formatted(vm, UUID.randomUUID(), disk, type, isDevice ? "dev" : "file"));
        awaitWriting(host, vm);
        awaitRecovery(vm, "running");
    }

    /** Reads the guest's counts from its disk, as that machine sees it. */
    Counts counts(SystemdHost host, String disk) {
        long[] numbers = Stream.of(
                        host.run("dd if=" + disk + " bs=4k count=1 iflag=direct status=none | od -An -tu4 -j512 -N12")
                                .strip()
                                .split(" +", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        return new Counts(numbers[0], numbers[1], numbers[2]);
    }

    /** Waits until the VM runs on that host and has written its disk there. */
    void awaitWriting(SystemdHost host, String vm) {
        host.await(
                "test -e /run/libvirt/qemu/%1$s.pid && virsh domblkstat %1$s | grep -q 'wr_req [1-9]'".formatted(vm));
    }

    /** Waits until the VM's object in /v1/recovery contains a text without single quotes. */
    void awaitRecovery(String vm, String text) {
        host(1).await(status(vm) + " | " + mentions(text));
    }

    /** Waits until the VM runs, and would come back after the loss of its host. */
    void awaitProtected(String vm) {
        host(1).await(status(vm) + " | grep running | grep -v at-risk");
    }

    /** The VM's object in /v1/recovery. */
    String recovery(String vm) {
        return host(1).run(status(vm));
    }

    /** Cuts a host's power, and notes in commands.log how long each of its VMs takes to write on the other host. */
    void failOver(SystemdHost from, SystemdHost to, String... vms) {
        long begunNs = System.nanoTime();
        from.powerOff();
        for (String vm : vms) {
            awaitWriting(to, vm);
            to.note("failover of " + vm + ": "
                    + Duration.ofNanos(System.nanoTime() - begunNs).toSeconds() + " s");
        }
    }

    /** Cuts the power of all hosts, and boots them again. */
    void powerCycleHosts() {
        cell.onEach(SystemdHost::powerOff);
        cell.onEach(SystemdHost::powerOn);
    }

    /** Waits until a page of the coordinator contains a text without single quotes. */
    void awaitPage(String route, String text) {
        host(1).await(get(route) + " | " + mentions(text));
    }

    /** Waits until all hosts are up, and the only alert is that of the single coordinator. */
    void awaitQuiet() {
        String others = "[.alerts[].code, .hosts[].state] - [\"too-few-coordinators\", \"up\"]";
        host(1).await(get("/v1/status") + " | jq -c '.cells[] | " + others + "' | " + mentions("[]"));
    }

    /** Ends all faults of power and network, deletes all VMs, and waits until all hosts are up. */
    void repair() {
        cell.onEach(host -> {
            if (!host.isOn()) {
                host.powerOff();
                host.powerOn();
            }
            host.mend("management", "storage", "third");
        });
        onEach("""
                for vm in $(virsh list --all --persistent --name); do virsh -q undefine $vm; done
                for vm in $(virsh list --name); do virsh -q destroy $vm; done""");
        awaitPage("/v1/status", "All 3 hosts are up");
    }

    private static String status(String vm) {
        return get("/v1/recovery") + " | jq -c '.cells[].vms[] | select(.name == \"" + vm + "\")'";
    }

    /** A Java command costs several seconds here. */
    private static String get(String route) {
        return "curl -s --cacert ~/.config/quorumfence/ca.pem"
                + " -H @<(sed 's/^/Authorization: Bearer /' ~/.config/quorumfence/token)" + " 'https://192.0.2.11:8080"
                + route + "'";
    }

    /** Prints its input, so that a failure shows it. */
    private static String mentions(String text) {
        return "{ said=$(cat); echo \"$said\"; [[ $said = *'" + text + "'* ]]; }";
    }

    private void attachSan() {
        onEach("""
                for portal in 198.51.100.10 203.0.113.10; do iscsiadm -m discovery -t st -p $portal; done
                systemctl start open-iscsi""");
        cell.onEach(host -> host.await("test -e " + LUN + " -a -e /dev/mapper/pv"));
        host(1).run("vgs san || vgcreate san /dev/mapper/pv");
    }

    /** @param storages replaces that line of the guide's cell file */
    private void followTheGuide(String storages) throws IOException {
        onEach("vgs local || vgcreate local /dev/ubdb");
        String guide = Files.readString(Checkout.find().home().resolve("docs/guide/install.md"))
                .replaceFirst("(?m)^recovery: .*\n", SETTINGS)
                .replaceFirst("(?m)^storages: .*$", storages);
        STEP.matcher(guide).results().forEach(step -> {
            if (step.group(1).equals("kvm1")) {
                host(1).run(step.group(2));
            } else {
                onEach(step.group(2));
            }
        });
        host(1).run("touch /root/installed");
        repair();
    }
}
