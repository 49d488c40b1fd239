package io.quorumfence.record;

import io.quorumfence.model.HostId;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The hosts that no majority counts during one <i>epoch</i>, which lasts until that set changes. The record keeps past
 * sets, because a suspect that has missed a change still renews its lease by an older one (rule 15).
 */
public record GoneSet(long epoch, Set<HostId> gone) {
    public GoneSet {
        gone = Collections.unmodifiableSet(new TreeSet<>(gone));
    }

    GoneSet with(HostId host) {
        Set<HostId> more = new TreeSet<>(gone);
        more.add(host);
        return new GoneSet(epoch, more);
    }
}
