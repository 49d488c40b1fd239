package io.quorumfence.sim.mutant;

import java.util.List;

/** The guards of batch placement and of a balance. */
final class PlacementMutants {
    private PlacementMutants() {}

    static List<Mutant> all() {
        return List.of(
                of("placement-is-greedy", "Packing", "search.mayFit(admitted)", "false")
                        .shownBy("small-vm-leaves-the-big-gap"),
                of("group-is-ignored", "Occupancy", "groupContradiction(vm).isEmpty()", "false")
                        .shownBy("group-restarts-as-one"),
                of("vm-does-not-join-its-group", "Placer", "all.size() == group.size()", "true")
                        .shownBy("group-drain-loses-a-host"),
                of("crashing-vm-stays", "HostOrder", "count(keepsCrashing(vm, host))", "0")
                        .shownBy("crashing-vm-moves-on"),
                of("balance-outlives-a-host", "Balancer", "!to.equals(vm.at().host())", "false")
                        .shownBy("balance-plan-is-outdated"));
    }

    private static Mutant of(String name, String type, String find, String replace) {
        Mutant.Edit edit =
                new Mutant.Edit("coordinator/src/main/java/io/quorumfence/coordinator/", type + ".java", find, replace);
        return new Mutant(name, "PLACEMENT", "", 0, List.of(edit), "", List.of());
    }
}
