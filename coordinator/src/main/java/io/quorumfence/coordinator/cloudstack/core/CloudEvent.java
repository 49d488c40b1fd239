package io.quorumfence.coordinator.cloudstack.core;

/** An entry of CloudStack's event log, by CloudStack's clock. It shows, say, that an owner wants a VM to stay off. */
public record CloudEvent(String type, String user, String description, long atSeconds) {}
