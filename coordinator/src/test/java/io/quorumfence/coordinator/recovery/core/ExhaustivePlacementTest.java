package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.Policies.NONE;
import static io.quorumfence.coordinator.recovery.core.Policies.apart;
import static io.quorumfence.coordinator.recovery.core.Policies.only;
import static io.quorumfence.coordinator.recovery.core.Policies.prefer;
import static io.quorumfence.coordinator.recovery.core.Policies.priority;
import static io.quorumfence.coordinator.recovery.core.Policies.spread;
import static io.quorumfence.coordinator.recovery.core.Policies.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.testkit.Extended;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Placement against a search that tries every assignment, on small random cells that are nearly full. */
@Extended
class ExhaustivePlacementTest {
    private static final int CELLS = Integer.getInteger("qf.placement.cells", 4_000);

    private record Cell(List<HostId> hosts, long[] freeMiB, List<VmEntry> vms) {}

    @Test
    void missesAtMostOneInAThousandSolvableCellsAndFollowsPriority() {
        int solvable = 0;
        List<Integer> missed = new ArrayList<>();
        List<Integer> misranked = new ArrayList<>();
        for (int seed = 0; seed < CELLS; seed++) {
            PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
            Cell cell = draw(rig, new SplittableRandom(seed));
            Map<VmId, HostId> asked =
                    rig.asks(1).stream().collect(Collectors.toMap(StartQuestion::vm, StartQuestion::destination));
            List<VmEntry> placed =
                    cell.vms.stream().filter(vm -> asked.containsKey(vm.vm())).toList();
            assertThat(fits(cell, placed, new int[placed.size()], 0, asked))
                    .as("seed %d is valid", seed)
                    .isTrue();
            List<VmEntry> best = byPriority(cell);
            solvable += best.size() == cell.vms.size() ? 1 : 0;
            if (!Set.copyOf(best).equals(Set.copyOf(placed))) {
                (best.size() == cell.vms.size() ? missed : misranked).add(seed);
            }
        }
        System.out.printf("%d cells, %d solvable, missed %s, misranked %s%n", CELLS, solvable, missed, misranked);
        assertThat(solvable).isBetween(CELLS / 4, CELLS * 3 / 4);
        assertThat(missed).hasSizeLessThanOrEqualTo(solvable / 1_000);
        assertThat(misranked).hasSizeLessThanOrEqualTo((CELLS - solvable) / 1_000);
    }

    /** Two to five survivors have 0 to 40 % more room than the 3 to 12 VMs need. */
    private static Cell draw(PlannerRig rig, SplittableRandom random) {
        List<HostId> hosts = IntStream.range(2, random.nextInt(4, 8))
                .mapToObj(n -> new HostId("h" + n))
                .toList();
        List<VmEntry> vms = new ArrayList<>();
        for (int left = random.nextInt(3, 13); left > 0; left--) {
            String group = "g" + random.nextInt(2);
            HostId one = hosts.get(random.nextInt(hosts.size()));
            VmPolicy rule = switch (random.nextInt(10)) {
                case 0 -> apart(group);
                case 1 -> together(group);
                case 2 -> spread(group);
                case 3 -> prefer(one);
                case 4 -> only(one, hosts.get(random.nextInt(hosts.size())));
                default -> NONE;
            };
            vms.add(rig.vm(H1, 128L * random.nextInt(1, 33), rule.over(priority(left))));
        }
        double roomMiB = vms.stream().mapToLong(vm -> vm.profile().memoryMiB()).sum() * random.nextDouble(1, 1.4);
        double[] shares = random.doubles(hosts.size(), 1, 3).toArray();
        long[] freeMiB = Arrays.stream(shares)
                .mapToLong(
                        share -> (long) (roomMiB * share / Arrays.stream(shares).sum()))
                .toArray();
        IntStream.range(0, hosts.size()).forEach(i -> rig.host(hosts.get(i), freeMiB[i]));
        rig.set(H1, CellFacts.Health.GONE);
        return new Cell(hosts, freeMiB, vms);
    }

    /** Each VM, with its group, that fits beside the more important ones. */
    private static List<VmEntry> byPriority(Cell cell) {
        List<VmEntry> chosen = List.of();
        for (VmEntry vm : cell.vms) {
            List<VmEntry> more = Stream.concat(
                            chosen.stream(),
                            cell.vms.stream()
                                    .filter(other -> other.equals(vm) || share(vm, other, VmPolicy::togetherOrDefault)))
                    .distinct()
                    .sorted(Comparator.comparingLong(one -> -one.profile().memoryMiB()))
                    .toList();
            chosen = fits(cell, more, new int[more.size()], 0, Map.of()) ? more : chosen;
        }
        return chosen;
    }

    private static boolean fits(Cell cell, List<VmEntry> vms, int[] hosts, int next, Map<VmId, HostId> given) {
        if (next == vms.size()) {
            return true;
        }
        VmEntry vm = vms.get(next);
        List<HostId> allowed = vm.profile().policy().hostsOrDefault();
        for (hosts[next] = 0; hosts[next] < cell.hosts.size(); hosts[next]++) {
            HostId host = cell.hosts.get(hosts[next]);
            boolean isValid = (allowed.isEmpty() || allowed.contains(host))
                    && given.getOrDefault(vm.vm(), host).equals(host);
            long usedMiB = vm.profile().memoryMiB();
            for (int i = 0; i < next && isValid; i++) {
                boolean meets = hosts[i] == hosts[next];
                usedMiB += meets ? vms.get(i).profile().memoryMiB() : 0;
                isValid = !share(vm, vms.get(i), meets ? VmPolicy::apartOrDefault : VmPolicy::togetherOrDefault);
            }
            if (isValid && usedMiB <= cell.freeMiB[hosts[next]] && fits(cell, vms, hosts, next + 1, given)) {
                return true;
            }
        }
        return false;
    }

    private static boolean share(VmEntry one, VmEntry other, Function<VmPolicy, List<String>> groups) {
        return !Collections.disjoint(
                groups.apply(one.profile().policy()),
                groups.apply(other.profile().policy()));
    }

    /** The hosts' room is cut from an assignment of the VMs, so that one exists, and each gets 1 GiB more. */
    @Test
    void ninetyVmsFitHostsThatHaveAlmostNoRoomToSpare() {
        for (int seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
            long[] roomMiB = new long[random.nextInt(2, 8)];
            for (int vm = 0; vm < 90; vm++) {
                long sizeMiB = 1_024L
                        * (vm == 0
                                ? 256
                                : List.of(1, 2, 2, 3, 4, 4, 6, 8, 12, 16, 24, 32)
                                        .get(random.nextInt(12)));
                VmPolicy rule = vm < 16 ? apart("twins" + vm / 2) : vm < 24 ? spread("web" + vm / 2) : NONE;
                rig.vm(H1, sizeMiB, rule.over(priority(random.nextInt(5))));
                roomMiB[vm % roomMiB.length] += sizeMiB;
            }
            IntStream.range(0, roomMiB.length).forEach(i -> rig.host(new HostId("h" + (i + 2)), roomMiB[i] + 1_024));
            rig.set(H1, CellFacts.Health.GONE);
            assertThat(rig.asks(1).size()).as("seed %d", seed).isEqualTo(90);
            assertThat(rig.run(2)).as("seed %d keeps its plan", seed).isEmpty();
        }
    }
}
