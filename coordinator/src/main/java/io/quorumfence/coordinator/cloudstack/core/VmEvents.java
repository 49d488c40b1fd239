package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.coordinator.cloudstack.core.CloudHost.Mark;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells from a stopped VM's events who stopped and started it, so that a VM which its owner stopped is not restarted.
 *
 * @param mark written while CloudStack counted the VM on its dead host; its user is the coordinators'
 */
record VmEvents(List<CloudEvent> events, @Nullable Mark mark) {
    private static final String SYSTEM = "system";

    /** A stop from shortly before the mark may have failed because the host was dead. An older one is outdated. */
    private static final long BEFORE_MARK_SECONDS = 600;

    /** Whether an owner requested a stop, and no start since. Within one second the stop counts. */
    boolean isStoppedByOwner() {
        return since(BEFORE_MARK_SECONDS)
                .filter(event -> !isOurs(event) && !isReport(event))
                .filter(event -> isStop(event) || (isStart(event) && !isOfHa(event)))
                .max(Comparator.comparingLong(CloudEvent::atSeconds).thenComparing(VmEvents::isStop))
                .filter(VmEvents::isStop)
                .isPresent();
    }

    /** A declaration's own stop leaves no event. */
    boolean hasStop() {
        return since(0).anyMatch(VmEvents::isStop);
    }

    boolean hasOurStop() {
        return since(0).anyMatch(event -> isStop(event) && isOurs(event));
    }

    boolean hasHaAttempt() {
        return since(0).anyMatch(event -> isStart(event) && isOfHa(event));
    }

    private Stream<CloudEvent> since(long beforeMarkSeconds) {
        long fromSeconds = mark == null ? Long.MIN_VALUE : mark.atSeconds() - beforeMarkSeconds;
        return events.stream().filter(event -> event.atSeconds() >= fromSeconds);
    }

    private boolean isOurs(CloudEvent event) {
        return mark != null && event.user().equals(mark.user());
    }

    /** An owner's schedule runs as the system user too, so the user does not tell a host's report from a request. */
    private static boolean isReport(CloudEvent event) {
        return event.user().equals(SYSTEM) && event.description().contains("Out of band");
    }

    /** CloudStack's HA retries a start even after the owner has stopped the VM. */
    private static boolean isOfHa(CloudEvent event) {
        return event.user().equals(SYSTEM) && event.description().contains("for HA");
    }

    private static boolean isStop(CloudEvent event) {
        return event.type().endsWith(".STOP");
    }

    private static boolean isStart(CloudEvent event) {
        return event.type().endsWith(".START");
    }
}
