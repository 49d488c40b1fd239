package io.quorumfence.coordinator.history;

import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;

/**
 * An operator's order about a host or the cell, and its result, for {@code qf decisions}.
 *
 * @param what {@code confirm-dead}, {@code fence}, {@code trust-device}, {@code hold} or {@code release-hold}
 * @param counter the incarnation of the host that was meant
 * @param result {@code taken}, or the code of the refusal
 * @param detail who took it, or why it was refused
 */
public record OperatorEntry(
        String what, CellId cell, HostId host, long counter, String by, String why, String result, String detail) {}
