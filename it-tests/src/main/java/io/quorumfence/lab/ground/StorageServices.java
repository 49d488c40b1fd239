package io.quorumfence.lab.ground;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The services behind storages of kind rados and etcd, both on the storage plane. Ceph has a machine of its own. etcd
 * has a member on each of the first three hosts, and the first one leads when the lab is up.
 */
record StorageServices(Lab lab, Checkout checkout) {
    private static final String CEPH_ADDRESS = "10.77.2.250";
    private static final int CEPH_PORT = 3300;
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

    /** Before the hosts are powered on. */
    void prepare() {
        if (has(LabPlan.Storage.Kind.RADOS)) {
            startCeph();
        }
        if (has(LabPlan.Storage.Kind.ETCD)) {
            Command.of("which", "etcd", "etcdctl").check("kind: etcd needs the packages etcd-server and etcd-client");
            members(lab.plan()).forEach(this::configureEtcd);
        }
    }

    private void startCeph() {
        Command.of("which", "ceph-mon", "ceph-osd").check("kind: rados needs the packages ceph-mon and ceph-osd");
        Path home = lab.dir().resolve("ceph");
        lab.script("attach", "ceph", CEPH_ADDRESS, "storage").check("cannot attach Ceph's machine");
        lab.script("spawn", "ceph", lab.dir().resolve("ceph.log"))
                .with(Namespaces.network(lab.dir().resolve("ceph.pid")).toArray())
                .with("bash", checkout.scripts().resolve("ceph.sh"), home, CEPH_ADDRESS, CEPH_PORT)
                .check("cannot start Ceph");
        LabBoot.until(() -> Files.exists(home.resolve("ready")), START, "Ceph does not come up");
        for (Box box : lab.boxes()) {
            Command.of("cp", home.resolve("client.conf"), home.resolve("client.keyring"), box.disk("etc-quorumfence"))
                    .check("cannot give " + box.name() + " its Ceph files");
        }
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
