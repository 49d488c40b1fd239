package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.LibvirtXml;

/** The released name of {@link LibvirtXml}. */
public final class Xml extends LibvirtXml {
    private Xml() {}
}
