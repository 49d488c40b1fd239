package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What really happened to each VM, in true order. From the state of hosts, links and storages alone it derives which
 * host must know of each change.
 */
final class VmHistory {
    /** A working agent has scanned a change after this time, and a working link has carried it after as much again. */
    private static final long STEP_NS = 1_500 * SimCell.MILLI;

    private final SimCell cell;
    private final Map<VmId, List<VmChange>> changes = new TreeMap<>();
    private final List<VmChange> optionalEdits = new ArrayList<>();

    /** For two hosts, since when their agents work and reach each other. For one, since when it scans. */
    private final long[][] wellSinceNs;

    /** Since when the first host's stand-in speaks and reaches the second host's agent. */
    private final long[][] reportsSinceNs;

    /** For a host whose definitions went back, and another: whether the second must have learnt of that. */
    private final boolean[][] isToldOfRestore;

    private final long[] restoredNs;
    private final long[] awakeNs;
    private final int[] processes;

    private final Predicate<SimHost> isStalled;

    VmHistory(SimCell cell, Predicate<SimHost> isStalled) {
        this.isStalled = isStalled;
        this.cell = cell;
        wellSinceNs = new long[cell.size()][cell.size()];
        reportsSinceNs = new long[cell.size()][cell.size()];
        isToldOfRestore = new boolean[cell.size()][cell.size()];
        restoredNs = new long[cell.size()];
        awakeNs = new long[cell.size()];
        processes = new int[cell.size()];
    }

    VmChange add(VmChange.Kind kind, SimHost host, VmSpec spec, BooleanSupplier isVisible) {
        VmChange change = new VmChange(kind, host, spec, isVisible);
        changes.computeIfAbsent(spec.vm(), vm -> new ArrayList<>()).add(change);
        host.note(kind + ": " + spec);
        return change;
    }

    /** Records an edit of a VM that is down, which recovery may take as the next definition but need not. */
    void addOptionalEdit(SimHost host, VmSpec spec, BooleanSupplier isVisible) {
        optionalEdits.add(new VmChange(VmChange.Kind.EDIT, host, spec, isVisible));
    }

    /** The optional edits of the same VM since that change. */
    Stream<VmChange> optionalEditsSince(VmChange change) {
        return optionalEdits.stream()
                .filter(edit -> edit.spec.vm().equals(change.spec.vm()) && edit.atNs >= change.atNs);
    }

    List<VmChange> of(VmId vm) {
        return changes.getOrDefault(vm, List.of());
    }

    Optional<VmChange> last(VmId vm, Predicate<VmChange> which) {
        return of(vm).stream().filter(which).reduce((older, newer) -> newer);
    }

    /** The changes from the last one of this sort on, or all if there is none. */
    List<VmChange> from(VmId vm, Predicate<VmChange> which) {
        List<VmChange> all = of(vm);
        return all.subList(last(vm, which).map(all::indexOf).orElse(0), all.size());
    }

    /** Whether the host's agent has scanned for long enough that its beats speak for its changes. */
    boolean isSteady(SimHost host) {
        return processes[host.index] == host.agent.process() && isWellSince(host, host, 0);
    }

    /**
     * The reader has read a beat that the steady author began to write at that time.
     *
     * @param isNamed whether that beat names a VM. It names no change that all other hosts have confirmed, so it cannot
     *     bring such a change back to its author
     */
    void beatRead(SimHost reader, SimHost author, long begunNs, Predicate<VmId> isNamed) {
        for (List<VmChange> all : changes.values()) {
            for (VmChange change : all) {
                change.isMarked[reader.index] |= change.host == author
                        && change.fedNs[author.index] <= begunNs
                        && begunNs < change.lostNs[author.index]
                        && (reader != author || isNamed.test(change.spec.vm()));
                change.isNameless[reader.index] &= !(change.host == author && isNamed.test(change.spec.vm()));
            }
        }
    }

    void forget(SimHost host) {
        Stream.concat(changes.values().stream().flatMap(List::stream), optionalEdits.stream())
                .forEach(change -> {
                    change.fedNs[host.index] = VmChange.NEVER;
                    change.isMarked[host.index] = false;
                });
    }

    /** The host's files are gone or have gone back. Its beats still say what it had noticed. */
    void lose(SimHost host) {
        Stream.concat(changes.values().stream().flatMap(List::stream), optionalEdits.stream())
                .forEach(change -> {
                    change.isMarked[host.index] = false;
                    change.isNameless[host.index] = true;
                    if (change.isFedTo(host) || (change.host == host && !change.isNoticed())) {
                        change.lostNs[host.index] = cell.time.nowNs();
                    }
                });
    }

    /** Definitions of the host have gone back. */
    void restored(SimHost host) {
        restoredNs[host.index] = cell.time.nowNs();
        Arrays.fill(isToldOfRestore[host.index], false);
    }

    boolean knowsOfRestore(SimHost reader, SimHost restored) {
        return isToldOfRestore[restored.index][reader.index];
    }

    /** Whether the host has made this definition, and no other host must have got it. */
    boolean isUnpublished(SimHost host, VmSpec spec) {
        List<VmChange> made = of(spec.vm()).stream()
                .filter(change -> change.spec.equals(spec))
                .toList();
        return !made.isEmpty()
                && cell.hosts().stream()
                        .noneMatch(other -> other != host && made.stream().anyMatch(change -> change.isFedTo(other)));
    }

    /** @param scans whether a host's agent is past its start and gets answers from libvirt */
    void look(Predicate<SimHost> scans) {
        long nowNs = cell.time.nowNs();
        for (SimHost host : cell.hosts()) {
            boolean works = host.agent.isResponsive()
                    && awakeNs[host.index] == host.agent.awakeNs()
                    && processes[host.index] == host.agent.process();
            awakeNs[host.index] = host.agent.awakeNs();
            processes[host.index] = host.agent.process();
            for (SimHost peer : cell.hosts()) {
                if (!works
                        || !peer.responds()
                        || !peer.standIn.speaks()
                        || !cell.faults.isLinkWell(peer.index, host.index)) {
                    reportsSinceNs[peer.index][host.index] = nowNs;
                }
                if (!works || !(peer == host ? scans.test(host) : isLinked(host, peer))) {
                    wellSinceNs[host.index][peer.index] = nowNs;
                    wellSinceNs[peer.index][host.index] = nowNs;
                }
            }
        }
        cell.hosts().forEach(this::spreadRestore);
        changes.values().forEach(this::spread);
        changes.values().forEach(this::report);
        optionalEdits.forEach(edit -> spread(List.of(edit)));
    }

    private boolean isLinked(SimHost host, SimHost peer) {
        return cell.faults.isLinkWell(host.index, peer.index) && host.looksAt(peer.index) && !isStalled.test(host);
    }

    /** The host's agent scans its definitions first, and then tells the others. */
    private void spreadRestore(SimHost host) {
        long scannedNs = Math.max(restoredNs[host.index], wellSinceNs[host.index][host.index]) + STEP_NS;
        for (SimHost to : cell.hosts()) {
            isToldOfRestore[host.index][to.index] |= isWellSince(host, to, scannedNs);
        }
    }

    private void spread(List<VmChange> ofOneVm) {
        long nowNs = cell.time.nowNs();
        boolean isRunNoticed = true;
        for (VmChange change : ofOneVm) {
            if (!change.isNoticed()) {
                // An agent that has missed a whole run cannot tell what became of it.
                if (!change.isVisible.getAsBoolean() || !(isRunNoticed || change.kind == VmChange.Kind.RUN)) {
                    change.visibleSinceNs = nowNs;
                } else if (isWellSince(change.host, change.host, change.visibleSinceNs)) {
                    change.fedNs[change.host.index] = nowNs;
                    change.lostNs[change.host.index] = VmChange.NEVER;
                    change.noticedInBoot = change.host.boots;
                    change.isNoticedAfterEnd =
                            change.host.boots != change.boot || !change.host.vms.isRunning(change.spec.vm());
                }
            }
            isRunNoticed = change.kind == VmChange.Kind.RUN ? change.isNoticed() : isRunNoticed;
            for (SimHost to : cell.hosts()) {
                for (int from = 0; from < cell.size() && !change.isFedTo(to); from++) {
                    if (change.isFedTo(cell.host(from)) && isWellSince(cell.host(from), to, change.fedNs[from])) {
                        change.fedNs[to.index] = Math.min(change.fedNs[to.index], nowNs);
                        change.lostNs[to.index] = VmChange.NEVER;
                    }
                }
            }
        }
    }

    /** A stand-in reports a switch of disks in a run that an agent has described. */
    private void report(List<VmChange> ofOneVm) {
        boolean isRunNoticed = false;
        for (VmChange change : ofOneVm) {
            isRunNoticed = change.kind == VmChange.Kind.RUN ? change.isNoticed() : isRunNoticed;
            boolean isSwitch = change.kind == VmChange.Kind.SNAPSHOT || change.kind == VmChange.Kind.PIVOT;
            if (isSwitch
                    && isRunNoticed
                    && !change.isNoticed()
                    && change.boot == change.host.boots
                    && change.isVisible.getAsBoolean()) {
                for (int to = 0; to < cell.size(); to++) {
                    long sinceNs = Math.max(change.atNs, reportsSinceNs[change.host.index][to]);
                    change.isMarked[to] |= cell.time.nowNs() - sinceNs >= STEP_NS;
                }
            }
        }
    }

    private boolean isWellSince(SimHost one, SimHost other, long sinceNs) {
        return cell.time.nowNs() - Math.max(sinceNs, wellSinceNs[one.index][other.index]) >= STEP_NS;
    }
}
