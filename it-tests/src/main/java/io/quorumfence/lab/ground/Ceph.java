package io.quorumfence.lab.ground;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The lab's Ceph cluster, on a machine of its own on the storage plane. Methods block; any thread. */
public final class Ceph {
    private static final String ADDRESS = "10.77.2.250";
    private static final int PORT = 3300;
    private static final Duration START = Duration.ofMinutes(3);

    private final Lab lab;
    private final Checkout checkout;
    private final Path home;

    Ceph(Lab lab, Checkout checkout) {
        this.lab = lab;
        this.checkout = checkout;
        this.home = lab.dir().resolve("ceph");
    }

    /** Before the hosts are powered on. */
    void start() {
        Command.of("which", "ceph-mon", "ceph-osd").check("the lab's Ceph needs the packages ceph-mon and ceph-osd");
        boolean rbd = lab.plan().has(LabPlan.Option.RBD_DISKS);
        lab.script("attach", "ceph", ADDRESS, "storage").check("cannot attach Ceph's machine");
        lab.script("spawn", "ceph", lab.dir().resolve("ceph.log"))
                .with(network().toArray())
                .with("bash", checkout.scripts().resolve("ceph.sh"), home, ADDRESS, PORT)
                .with(lab.plan().vms().stream()
                        .filter(vm -> rbd)
                        .map(lab::diskOf)
                        .toArray())
                .check("cannot start Ceph");
        LabBoot.until(() -> Files.exists(home.resolve("ready")), START, "Ceph does not come up");
        for (String client : rbd ? List.of("client", "vm") : List.of("client")) {
            for (Box box : lab.boxes()) {
                Command.of("cp", home.resolve(client + ".conf"), home.resolve(client + ".keyring"))
                        .with(box.disk("etc-quorumfence"))
                        .check("cannot give " + box.name() + " its Ceph files");
            }
        }
    }

    /** Runs {@code ceph} or {@code rbd} as Ceph's administrator, and returns its output. */
    public String admin(String program, List<String> words) {
        return Command.of(network(), program, "--conf", home.resolve("ceph.conf"))
                .with(words.toArray())
                .check(program + " " + String.join(" ", words));
    }

    public boolean hasWatchers(String vm) {
        return !admin("rbd", List.of("status", vm)).contains("Watchers: none");
    }

    public boolean isBlocklisted(String host) {
        return admin("ceph", List.of("osd", "blocklist", "ls")).contains(AgentFiles.address(host, 2) + ":0/0 ");
    }

    private List<String> network() {
        return Namespaces.network(lab.dir().resolve("ceph.pid"));
    }
}
