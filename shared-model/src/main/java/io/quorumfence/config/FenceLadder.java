package io.quorumfence.config;

import io.quorumfence.model.HostId;
import java.time.Duration;
import java.util.Map;

/**
 * Which fencing methods are tried against which host, and when. All whose time has come run at once. The passive ones
 * (reborn, poison pill, time) wait all the while and cost nothing, so they have no place here.
 *
 * @param hosts by suspect; a host without an entry has {@link Methods#PLAIN}
 * @param powerFlight longest time a power command may still work after the process that gave it has ended
 * @param powerTimeout longest time one call of a host's fence devices may take
 * @param shellTimeout longest time from the decision to fence by SSH until that attempt can have no more effect
 * @param waitsForLease whether a suspect keeps its renewals and its VMs until its own lease is over
 */
public record FenceLadder(
        Map<HostId, Methods> hosts,
        Duration powerFlight,
        Duration powerTimeout,
        Duration shellTimeout,
        boolean waitsForLease) {
    /** Two connection times, eight addresses 200 ms apart, a moment of grace, and the command, by their defaults. */
    public static final Duration SHELL_TIMEOUT = Duration.ofMillis(11_100);

    /** No host has a fence device, and SSH fencing begins at once. */
    public static final FenceLadder PLAIN = new FenceLadder(Map.of(), Duration.ofSeconds(1), Duration.ofSeconds(8));

    /** With the default timeout of SSH fencing. */
    public FenceLadder(Map<HostId, Methods> hosts, Duration powerFlight, Duration powerTimeout) {
        this(hosts, powerFlight, powerTimeout, SHELL_TIMEOUT);
    }

    /** Early fencing: a suspect is fenced as soon as it is claimed. */
    public FenceLadder(Map<HostId, Methods> hosts, Duration powerFlight, Duration powerTimeout, Duration shellTimeout) {
        this(hosts, powerFlight, powerTimeout, shellTimeout, false);
    }

    public FenceLadder shelling(Duration timeout) {
        return new FenceLadder(hosts, powerFlight, powerTimeout, timeout, waitsForLease);
    }

    public FenceLadder waitingForLease(boolean waits) {
        return new FenceLadder(hosts, powerFlight, powerTimeout, shellTimeout, waits);
    }

    public FenceLadder {
        hosts = Map.copyOf(hosts);
    }

    /**
     * When a fencing method begins and how long it is tried, counted from the mail that orders the VMs stopped.
     *
     * @param atMost zero: as long as the fence claim is open
     */
    public record Span(Duration after, Duration atMost) {
        public static final Span ALWAYS = new Span(Duration.ZERO, Duration.ZERO);

        public boolean holdsAt(long sinceNs) {
            return sinceNs >= after.toNanos()
                    && (atMost.isZero() || sinceNs < after.plus(atMost).toNanos());
        }
    }

    /**
     * @param powered whether fence devices are configured for the host
     * @param exactStatus whether they report off only once the power is gone, so that two statuses without an off need
     *     only be the flight time of a write apart
     * @param switchOn whether a peer that has switched the host off switches it on again after the proof
     */
    public record Methods(boolean powered, Span shell, Span power, boolean exactStatus, boolean switchOn) {
        public static final Methods PLAIN = new Methods(false, Span.ALWAYS, Span.ALWAYS);

        /** For a host that stays off. */
        public Methods(boolean powered, Span shell, Span power, boolean exactStatus) {
            this(powered, shell, power, exactStatus, false);
        }

        /** For devices that may report off early. */
        public Methods(boolean powered, Span shell, Span power) {
            this(powered, shell, power, false);
        }
    }

    public Methods of(HostId suspect) {
        return hosts.getOrDefault(suspect, Methods.PLAIN);
    }
}
