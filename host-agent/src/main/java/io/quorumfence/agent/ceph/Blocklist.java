package io.quorumfence.agent.ceph;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;

/**
 * The addresses whose clients a storage service rejects. A fenced host is put there, so that its late writes cannot
 * damage the disks of VMs that have restarted elsewhere. Calls block for at most their limit and are not retried. After
 * an {@link IOException} a change may or may not have been made.
 */
interface Blocklist {
    /** How an address is listed. */
    enum Entry {
        /** Set by an agent; it does not expire. */
        LASTING,
        /** Set by somebody else. It protects nothing for long, and no agent removes it. */
        EXPIRING
    }

    Map<InetAddress, Entry> list(Duration limit) throws IOException;

    /** Makes a lasting entry, unless the address has an entry already. */
    void add(InetAddress address, Duration limit) throws IOException;

    void remove(InetAddress address, Duration limit) throws IOException;
}
