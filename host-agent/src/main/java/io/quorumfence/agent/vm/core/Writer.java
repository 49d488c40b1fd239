package io.quorumfence.agent.vm.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.DiskUsers;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A qemu that has run its guest, as hosts report it to each other to find two that write one disk. The later one is
 * paused, so it has the times since which its agent has seen it hold the VM and each image. They are on the monotonic
 * clock of its host.
 *
 * @param guestSinceNs null while a migration may have handed the guest to another host
 * @param yields its agent has paused it, or is about to
 * @param yieldsTo the VMs that their hosts have shown to come before it
 */
public record Writer(
        HostId host,
        VmId vm,
        String name,
        @Nullable Long guestSinceNs,
        List<Image> images,
        boolean yields,
        List<VmId> yieldsTo) {

    private static final Comparator<Writer> ORDER =
            Comparator.comparing(Writer::host).thenComparing(Writer::vm);

    /**
     * A disk or backing file. A stronger use of it begins anew.
     *
     * @param isAdded the qemu did not start with this use
     */
    public record Image(Part part, long sinceNs, boolean isAdded) {}

    /** Asks a host for its copies of these VMs, and for the other users of their images. */
    public record Question(List<VmId> vms, ImageQuestion images) {}

    /** @param nowNs on the clock of the host that answers */
    public record Answer(List<Writer> writers, long nowNs) {}

    List<Part> parts() {
        return images.stream().map(Image::part).toList();
    }

    /** Something that this writer and another both hold: an image's need, or an empty text for the guest. */
    record Clash(String need, long ownSinceNs, long otherSinceNs) {}

    List<Clash> clashesWith(Writer other) {
        if (vm.equals(other.vm)) {
            return guestSinceNs == null || other.guestSinceNs == null || host.equals(other.host)
                    ? List.of()
                    : List.of(new Clash("", guestSinceNs, other.guestSinceNs));
        }
        return other.images.stream()
                .flatMap(theirs -> images.stream()
                        .filter(own -> DiskUsers.clashesBetween(userOf(own), other.userOf(theirs))
                                .findAny()
                                .isPresent())
                        .map(own -> new Clash(own.part.need(), own.sinceNs, theirs.sinceNs)))
                .toList();
    }

    /** Two that yield to each other have met in a close race, which the order of their names decides. */
    boolean comesAfter(Writer other, boolean isYounger) {
        boolean hasLost = yieldsTo.contains(other.vm);
        if (hasLost && other.yieldsTo.contains(vm)) {
            return ORDER.compare(other, this) < 0;
        }
        return hasLost || (!other.yieldsTo.contains(vm) && (yields == other.yields ? isYounger : yields));
    }

    VmEntry userOf(Image image) {
        return DiskGuard.entry(host, vm, name, List.of(image.part));
    }

    Writer with(@Nullable Long sinceNs, List<Image> some) {
        return new Writer(host, vm, name, sinceNs, some, yields, yieldsTo);
    }
}
