package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A running VM whose images libvirt has changed so lately that the catalog may lag behind. The check before a start
 * uses it to refuse a second VM on one of those images.
 *
 * @param images as libvirt names them; files and devices have no ids
 */
public record ChangedVm(HostId host, VmId vm, String name, List<Part> images) {

    /** Empty if it has no such image. */
    public Optional<ChangedVm> withOnly(Predicate<Part> which) {
        return Optional.of(new ChangedVm(
                        host, vm, name, images.stream().filter(which).toList()))
                .filter(rest -> !rest.images.isEmpty());
    }
}
