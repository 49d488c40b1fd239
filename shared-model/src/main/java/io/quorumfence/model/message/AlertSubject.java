package io.quorumfence.model.message;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;

/**
 * The host and VMs that an alert concerns, which tell operators where to look and keep alerts of one code apart.
 *
 * @param host need not be the host that raises the alert; empty when the alert concerns the whole cell
 */
public record AlertSubject(Optional<HostId> host, List<VmId> vms) {
    public static final AlertSubject CELL = new AlertSubject(Optional.empty(), List.of());

    public AlertSubject {
        vms = List.copyOf(vms);
    }

    public static AlertSubject of(HostId host) {
        return of(host, List.of());
    }

    public static AlertSubject of(HostId host, List<VmId> vms) {
        return new AlertSubject(Optional.of(host), vms);
    }
}
