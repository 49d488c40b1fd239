package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.SecondWriters.Rival;
import io.quorumfence.agent.vm.host.port.ActiveQemu;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Since when one qemu of this host has held its guest and images, which hosts have yet to answer whether they hold the
 * same, and to whom it yields. {@link SecondWriters} decides from this whether to pause it.
 */
final class Holdings {

    final VmId vm;
    final long id;
    final long begunNs;
    /** The hosts that have got no question about its latest gain. */
    final Set<HostId> unasked = new HashSet<>();
    /** The hosts that have not answered about its gains, with the time of the first. */
    final Map<HostId, Long> unsettledNs = new TreeMap<>();

    final Map<HostId, Rival> rivals = new TreeMap<>();
    String name = "";
    ActiveQemu.State state = ActiveQemu.State.PAUSED;

    @Nullable
    Long guestSinceNs;

    List<Writer.Image> images = List.of();
    /** Null unless this agent has paused it. It outlasts the rival. */
    @Nullable
    Rival pausedFor;
    /** A pause or resume is under way, or does not show in {@link #state} yet. */
    boolean isBusy;

    Holdings(VmId vm, long id, long begunNs) {
        this.vm = vm;
        this.id = id;
        this.begunNs = begunNs;
    }

    /**
     * Returns whether the qemu has gained something.
     *
     * @param isOurMigration no other copy runs before this one has ended, so a switch-over gives nothing up
     */
    boolean update(ActiveQemu seen, boolean isOurMigration, long nowNs) {
        boolean runs = seen.state() == ActiveQemu.State.RUNS;
        if (runs && state != ActiveQemu.State.RUNS && pausedFor != null) {
            // Other hosts have passed it over while it was paused, so it comes after whoever has the disk by now.
            guestSinceNs = null;
            images = List.of();
            rivals.clear();
            pausedFor = null;
        }
        name = seen.name();
        state = seen.state();
        List<Writer.Image> now =
                seen.images().stream().map(part -> held(part, nowNs)).toList();
        boolean hasGained = !images.containsAll(now) || (runs && guestSinceNs == null);
        images = now;
        if (state == ActiveQemu.State.SWITCHES && !isOurMigration) {
            guestSinceNs = null;
        } else if (runs && guestSinceNs == null) {
            guestSinceNs = nowNs;
        }
        return hasGained;
    }

    /** Other hosts find an image only by its ids, so it counts as held once those are known. */
    private Writer.Image held(Part part, long nowNs) {
        return images.stream()
                .filter(old -> old.part().need().equals(part.need()))
                .filter(old -> old.part().use() == part.use() || old.part().use() == Part.Use.DISK)
                .findFirst()
                .map(old -> part.ids().isEmpty() || part.ids().equals(old.part().ids())
                        ? new Writer.Image(old.part().usedAs(part.use()), old.sinceNs(), old.isAdded())
                        : new Writer.Image(part, old.part().ids().isEmpty() ? nowNs : old.sinceNs(), old.isAdded()))
                .orElse(new Writer.Image(part, nowNs, nowNs != begunNs));
    }

    /** One that stays paused after its rival's end still yields, or it would pause that rival's restart. */
    Writer on(HostId self) {
        List<Rival> all = Stream.concat(rivals.values().stream(), Stream.ofNullable(pausedFor))
                .toList();
        return new Writer(
                self,
                vm,
                name,
                guestSinceNs,
                images,
                !all.isEmpty(),
                all.stream().filter(Rival::isProven).map(Rival::vm).distinct().toList());
    }

    void note(HostId host, Optional<Rival> rival) {
        rivals.compute(host, (any, old) -> rival.orElse(null));
        Rival before = pausedFor;
        if (before != null) {
            pausedFor =
                    rival.filter(now -> now.isProven() || !before.isProven()).orElse(before);
        }
    }

    /** Whether it may have missed writes to a disk that it still has. */
    boolean isStale() {
        return pausedFor != null && pausedFor.isProven() && has(pausedFor.need());
    }

    boolean has(String need) {
        return need.isEmpty()
                || images.stream().anyMatch(image -> image.part().need().equals(need));
    }
}
