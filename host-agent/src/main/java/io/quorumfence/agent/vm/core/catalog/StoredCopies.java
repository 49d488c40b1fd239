package io.quorumfence.agent.vm.core.catalog;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Lifetime;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.StoredVm.Copy;
import io.quorumfence.model.recovery.StoredVm.Presence;
import io.quorumfence.model.recovery.StoredVm.Superseded;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.wire.Sha256;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The stopped VMs in one host's catalog, with their definitions. It numbers the copies that this host writes. */
public final class StoredCopies {
    /** What a copy says, without its numbers. The machine's home is the copy's host. */
    public record Content(
            Presence presence,
            VmProfile profile,
            Machine machine,
            @Nullable Definition definition) {}

    private final HostId self;
    private final Catalog catalog;
    private final LongSupplier leastStamp;
    private final ToLongFunction<VmId> announcement;
    private final BiConsumer<VmEntry, Boolean> incarnation;
    private final Map<VmId, Map<HostId, Definition>> definitions = new HashMap<>();

    /**
     * @param leastStamp exceeds the numbers from before this host last joined, which it may have forgotten
     * @param announcement names a change of the VM in this host's beats, and returns its stamp
     * @param incarnation hears of a copy before it is published, and whether its owner has brought the VM to this host
     */
    public StoredCopies(
            HostId self,
            Catalog catalog,
            LongSupplier leastStamp,
            ToLongFunction<VmId> announcement,
            BiConsumer<VmEntry, Boolean> incarnation) {
        this.incarnation = incarnation;
        this.announcement = announcement;
        this.self = self;
        this.catalog = catalog;
        this.leastStamp = leastStamp;
    }

    /** This host's copy, if it follows the VM's latest run. */
    public Optional<Copy> own(VmId vm) {
        return catalog.stored(vm).on(self).filter(copy -> copy.run() == catalog.lastRun(vm));
    }

    /** The same, if an operator could start the VM from it. */
    public Optional<Copy> usable(VmId vm) {
        return own(vm).filter(copy -> catalog.usableCopies(vm).contains(copy));
    }

    public Optional<Definition> definition(VmId vm, Copy copy) {
        return Optional.ofNullable(definitions.getOrDefault(vm, Map.of()).get(copy.host()));
    }

    /** Whether an operator has moved the VM on from this host's definition, which still has this digest. */
    public boolean mustGo(VmId vm, String digest) {
        StoredVm stored = catalog.stored(vm);
        return stored.on(self)
                .filter(copy -> isInLibvirt(copy) && copy.digest().equals(digest))
                .filter(copy -> stored.mustGo(copy) && !hasComeBackSince(vm, copy))
                .isPresent();
    }

    public static boolean isInLibvirt(Copy copy) {
        return copy.presence() == Presence.COMPLETE || copy.presence() == Presence.DEFINITION;
    }

    public boolean hasComeBackSince(VmId vm, Copy copy) {
        return catalog.vm(vm)
                .filter(entry -> entry.home().equals(self) && entry.run() > copy.run())
                .isPresent();
    }

    public boolean isLatestHere(VmId vm) {
        return catalog.latestCopies(vm).stream().anyMatch(copy -> copy.host().equals(self));
    }

    /** The other hosts' copies of a VM that was stopped while they may have lacked a change by this host. */
    public List<Copy> awaitingThisHost(VmId vm) {
        return catalog.stored(vm).copies().stream()
                .filter(copy -> copy.machine().isHeldFor(Machine.Hold.BEHIND)
                        && Machine.Hold.missedFrom(self).equals(copy.machine().hold()))
                .filter(copy ->
                        !copy.host().equals(self) && catalog.usableCopies(vm).contains(copy))
                .toList();
    }

    public Stream<Bundle.Stored> export(VmId vm) {
        return catalog.stored(vm).copies().stream()
                .map(copy -> new Bundle.Stored(vm, copy, definition(vm, copy).orElse(null)));
    }

    public void merge(Bundle.Stored one) {
        StoredVm row = new StoredVm(one.vm(), List.of(one.copy()));
        if (catalog.lacks(row)) {
            catalog.merge(row);
            definitions
                    .computeIfAbsent(one.vm(), vm -> new HashMap<>())
                    .compute(one.copy().host(), (host, old) -> one.definition());
            dropObsolete(one.vm());
        }
    }

    /**
     * The host of a VM that has just stopped may die before this one has fetched its copy. Until then, the definition
     * of the last run stands in for it, under a lower revision.
     */
    public void anticipate(StoredVm announced, Bundle.Vm last) {
        Machine ran = last.entry().machine();
        Definition known = last.definition();
        if (ran == null
                || known == null
                || catalog.stored(announced.vm())
                        .on(ran.home())
                        .filter(copy -> copy.run() >= last.entry().run())
                        .isPresent()) {
            return;
        }
        announced
                .on(ran.home())
                .filter(copy -> isInLibvirt(copy)
                        && copy.run() == last.entry().run()
                        && copy.digest().equals(ran.stored()))
                .ifPresent(copy -> {
                    Content content = new Content(
                            copy.presence(),
                            copy.profile(),
                            copy.machine(),
                            new Definition(known.persistent(), known.persistent(), false, known.extras()));
                    merge(new Bundle.Stored(
                            announced.vm(),
                            copy(copy.run(), copy.version(), copy.revision() - 1, content, copy.supersedes())
                                    .keeping(copy),
                            content.definition));
                });
    }

    /** Definitions hold secrets, so none stays that can no longer be started. */
    public void dropObsolete(VmId vm) {
        StoredVm stored = catalog.stored(vm);
        definitions.computeIfPresent(vm, (id, byHost) -> {
            stored.copies().stream()
                    .filter(copy -> copy.run() < catalog.lastRun(vm) || stored.mustGo(copy))
                    .forEach(copy -> byHost.remove(copy.host()));
            return byHost.isEmpty() ? null : byHost;
        });
    }

    public void dropAll(VmId vm) {
        definitions.remove(vm);
    }

    /** Publishes a new version. */
    public void replace(VmId vm, long run, Content content, List<Superseded> older) {
        if (content.presence != Presence.ENDED) {
            boolean ranHere = catalog.vm(vm)
                    .filter(entry -> entry.home().equals(content.machine.home()))
                    .isPresent();
            VmEntry next = StoredVm.entry(vm, copy(run, 0, 0, content, List.of()), VmEntry.State.STOPPED);
            incarnation.accept(next, !ranHere && usable(vm).isEmpty());
        }
        List<Superseded> all = new ArrayList<>();
        catalog.stored(vm).on(content.machine.home()).ifPresent(before -> all.addAll(before.supersedes()));
        for (Superseded next : older) {
            all.removeIf(old -> old.host().equals(next.host()) && old.remove() == next.remove());
            all.add(next);
        }
        long stamp = Math.max(stamp(vm), isNews(vm, run, content) ? announcement.applyAsLong(vm) + 1 : 0);
        merge(new Bundle.Stored(vm, copy(run, stamp, stamp, content, all), content.definition));
    }

    /** Whether a host that misses the new version would start the VM wrongly. It cannot start a VM that it lacks. */
    private boolean isNews(VmId vm, long run, Content content) {
        if (!content.machine.home().equals(self) || run != catalog.lastRun(vm) || !catalog.isStopped(vm)) {
            return false;
        }
        return content.presence == Presence.ENDED
                ? isLatestHere(vm)
                : catalog.isBehind(vm).isPresent()
                        || catalog.described(vm)
                                .map(VmEntry::machine)
                                .filter(known -> !known.stored().equals(content.machine.stored()))
                                .isPresent();
    }

    /** Publishes what has changed about a copy whose definition has not. */
    public void update(VmId vm, Copy before, Content content) {
        LongFunction<Copy> at = revision -> copy(before.run(), before.version(), revision, content, before.supersedes())
                .keeping(before);
        if (!at.apply(before.revision()).equals(before)
                || !definition(vm, before).equals(Optional.ofNullable(content.definition))) {
            merge(new Bundle.Stored(vm, at.apply(stamp(vm)), content.definition));
        }
    }

    public void hold(VmId vm, Copy copy, Machine.Hold hold) {
        update(vm, copy, held(vm, copy, hold));
    }

    private Content held(VmId vm, Copy copy, Machine.Hold hold) {
        Definition definition = definition(vm, copy).orElse(null);
        return new Content(copy.presence(), copy.profile(), copy.machine().held(hold), definition);
    }

    /** Holds another host's copy, under a revision that each later one of that host reaches. */
    public void holdForItsHost(VmId vm, Copy copy, Machine.Hold hold) {
        if (!hold.equals(copy.machine().hold())) {
            Content content = held(vm, copy, hold);
            Copy held = copy(copy.run(), copy.version(), copy.revision() + 1, content, copy.supersedes());
            merge(new Bundle.Stored(vm, held.keeping(copy), content.definition));
        }
    }

    /** Publishes that this host has no stopped VM where the given copy had one. */
    public void end(VmId vm, Copy last, List<Superseded> older) {
        end(StoredVm.entry(vm, last, VmEntry.State.STOPPED), older);
    }

    public void end(VmEntry last, List<Superseded> older) {
        VmProfile name = VmProfile.plain(last.profile().name(), 0);
        Machine nothing = Objects.requireNonNull(last.machine()).undefinedOn(self);
        replace(last.vm(), last.run(), new Content(Presence.ENDED, name, nothing, null), older);
    }

    /** The other hosts' copies that must go when this host takes the VM. Equal spare definitions stay. */
    public List<Superseded> displacedBy(VmId vm, Copy source) {
        return others(
                vm,
                true,
                copy -> copy.host().equals(source.host())
                        || !copy.digest().equals(source.digest())
                        || copy.profile().resumes()
                        || (copy.presence() != Presence.DEFINITION
                                && (copy.run() > 0 || copy.machine().hasFirmwareState())));
    }

    public List<Superseded> others(VmId vm, boolean remove, Predicate<Copy> which) {
        return catalog.usableCopies(vm).stream()
                .filter(copy -> !copy.host().equals(self) && which.test(copy))
                .map(copy -> new Superseded(copy.host(), copy.version(), remove))
                .toList();
    }

    public long stamp(VmId vm) {
        long least = Math.max(
                Math.max(leastStamp.getAsLong(), catalog.tombstones().forgottenUpTo()),
                catalog.lifetime(vm).map(Lifetime::stamp).orElse(0L));
        return catalog.stored(vm).copies().stream().mapToLong(Copy::revision).reduce(least, Math::max) + 1;
    }

    /** The first copy in a new catalog, of a VM that its host no longer has. */
    public static Bundle.Stored erased(VmId vm, VmProfile profile, Machine machine, Definition definition) {
        Content content = new Content(Presence.ERASED, profile.untied(), machine, definition);
        return new Bundle.Stored(vm, copy(0, 1, 1, content, List.of()), definition);
    }

    private static Copy copy(long run, long version, long revision, Content content, List<Superseded> older) {
        String sealed = Stream.ofNullable(content.definition)
                .flatMap(definition -> definition.extrasOrNone().firmware().stream())
                .map(Definition.SealedFile::content)
                .sorted()
                .collect(Collectors.joining());
        String firmware = sealed.isEmpty() ? "" : Sha256.hex(sealed).substring(0, 16);
        return new Copy(run, version, revision, content.presence, content.profile, content.machine, firmware, older);
    }
}
