package io.quorumfence.agent.vm.core.run;

import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Lifetime;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says whether a set of disks takes a VM back to an image that it has left. Only the images decide that, not the way in
 * which a definition has arrived. A return is harmless if the images that it drops hold nothing newer: after a commit
 * or a revert they are gone, empty, or older than the image to which the VM returns. An overlay that the VM has
 * left drops no image, but hides what the VM has written below it since.
 */
public final class LeftImages {
    /**
     * What this host has under the name of an image.
     *
     * @param modifiedNs empty unless it is a file
     * @param ids also of a file that is gone, as far as the mount table gives them
     * @param backing the needs of the images below it, the nearest first
     */
    public record Image(
            boolean isGone, boolean isEmpty, Optional<Long> modifiedNs, List<String> ids, List<String> backing) {
        public static final Image UNKNOWN = new Image(false, false, Optional.empty(), List.of(), List.of());
    }

    /**
     * Asks for a look at the disks and their backing files, and at the images of the VM's last run.
     *
     * @param name the VM's
     * @param written those of {@code ranOn} that the run wrote
     * @param left the images that the VM wrote before
     */
    public record Question(
            VmId vm,
            String name,
            long run,
            List<String> disks,
            List<String> ranOn,
            List<String> written,
            List<String> left)
            implements HostAction {
        /** Whether the images of the last run matter. Their storage may be dead, and the reason for the new disks. */
        public boolean mayGoBack(String disk, List<String> backing) {
            return (ranOn.contains(disk) && !written.contains(disk))
                    || Stream.concat(Stream.of(disk), backing.stream())
                            .takeWhile(image -> !written.contains(image))
                            .anyMatch(left::contains);
        }
    }

    /**
     * @param images by need
     * @param isRevert the disks are those of an internal snapshot, and libvirt's file of the VM still names others
     */
    public record Look(Map<String, Image> images, boolean isRevert) {
        Image of(String need) {
            return images.getOrDefault(need, Image.UNKNOWN);
        }

        boolean isSame(String need, Part part) {
            return part.need().equals(need) || !Collections.disjoint(part.ids(), of(need).ids);
        }

        /** An overlay that was committed still has its old data. A new one of the same name is empty, or younger. */
        boolean hidesWrites(String overlay, String below) {
            Optional<Long> belowNs = of(below).modifiedNs;
            return !of(overlay).isEmpty
                    && of(overlay)
                            .modifiedNs
                            .filter(ns -> ns >= belowNs.orElse(Long.MAX_VALUE))
                            .isEmpty();
        }
    }

    private final HostId self;
    private final Catalog catalog;
    private final Map<Question, Look> looks = new HashMap<>();

    public LeftImages(HostId self, Catalog catalog) {
        this.self = self;
        this.catalog = catalog;
    }

    /** Empty if the catalog alone shows that the disks are no step back. */
    public Optional<Question> question(VmId vm, List<String> disks) {
        VmEntry last = lastRun(vm).orElse(null);
        Machine ran = last == null ? null : last.machine();
        if (last == null
                || ran == null
                || ran.disks().containsAll(disks)
                || isAccepted(vm, disks)
                || isPivot(vm, disks)) {
            return Optional.empty();
        }
        List<String> ranOn = images(ran).map(Part::need).toList();
        return left(vm).isEmpty() && ranOn.size() == ran.disks().size()
                ? Optional.empty()
                : Optional.of(new Question(vm, last.profile().name(), last.run(), disks, ranOn, ran.disks(), left(vm)));
    }

    public void answered(Question question, Look look) {
        looks.put(question, look);
    }

    public void forgetObsolete() {
        looks.keySet().removeIf(asked -> !question(asked.vm, asked.disks).equals(Optional.of(asked)));
    }

    public boolean lacksAnswer(VmId vm, List<String> disks) {
        return question(vm, disks).filter(asked -> !looks.containsKey(asked)).isPresent();
    }

    /** Why a stored definition would lose data. A new overlay on an image that the VM has left does so too. */
    public Optional<String> ofDefinition(VmId vm, List<String> disks) {
        return question(vm, disks).map(looks::get).flatMap(look -> loss(vm, disks, look, true));
    }

    /** The same for a start. During a revert, libvirt starts the VM before it cleans up or stores anything. */
    public Optional<String> ofStart(VmId vm, List<String> disks) {
        return question(vm, disks)
                .map(looks::get)
                .filter(look -> !look.isRevert)
                .flatMap(look -> loss(vm, disks, look, false));
    }

    /** Whether one of the disks is an image that the VM has left, with or without a loss. */
    public boolean writesLeftImage(VmId vm, List<String> disks) {
        return question(vm, disks)
                .filter(asked -> disks.stream().anyMatch(disk -> asked.mayGoBack(disk, List.of())))
                .isPresent();
    }

    private Optional<String> loss(VmId vm, List<String> disks, Look look, boolean withBacking) {
        Machine ran = machine(vm);
        List<Part> written = images(ran).filter(part -> part.use().writesDisk()).toList();
        List<String> chains = disks.stream()
                .flatMap(disk -> Stream.concat(Stream.of(disk), look.of(disk).backing.stream()))
                .toList();
        Predicate<Part> isKept = part -> chains.stream().anyMatch(need -> look.isSame(need, part));
        Predicate<String> isNew = need -> written.stream().noneMatch(part -> look.isSame(need, part));
        boolean keepsAll = written.stream().allMatch(isKept);
        for (String disk : disks.stream().filter(isNew).toList()) {
            boolean isBelow = images(ran).anyMatch(part -> look.isSame(disk, part));
            if (isBelow && keepsAll) {
                return Optional.of("it writes " + disk + ", which is a backing file of the VM's own disk");
            }
            List<String> backing = look.of(disk).backing;
            Optional<String> old = Stream.concat(
                            Stream.of(disk), backing.stream().filter(any -> withBacking))
                    .takeWhile(isNew)
                    .filter(need -> isBelow || left(vm).contains(need))
                    .findFirst();
            Optional<String> why = old.flatMap(need -> Stream.concat(
                            images(ran)
                                    .filter(part ->
                                            !keepsAll && !isKept.test(part) && holdsNewer(part, need, ran, look))
                                    .map(Part::need),
                            backing.stream().filter(below -> !isNew.test(below) && look.hidesWrites(need, below)))
                    .findFirst()
                    .map(newer ->
                            "it goes back to " + need + ", which the VM has left, and " + newer + " has newer data"));
            if (why.isPresent()) {
                return why;
            }
        }
        return Optional.empty();
    }

    private boolean holdsNewer(Part dropped, String old, Machine ran, Look look) {
        Image image = look.of(dropped.need());
        boolean isSamePlace =
                dropped.ids().isEmpty() ? ran.home().equals(self) : !Collections.disjoint(dropped.ids(), image.ids);
        if (isSamePlace && (image.isGone || image.isEmpty)) {
            return false;
        }
        // A commit that broke off has written the old image too, and so does qemu when it closes one.
        boolean isRewritten = (ran.hold() == null || ran.isHeldFor(Machine.Hold.BEHIND))
                && look.of(old)
                        .modifiedNs
                        .filter(oldNs ->
                                image.modifiedNs.filter(newNs -> newNs < oldNs).isPresent())
                        .filter(oldNs -> ran.leftovers().stream()
                                .noneMatch(file -> old.equals(Part.PATH + file.path()) && file.modifiedNs() == oldNs))
                        .isPresent();
        return !(isSamePlace && isRewritten);
    }

    /** A host has published them for the stopped VM, after its own look or on an operator's word. */
    private boolean isAccepted(VmId vm, List<String> disks) {
        return catalog.latestCopies(vm).stream()
                .map(StoredVm.Copy::machine)
                .anyMatch(copy -> copy.hold() == null && copy.disks().containsAll(disks));
    }

    /** libvirt rewrites the definition when a block job switches to a backing file. */
    public boolean isPivot(VmId vm, List<String> disks) {
        return catalog.usableCopies(vm).isEmpty()
                && catalog.vm(vm)
                        .map(VmEntry::machine)
                        .filter(ran -> ran.home().equals(self) && ran.isHeldFor(Machine.Hold.BLOCK_JOB))
                        .filter(ran -> images(ran).map(Part::need).toList().containsAll(disks))
                        .isPresent();
    }

    /** The entry of a VM that has never run, or that an operator has forgotten, names no disks. */
    private Optional<VmEntry> lastRun(VmId vm) {
        return catalog.vm(vm).filter(entry -> entry.machine() != null).or(() -> catalog.described(vm));
    }

    private Machine machine(VmId vm) {
        return lastRun(vm).map(VmEntry::machine).orElseThrow();
    }

    private static Stream<Part> images(Machine machine) {
        return machine.parts().stream().filter(part -> part.use().isImage());
    }

    private List<String> left(VmId vm) {
        return catalog.lifetime(vm).map(Lifetime::left).orElse(List.of());
    }
}
