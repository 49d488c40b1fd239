package io.quorumfence.model;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whose fence devices this agent has seen answer rightly or wrongly, which decides whether it believes their "off". It
 * is kept on the local disk.
 *
 * @param trusted their devices have reported them as on while they were running
 * @param distrusted their devices have reported them as off while they were running
 */
public record DeviceMemory(Set<HostId> trusted, Set<HostId> distrusted) {
    public static final DeviceMemory NONE = new DeviceMemory(Set.of(), Set.of());

    public DeviceMemory {
        trusted = Collections.unmodifiableSet(new TreeSet<>(trusted));
        distrusted = Collections.unmodifiableSet(new TreeSet<>(distrusted));
    }
}
