package io.quorumfence.coordinator.store;

import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;

/**
 * What an operator said of a host, and what became of it.
 *
 * @param what {@code confirm-dead}, {@code fence}, {@code trust-device}, {@code hold} or {@code release-hold}
 * @param counter the life of the host that was meant
 * @param result {@code taken}, or the code of the refusal
 * @param detail who took it, or why it was refused
 */
public record OperatorEntry(
        String what, CellId cell, HostId host, long counter, String by, String why, String result, String detail) {}
