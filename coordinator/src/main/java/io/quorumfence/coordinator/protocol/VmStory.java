package io.quorumfence.coordinator.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/vms/{vm}}, by UUID or name: how a VM is, and how it came to that.
 *
 * @param headline one sentence, such as "db1 is down. It last ran on kvm1."
 * @param host the condition of the VM's host; null if that host has left the cell
 * @param vmClass protected, best-effort, ignore or leaving
 * @param failedStarts since it last ran or was retried, the latest last. {@code steps} also has older ones
 * @param steps what the coordinators saw happen to the VM and to its hosts, oldest first; the latest 50
 * @param historyTrouble why {@code steps} could not be read; empty if they could
 */
public record VmStory(
        String cell,
        String headline,
        VmCondition condition,
        @Nullable HostCondition host,
        String vmClass,
        List<FailedStart> failedStarts,
        List<Step> steps,
        String historyTrouble) {

    /**
     * How often starts or migrations failed in one way on one host.
     *
     * @param kind start (libvirt failed), image-lock, refused (the host was not ready) or migration
     * @param reason the latest one, in libvirt's own words if it came from there
     */
    public record FailedStart(String host, String kind, int count, String reason) {}

    /**
     * One sentence of the story.
     *
     * @param atMs Unix time
     * @param kind as in {@code GET /v1/events}
     * @param failure whether it tells of something that went wrong. An {@code allow} is a permit, not yet a start
     */
    public record Step(long atMs, String kind, boolean failure, String text) {}
}
