package io.quorumfence.lab.chaos;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Draws one cycle. It picks a minority of hosts to lose, and keeps every other host within what a cell promises to
 * survive, so that any VM stop there is needless. To that end a cycle disturbs only one kind of witness at will:
 *
 * <ul>
 *   <li>the network, while storage faults hit one storage of the three; or
 *   <li>the storages, while network faults hit one plane and a majority of the hosts runs throughout.
 * </ul>
 */
final class CycleDraw {
    /** Faults begin at this second, when the VMs that were moved to the lost hosts are in every catalog. */
    private static final int FIRST = 3;

    private static final String MAY_FAIL = ", may-fail: true";
    private static final String BESIDE = MAY_FAIL + ", background: true";

    private final Cell cell;
    private final Dice dice;
    private final boolean anyNetworkFault;
    private final String weakStorage;
    private final String weakPlane;
    private final int last;
    private final List<String> lost;
    private final List<Cycle.Timed> steps = new ArrayList<>();
    /** Faults that cannot be applied twice at a time. */
    private final Set<String> drawn = new HashSet<>();
    /** A reinstalled host lets any start pass until its agent has set up the hook again. */
    private final Set<String> withoutHook = new HashSet<>();
    /** The lab cannot change the storage faults of a frozen host. */
    private final Set<String> frozen = new HashSet<>();

    CycleDraw(Cell cell, Dice dice) {
        this.cell = cell;
        this.dice = dice;
        anyNetworkFault = dice.oneIn(2);
        weakStorage = cell.restored().orElseGet(() -> dice.pick(Cell.STORAGES));
        weakPlane = dice.pick("management", "storage");
        last = dice.between(25, 45);
        int most = anyNetworkFault ? Math.max(1, cell.minority()) : cell.minority();
        int count = most == 0 || dice.oneIn(4) ? 0 : dice.between(1, most);
        lost = dice.shuffled(cell.hosts()).stream().limit(count).sorted().toList();
    }

    Cycle draw() {
        List<String> vms = dice.shuffled(cell.vms());
        for (int i = 0; i < lost.size(); i++) {
            at(0, "migrate-vm: {vm: " + vms.get(i) + ", to: " + lost.get(i) + "}" + MAY_FAIL);
            lose(lost.get(i));
        }
        for (int n = dice.between(2, 3); n > 0; n--) {
            disturbNetwork();
            disturbStorage();
        }
        for (int n = dice.between(1, 2); n > 0; n--) {
            disturbProgram();
        }
        if (!anyNetworkFault && dice.oneIn(2)) {
            takeAgentsAway();
        } else if (anyNetworkFault || lost.size() < cell.minority()) {
            interruptAgent();
        }
        if (anyNetworkFault && cell.restored().isEmpty() && dice.oneIn(5)) {
            at(0, "save-storage: " + weakStorage);
            at(dice.between(10, last), "restore-storage: " + weakStorage);
            cell.restore(weakStorage);
        }
        if (dice.oneIn(4) && drawn.add("vm")) {
            breakVmDisks();
        } else {
            dice.shuffled(cell.vms()).stream().limit(dice.between(2, 3)).forEach(this::operate);
            if (dice.oneIn(3)) {
                degrade();
            }
            keepBusy(dice.pick(cell.vms()));
        }
        String summary =
                anyNetworkFault ? "any network, and storage " + weakStorage : "any storage, and plane " + weakPlane;
        return new Cycle(summary, lost, steps);
    }

    /** A fault that may outlast the lease. Peers or the watchdog may end the host's programs meanwhile. */
    private void lose(String host) {
        int from = dice.between(FIRST, 12);
        int until = dice.between(from + 8, last);
        switch (cell.keepsItsAgent(host)
                ? "isolate"
                : dice.pick("isolate", "lose-disks", "power-off", "power-cycle", "shut-down", "freeze", "reinstall")) {
            case "isolate" -> {
                at(from, "cut: " + host, "hang: {host: " + host + ", storage: all}");
                at(until, "heal: " + host, "mend: {host: " + host + ", storage: all}" + MAY_FAIL);
            }
            case "lose-disks" -> {
                String disks = "{host: " + host + ", storage: vm";
                during(from, until, "fail: " + disks + ", error: EIO}", "mend: " + disks + "}");
            }
            case "power-off" -> during(from, until, "power-off: " + host, "power-on: " + host);
            case "power-cycle" -> at(from, "power-cycle: " + host);
            case "shut-down" -> during(from, until, "shut-down: " + host, "power-on: " + host);
            case "freeze" -> {
                during(from, until, "freeze: " + host, "thaw: " + host);
                frozen.add(host);
            }
            default -> {
                during(from, until, "power-off: " + host, "reinstall: " + host);
                withoutHook.add(host);
            }
        }
    }

    private void disturbNetwork() {
        String host = dice.pick(cell.hosts());
        String planes = anyNetworkFault ? dice.pick("all", "all", "management", "storage") : weakPlane;
        String link = "{host: " + (dice.oneIn(4) ? "all" : host) + ", planes: " + planes;
        int delayMs = dice.between(20, 400);
        String fault = dice.pick(
                "cut: " + link + ", direction: " + dice.pick("both", "both", "in", "out"),
                "cut: " + link + ", from: " + dice.pick(except(Set.of(host))),
                "lose-packets: " + link + ", percent: " + dice.between(5, 60),
                "delay-packets: " + link + ", by: " + delayMs + "ms, jitter: " + dice.between(0, delayMs) + "ms");
        forAWhile(fault + "}", "heal: " + link + "}");
    }

    private void disturbStorage() {
        String storage = anyNetworkFault ? weakStorage : dice.pick("all", "all", "s1", "s2", "s3", "[s1, s3]");
        List<String> possible = except(frozen);
        List<String> hosts = dice.oneIn(3) ? possible : List.of(dice.pick(possible));
        String what = ", what: " + dice.pick("all", "all", "writes");
        String fault = dice.pick(
                "hang: {%s" + what + "}",
                "fail: {%s" + what + ", error: " + dice.pick("EIO", "EROFS", "ENOSPC", "ESTALE") + "}",
                "slow: {%s" + what + ", by: " + dice.between(50, 1000) + "ms}",
                "slow: {%s, by: " + dice.between(5, 50) + "ms, tail: " + dice.between(2, 8) + "s, one-in: "
                        + dice.between(10, 50) + "}",
                "unmount: {%s}");
        int from = dice.between(FIRST, last - 5);
        int until = dice.between(from + 5, last);
        for (String host : hosts) {
            String view = "host: " + host + ", storage: " + storage;
            during(from, until, fault.formatted(view) + ifLost(host), "mend: {" + view + "}" + ifLost(host));
        }
    }

    /** Faults that no lease depends on. */
    private void disturbProgram() {
        String host = dice.pick(except(lost));
        String kind = dice.pick("libvirtd", "libvirtd", "sshd", "journal", "vm", "coordinator");
        if (!drawn.add(kind)) {
            return;
        }
        String disk = "{host: " + host + ", storage: " + kind + "}";
        switch (kind) {
            case "libvirtd" -> {
                boolean kill = dice.oneIn(2);
                forAWhile(
                        (kill ? "kill-libvirtd: " : "hang-libvirtd: ") + host,
                        (kill ? "start-libvirtd: " : "continue-libvirtd: ") + host);
            }
            case "sshd" -> forAWhile("hang-sshd: " + host, "continue-sshd: " + host);
            case "journal" -> forAWhile(dice.pick("hang: ", "fill: ") + disk, "mend: " + disk);
            case "vm" -> forAWhile("hang: " + disk, "mend: " + disk);
            default -> forAWhile("stop-coordinator: 1", "start-coordinator: 1");
        }
    }

    /** Hosts that must keep their VMs lose their agents for longer than a lease and a watchdog's timeout. */
    private void takeAgentsAway() {
        List<String> possible = dice.shuffled(except(lost)).stream()
                .filter(host -> !cell.keepsItsAgent(host))
                .toList();
        for (String host : possible.subList(0, dice.between(Math.min(1, possible.size()), possible.size()))) {
            int from = dice.between(FIRST, last - 20);
            boolean stalls = dice.pick(List.of(false, true));
            String begin = (stalls ? "pause-agent" : "kill-agent") + ": {host: " + host + ", keep-down: true}";
            during(from, dice.between(from + 20, last), begin, "start-agent: " + host);
        }
    }

    /** The health command of one host or of all that stay speaks up. A drain that lasts long enough moves VMs. */
    private void degrade() {
        List<String> hosts = dice.oneIn(3) ? except(lost) : List.of(dice.pick(except(lost)));
        String script = dice.pick("echo drain", "echo drain", "echo avoid", "sleep 60", "echo nonsense");
        String shell = "shell: {on: " + hosts + ", run: \"%s\"}";
        during(0, last, shell.formatted("echo " + script + " >/run/check"), shell.formatted("rm /run/check"));
    }

    /**
     * Faults that must move no VM: a full storage, or errors on all hosts. A lost host would boot without them and be
     * better off. Owners keep still meanwhile, because a guest that migrates while it is paused stays paused.
     */
    private void breakVmDisks() {
        if (lost.isEmpty() && dice.oneIn(2)) {
            forAWhile("fail: {host: all, storage: vm, error: EIO}", "mend: {host: all, storage: vm}");
        } else {
            String disks = "{host: " + dice.pick(except(lost)) + ", storage: vm}";
            forAWhile("fill: " + disks, "mend: " + disks);
        }
    }

    /** One host that must keep its VMs loses both witnesses for much less than its lease. */
    private void interruptAgent() {
        String host = dice.pick(except(lost));
        String wait = "wait: " + dice.between(1, 4) + "s";
        int second = dice.between(FIRST, last);
        switch (dice.between(1, cell.keepsItsAgent(host) ? 2 : 3)) {
            case 1 -> at(second, "freeze: " + host, wait, "thaw: " + host);
            case 2 -> at(second, "pause-agent: " + host, wait, "continue-agent: " + host);
            default -> at(second, "kill-agent: " + host);
        }
    }

    /** What owners do to a VM. The faults may make any of it fail, and the hook must refuse a second copy. */
    private void operate(String vm) {
        String host = dice.pick(except(withoutHook));
        String start = "start-vm: {vm: " + vm + ", on: " + host + "}" + BESIDE;
        int second = dice.between(FIRST, last);
        int kind = dice.between(1, 7);
        if (kind <= 2) {
            forAWhile("stop-vm: " + vm + BESIDE, start);
        } else if (kind <= 4) {
            at(second, start);
        } else if (kind == 5 && cell.takeCrash(vm)) {
            at(second, "stop-vm: {vm: " + vm + ", how: " + dice.pick("kill", "panic") + "}" + BESIDE);
        } else {
            at(second, "migrate-vm: {vm: " + vm + ", to: " + host + "}" + BESIDE);
        }
    }

    /** The guest's migrations then last into other faults, and under a network fault they may not converge. */
    private void keepBusy(String vm) {
        String order = "dirty-memory: {vm: " + vm + ", mib: " + dice.between(8, 32) + ", mib-per-second: %d}" + BESIDE;
        during(0, last, order.formatted(dice.between(5, 400)), order.formatted(0));
    }

    /** A lost host may be off when a step is due, and it boots without storage faults. */
    private String ifLost(String host) {
        return lost.contains(host) ? MAY_FAIL : "";
    }

    private List<String> except(Collection<String> hosts) {
        return cell.hosts().stream().filter(host -> !hosts.contains(host)).toList();
    }

    private void forAWhile(String begin, String end) {
        int from = dice.between(FIRST, last - 5);
        during(from, dice.between(from + 5, last), begin, end);
    }

    private void during(int from, int until, String begin, String end) {
        at(from, begin);
        at(until, end);
    }

    private void at(int second, String... lines) {
        steps.add(new Cycle.Timed(second, List.of(lines)));
    }
}
