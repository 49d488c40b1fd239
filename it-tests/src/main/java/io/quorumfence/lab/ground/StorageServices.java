package io.quorumfence.lab.ground;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The services behind quorum storages and VM disks, all on the storage plane. Ceph and NFS have machines of their own.
 * Ceph can also run on the hosts. etcd has a member on each of the first three hosts, and the first one leads
 * when the lab is up.
 */
record StorageServices(Lab lab, Checkout checkout) {
    private static final String NFS_ADDRESS = "10.77.2.251";
    private static final int ETCD_MEMBERS = 3;
    private static final Duration START = Duration.ofMinutes(3);

    static Map<String, Object> rados(String id) {
        return Map.of(
                "id",
                id,
                "kind",
                "rados",
                "pool",
                "quorum",
                "cephConf",
                "/etc/quorumfence/client.conf",
                "keyring",
                "/etc/quorumfence/client.keyring");
    }

    static Map<String, Object> etcd(String id, LabPlan plan) {
        return Map.of("id", id, "kind", "etcd", "endpoints", endpoints(plan));
    }

    private static List<String> members(LabPlan plan) {
        return plan.hosts().stream().limit(ETCD_MEMBERS).toList();
    }

    private static List<String> endpoints(LabPlan plan) {
        return members(plan).stream().map(host -> url(host) + ":2379").toList();
    }

    private static String url(String host) {
        return "http://" + AgentFiles.address(host, 2);
    }

    private boolean has(LabPlan.Storage.Kind kind) {
        return lab.plan().storages().stream().anyMatch(storage -> storage.kind() == kind);
    }

    private boolean hasCeph() {
        return has(LabPlan.Storage.Kind.RADOS)
                || lab.plan().has(LabPlan.Option.RBD_DISKS)
                || lab.plan().has(LabPlan.Option.CEPH_ON_HOSTS);
    }

    /** Before the hosts are powered on. */
    void prepare() {
        if (hasCeph()) {
            lab.ceph().start();
        }
        if (lab.plan().has(LabPlan.Option.NFS_DISKS)) {
            startNfs();
        }
        if (has(LabPlan.Storage.Kind.ETCD)) {
            Command.of("which", "etcd", "etcdctl").check("kind: etcd needs the packages etcd-server and etcd-client");
            members(lab.plan()).forEach(this::configureEtcd);
        }
    }

    /** A host that finds the machine's boot image starts the machine in place of libvirtd. */
    private void startNfs() {
        Command.of("which", "ganesha.nfsd").check("vm-disks: nfs needs the package nfs-ganesha-vfs");
        Command.of(
                        "bash",
                        checkout.scripts().resolve("nfs-machine-image.sh"),
                        lab.dir().resolve("guest"))
                .within(START)
                .check("cannot make the NFS client's boot image");
        lab.script("attach", "nfs", NFS_ADDRESS, "storage").check("cannot attach the NFS server's machine");
        lab.script("spawn", "nfs", lab.dir().resolve("nfs.log"))
                .with(Namespaces.network(lab.dir().resolve("nfs.pid")).toArray())
                .with(
                        "bash",
                        checkout.scripts().resolve("nfs-server.sh"),
                        lab.dir().resolve("nfs"),
                        NFS_ADDRESS)
                .with(lab.dir().resolve("storage/vm"))
                .check("cannot start the NFS server");
    }

    /** A host that has this file starts its member at each boot. */
    private void configureEtcd(String host) {
        String all = members(lab.plan()).stream()
                .map(member -> member + "=" + url(member) + ":2380")
                .collect(Collectors.joining(","));
        LabBoot.write(lab.box(host).disk("etc-quorumfence").resolve("etcd.yaml"), """
                name: %1$s
                data-dir: /var/lib/etcd/data
                listen-client-urls: %2$s:2379
                advertise-client-urls: %2$s:2379
                listen-peer-urls: %2$s:2380
                initial-advertise-peer-urls: %2$s:2380
                initial-cluster: %3$s
                enable-grpc-gateway: true
                """.formatted(host, url(host), all));
    }

    /** After the hosts are powered on. */
    void await() {
        if (hasCeph()) {
            lab.ceph().awaitReady();
        }
        if (has(LabPlan.Storage.Kind.ETCD)) {
            LabBoot.until(this::firstHostLeads, START, "etcd elects no leader");
        }
    }

    private boolean firstHostLeads() {
        Command etcdctl = lab.boxes().get(0).inside("env", "-i", "/usr/bin/etcdctl", "--endpoints");
        List<String> endpoints = endpoints(lab.plan());
        // Endpoint, member id, version, size, whether it leads, and more.
        String[] status =
                etcdctl.with(endpoints.get(0), "endpoint", "status").run().out().split(", ", -1);
        return status.length > 4
                && (status[4].equals("true")
                        || etcdctl.with(String.join(",", endpoints), "move-leader", status[1])
                                        .run()
                                        .code()
                                == 0);
    }
}
