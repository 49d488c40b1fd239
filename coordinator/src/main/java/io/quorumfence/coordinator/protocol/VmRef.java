package io.quorumfence.coordinator.protocol;

/**
 * Names a VM.
 *
 * @param name the UUID if the name is not known
 */
public record VmRef(String vm, String name) {}
