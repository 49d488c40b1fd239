package io.quorumfence.lab.chaos;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The VMs of one round on all powered hosts, at one moment.
 *
 * @param stored the persistent definitions
 * @param exported the results of {@code virsh dumpxml} in the round's directory, which belong to no host
 */
record Inventory(List<Qemu> qemus, List<Domain> stored, List<Domain> snapshots, List<Domain> exported) {
    /** Two processes that must not run together. */
    record Conflict(Domain one, Domain other, String why) {}

    List<Domain> running() {
        return qemus.stream().map(Qemu::domain).toList();
    }

    Optional<Domain> running(String uuid) {
        return running().stream().filter(vm -> vm.uuid().equals(uuid)).findFirst();
    }

    List<Domain> stored(String uuid) {
        return stored.stream().filter(vm -> vm.uuid().equals(uuid)).toList();
    }

    Optional<Domain> stored(String uuid, String host) {
        return stored(uuid).stream().filter(vm -> vm.host().equals(host)).findFirst();
    }

    /** The definitions that their hosts list as shut off. The VM may run on another host. */
    List<Domain> shutOff() {
        return stored.stream()
                .filter(vm -> running(vm.uuid())
                        .filter(live -> live.host().equals(vm.host()))
                        .isEmpty())
                .toList();
    }

    List<Domain> listed() {
        return Stream.concat(running().stream(), shutOff().stream()).toList();
    }

    /** @param isDraining whether migrations may be under way */
    Optional<Conflict> conflict(boolean isDraining) {
        return IntStream.range(0, qemus.size())
                .boxed()
                .flatMap(i -> qemus.subList(0, i).stream()
                        .filter(one -> !(isDraining && one.mayHandOverTo(qemus.get(i))))
                        .flatMap(one -> one.conflict(qemus.get(i)).stream()
                                .map(why ->
                                        new Conflict(one.domain(), qemus.get(i).domain(), why))))
                .findFirst();
    }
}
