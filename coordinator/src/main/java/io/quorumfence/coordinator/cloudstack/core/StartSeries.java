package io.quorumfence.coordinator.cloudstack.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumfence.model.CellId;
import java.util.UUID;

/**
 * The job ids of numbered starts. CloudStack accepts a job id once, so only one coordinator gets each number. Every
 * release must derive the same ids.
 *
 * @param prefix a UUID without its last group
 */
public record StartSeries(String prefix) {
    /** Shows a numbered start of any series. */
    private static final String TAG = "71665354";

    /** CloudStack forgets a job after a day, so each loss of a host begins a new series. */
    static StartSeries of(CellId cell, long endedIncarnations) {
        String name = "quorumfence starts " + cell + " " + endedIncarnations;
        return new StartSeries(
                TAG + UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString().substring(8, 24));
    }

    public String job(long number) {
        return prefix + "%012x".formatted(number);
    }

    static boolean isNumbered(String job) {
        return job.startsWith(TAG);
    }
}
