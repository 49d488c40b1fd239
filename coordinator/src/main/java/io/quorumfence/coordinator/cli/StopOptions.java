package io.quorumfence.coordinator.cli;

import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.protocol.Stopping;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the commands that stop a VM or the cell share. */
final class StopOptions {

    @Mixin
    private AuditOptions audit = new AuditOptions();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "how long to wait; default: until it is done. The order stays in force afterwards")
    private @Nullable String wait;

    Stopping.PlainRequest request() {
        return new Stopping.PlainRequest(audit.by.name, audit.why);
    }

    Stopping.TimedRequest request(String deadline) {
        return new Stopping.TimedRequest(audit.by.name, audit.why, deadline);
    }

    /** Call it before the change, so that a wrong time changes nothing. */
    long waitNs() {
        return wait == null ? Long.MAX_VALUE : nanos("--wait", wait);
    }

    static long nanos(String option, String time) {
        return DurationText.read(time)
                .map(TimeUnit.NANOSECONDS::convert)
                .orElseThrow(() -> new CliFault(Exit.USAGE, option + " must be a time such as 90s or 10m"));
    }
}
