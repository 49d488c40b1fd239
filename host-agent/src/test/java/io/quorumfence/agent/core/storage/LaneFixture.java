package io.quorumfence.agent.core.storage;

/** Shows tests what a lane keeps to itself. */
public final class LaneFixture {
    private LaneFixture() {}

    public static long operation(Lane lane) {
        return lane.op;
    }

    public static long termsVersion(Lane lane) {
        return lane.okTermsVersion;
    }
}
