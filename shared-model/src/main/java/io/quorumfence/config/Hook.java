package io.quorumfence.config;

import java.time.Duration;

/**
 * The settings of libvirt's hook, which asks the agent before any VM starts on this host.
 *
 * @param deadline libvirt waits no longer for it, unless an enforcing agent reports slow storage
 */
public record Hook(HookMode mode, Duration deadline) {
    /** Of the deadline this much is left for the way there and back, so that an answer finds somebody who waits. */
    private static final Duration WAY = Duration.ofMillis(300);

    /** The longest that libvirt waits on any storage. {@code qf-hook} has the same bound. */
    public static final Duration LONGEST = Duration.ofMinutes(2);

    public static final Hook OFF = new Hook(HookMode.OFF, Duration.ofSeconds(15));

    public boolean isAsked() {
        return mode != HookMode.OFF;
    }

    /** How much of the wanted time may be added to the deadline. A hook that only warns holds up no start for it. */
    public long extraNs(long wantedNs) {
        return mode == HookMode.ENFORCE
                ? Math.min(wantedNs, LONGEST.minus(deadline).toNanos())
                : 0;
    }

    /** How long after the question the agent may still allow. */
    public long answerNs() {
        return deadline.minus(WAY).toNanos();
    }
}
