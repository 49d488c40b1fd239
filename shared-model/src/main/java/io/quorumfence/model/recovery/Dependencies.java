package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Which VMs each VM's policy has it start after, in one state of the catalog. Starts wait for them. */
public final class Dependencies {
    private final Map<String, VmEntry> byUuid = new HashMap<>();
    private final Map<String, List<VmEntry>> byName = new HashMap<>();
    private final Map<VmId, List<VmEntry>> named = new HashMap<>();
    private final Map<VmId, List<VmEntry>> followed = new HashMap<>();
    private final Map<VmId, List<String>> problems = new HashMap<>();
    private final Set<VmId> awaited = new HashSet<>();

    private final Function<VmEntry, VmPolicy> policies;
    private final Function<String, List<VmEntry>> unstarted;
    private final Function<String, List<VmEntry>> deleted;

    /**
     * @param neverRun the VMs that have only a definition, as all have after a restore
     * @param unstarted finds the VMs that have never run, by name or UUID
     * @param deleted finds the tombstones, which are not among the entries
     */
    Dependencies(
            List<VmEntry> entries,
            List<VmEntry> neverRun,
            Function<VmEntry, VmPolicy> policies,
            Function<String, List<VmEntry>> unstarted,
            Function<String, List<VmEntry>> deleted) {
        this.policies = policies;
        this.deleted = deleted;
        this.unstarted = unstarted;
        for (VmEntry entry : entries) {
            byUuid.put(entry.vm().toString(), entry);
            byName.computeIfAbsent(entry.profile().name(), name -> new ArrayList<>())
                    .add(entry);
        }
        for (VmEntry entry : Stream.concat(entries.stream(), neverRun.stream()).toList()) {
            for (String word : policies.apply(entry).afterOrDefault()) {
                List<VmEntry> found = find(word);
                named.computeIfAbsent(entry.vm(), vm -> new ArrayList<>()).addAll(found);
                if (found.isEmpty()) {
                    problem(entry.vm(), "its policy after names " + word + ", which is not a VM of this cell");
                }
            }
        }
        Set<VmId> tangled = tangled();
        named.forEach((vm, others) -> others.forEach(other -> {
            if (tangled.contains(other.vm()) && !path(other, vm).isEmpty()) {
                problem(vm, "its policy after names " + other.profile().name() + ", which closes a cycle");
            } else {
                followed.computeIfAbsent(vm, id -> new ArrayList<>()).add(other);
                awaited.add(other.vm());
            }
        }));
    }

    /** The VMs that this one starts after. Unknown names and those that close a cycle are left out. */
    public List<VmEntry> of(VmId vm) {
        return followed.getOrDefault(vm, List.of());
    }

    /** The longest that the VM can wait: in a chain, each VM's timeout begins when the one before it has ended. */
    public long longestWaitNs(VmEntry entry) {
        return longestWaitNs(entry, new HashMap<>());
    }

    private long longestWaitNs(VmEntry entry, Map<VmId, Long> known) {
        Long waitNs = known.get(entry.vm());
        if (waitNs == null) {
            waitNs = of(entry.vm()).stream()
                    .mapToLong(other -> policies.apply(entry).afterTimeoutNs() + longestWaitNs(other, known))
                    .map(sumNs -> Math.min(sumNs, TimeUnit.DAYS.toNanos(1)))
                    .max()
                    .orElse(0);
            known.put(entry.vm(), waitNs);
        }
        return waitNs;
    }

    /** Why names were left out. */
    public List<String> problems(VmId vm) {
        return problems.getOrDefault(vm, List.of());
    }

    /** The VMs that some VM starts after. */
    public Set<VmId> awaited() {
        return awaited;
    }

    /** The VMs that a name or UUID stands for. A stopped VM gives way to another one of its name. */
    public List<VmEntry> find(String word) {
        VmEntry exact = byUuid.get(word.toLowerCase(Locale.ROOT));
        if (exact != null && exact.state() != VmEntry.State.STOPPED) {
            return List.of(exact);
        }
        List<VmEntry> all =
                byName.getOrDefault(exact == null ? word : exact.profile().name(), List.of());
        if (all.isEmpty()) {
            List<VmEntry> found = unstarted.apply(word);
            return found.isEmpty()
                    ? deleted.apply(word).stream().flatMap(this::orSuccessors).toList()
                    : found;
        }
        List<VmEntry> wanted = all.stream()
                .filter(entry -> entry.state() != VmEntry.State.STOPPED)
                .toList();
        return !wanted.isEmpty() ? wanted : exact == null ? all : List.of(exact);
    }

    private Stream<VmEntry> orSuccessors(VmEntry tombstone) {
        List<VmEntry> wanted = byName.getOrDefault(tombstone.profile().name(), List.of()).stream()
                .filter(entry -> entry.state() != VmEntry.State.STOPPED)
                .toList();
        return wanted.isEmpty() ? Stream.of(tombstone) : wanted.stream();
    }

    /** The name for a UUID, if that name stands for this VM alone; else the word itself. */
    public String shown(String word) {
        List<VmEntry> found = find(word);
        return found.size() == 1 && find(found.get(0).profile().name()).equals(found)
                ? found.get(0).profile().name()
                : word;
    }

    /** The names along a chain of {@code after} from one VM to another, both included; empty if there is none. */
    public List<String> path(VmEntry from, VmId to) {
        Map<VmId, VmEntry> reachedFrom = new HashMap<>();
        Deque<VmEntry> open = new ArrayDeque<>(List.of(from));
        while (!open.isEmpty()) {
            VmEntry next = open.poll();
            if (next.vm().equals(to)) {
                Deque<String> names = new ArrayDeque<>();
                for (VmEntry step = next; step != null; step = reachedFrom.get(step.vm())) {
                    names.addFirst(step.profile().name());
                }
                return List.copyOf(names);
            }
            for (VmEntry other : named.getOrDefault(next.vm(), List.of())) {
                if (!other.vm().equals(from.vm()) && reachedFrom.putIfAbsent(other.vm(), next) == null) {
                    open.add(other);
                }
            }
        }
        return List.of();
    }

    /** The VMs from which a cycle can be reached. Usually there are none, and no path is searched. */
    private Set<VmId> tangled() {
        Map<VmId, Integer> open = new HashMap<>();
        Map<VmId, List<VmId>> followers = new HashMap<>();
        named.forEach((vm, others) -> others.forEach(other -> {
            open.merge(vm, 1, Integer::sum);
            followers.computeIfAbsent(other.vm(), id -> new ArrayList<>()).add(vm);
        }));
        Deque<VmId> free = new ArrayDeque<>(followers.keySet());
        free.removeIf(open::containsKey);
        while (!free.isEmpty()) {
            for (VmId follower : followers.getOrDefault(free.poll(), List.of())) {
                if (open.merge(follower, -1, Integer::sum) == 0) {
                    open.remove(follower);
                    free.add(follower);
                }
            }
        }
        return open.keySet();
    }

    private void problem(VmId vm, String text) {
        problems.computeIfAbsent(vm, id -> new ArrayList<>()).add(text);
    }
}
