package io.quorumfence.coordinator.core.cloudstack;

import java.util.List;

/**
 * A user's VM as CloudStack lists it.
 *
 * @param events newest first; read only for a stopped HA VM
 */
public record CloudVm(String state, boolean isHa, List<CloudEvent> events) {
    private static final String SYSTEM = "system";

    public CloudVm {
        events = List.copyOf(events);
    }

    public boolean isStoppedHa() {
        return isHa && state.equals("Stopped");
    }

    /** CloudStack is still trying hosts, or cleaning up after a refusal. */
    boolean isChanging() {
        return state.equals("Starting") || state.equals("Stopping");
    }

    /** Whether a stop was requested, and no user has requested a start since. */
    boolean isStoppedByOwner() {
        return events.stream()
                .filter(event -> isOwnersStop(event) || isOwnersStart(event))
                .findFirst()
                .filter(CloudVm::isOwnersStop)
                .isPresent();
    }

    /** An owner's schedule runs as the system user too. Only the report of a vanished VM is nobody's wish. */
    private static boolean isOwnersStop(CloudEvent event) {
        return event.type().equals("VM.STOP")
                && !(event.user().equals(SYSTEM) && event.description().contains("Out of band"));
    }

    /** CloudStack's HA retries a start even after the owner has stopped the VM. */
    private static boolean isOwnersStart(CloudEvent event) {
        return event.type().equals("VM.START") && !event.user().equals(SYSTEM);
    }
}
