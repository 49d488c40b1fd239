package io.quorumfence.agent.vm.host.port;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Finds the addresses on which a VM's consoles will listen on another host. */
public interface ConsoleAddresses {
    /** For each of these, that host's address in the same network, if it has one. */
    Map<String, String> of(List<String> addresses) throws IOException;
}
