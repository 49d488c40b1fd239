package io.quorumfence.coordinator.core.cloudstack;

/** An entry of CloudStack's event log. The time is of CloudStack's clock. */
public record CloudEvent(String type, String user, String description, long atSeconds) {}
