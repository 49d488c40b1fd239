package io.quorumfence.agent.fencing.core.storage;

/** Shows tests what a worker keeps to itself. */
public final class WorkerFixture {
    private WorkerFixture() {}

    public static long operation(WorkerState worker) {
        return worker.op;
    }

    public static long termsVersion(WorkerState worker) {
        return worker.okTermsVersion;
    }
}
