package io.quorumfence.bench.peers;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Cables;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.StorageFaults;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A row of the comparison. A power loss must move a VM; every other fault should cost none. */
public enum Fault {
    POWER_LOSS("power loss, BMC"),
    POWER_LOSS_NO_BMC("power loss, no BMC"),
    POWER_LOSS_SLOW_STORAGE("power loss, 250 ms storage"),
    MANAGEMENT_CUT("management network cut, 30 s"),
    PACKET_LOSS("30 % loss, 30 s"),
    STORAGE_STALL("storage stall, 60 s"),
    TOTAL_OUTAGE("total outage, 5 s"),
    POWER_LOSS_SLOW_STORAGE_NO_BMC("power loss, 250 ms storage, no BMC"),
    POWER_LOSS_CEPH("power loss, no BMC, Ceph outside"),
    POWER_LOSS_CEPH_ON_HOSTS("power loss, no BMC, Ceph on the hosts");

    private static final List<String> STORAGES = List.of("s1", "s2", "s3", "vm");

    private final String title;

    Fault(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    boolean isPowerLoss() {
        return this == POWER_LOSS || this == POWER_LOSS_SLOW_STORAGE || lacksBmc();
    }

    boolean lacksBmc() {
        return this == POWER_LOSS_NO_BMC || this == POWER_LOSS_SLOW_STORAGE_NO_BMC || isOnCeph();
    }

    boolean isOnCeph() {
        return this == POWER_LOSS_CEPH || this == POWER_LOSS_CEPH_ON_HOSTS;
    }

    /** Applies the fault and, unless it is a power loss, heals it after its time. Returns when it began. */
    long play(Lab lab, String victim) {
        if (this == POWER_LOSS_SLOW_STORAGE || this == POWER_LOSS_SLOW_STORAGE_NO_BMC) {
            onStorages(lab, lab.plan().hosts(), storage -> storage.slow(250, false, ""));
            sleep(5);
        }
        if (isPowerLoss()) {
            return lab.powerOff(victim);
        }
        long beganNs = System.nanoTime();
        sleep(begin(lab, victim));
        lab.cables().healAll();
        onStorages(lab, lab.plan().hosts(), storage -> storage.mend(""));
        return beganNs;
    }

    /** Returns for how many seconds the fault lasts. */
    private int begin(Lab lab, String victim) {
        Stream<String> networks = Stream.of("management", "storage");
        return switch (this) {
            case MANAGEMENT_CUT -> {
                lab.cutManagement(victim);
                yield 30;
            }
            case PACKET_LOSS -> {
                networks.forEach(plane -> lab.cables().lose(victim, plane, Cables.Direction.BOTH, List.of(), 30));
                yield 30;
            }
            case STORAGE_STALL -> {
                onStorages(lab, lab.plan().hosts(), storage -> storage.hang(false, ""));
                yield 60;
            }
            case TOTAL_OUTAGE -> {
                networks.forEach(plane -> lab.cables().cut(victim, plane, Cables.Direction.BOTH, List.of()));
                onStorages(lab, List.of(victim), storage -> storage.hang(false, ""));
                yield 5;
            }
            default -> throw new IllegalStateException(this + " does not end");
        };
    }

    private static void onStorages(Lab lab, List<String> hosts, Consumer<StorageFaults> action) {
        hosts.stream()
                .map(lab::box)
                .filter(box -> box.isOn())
                .forEach(box -> STORAGES.forEach(storage -> action.accept(box.faults(storage))));
    }

    static void sleep(int seconds) {
        LiveCell.reached(() -> false, Duration.ofSeconds(seconds));
    }
}
