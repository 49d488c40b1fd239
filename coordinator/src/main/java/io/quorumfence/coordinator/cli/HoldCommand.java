package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.message.Phrases;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf cell hold}. */
@Command(
        name = "hold",
        description = "Suspends failover for planned network work: no host fences itself or another. Exit code 0 once"
                + " every host has confirmed, else 3.")
final class HoldCommand implements Runnable {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private CellCommand parent;

    @Option(names = "--for", paramLabel = "DURATION", description = "from now, 30s to 4h; replaces an earlier hold")
    private @Nullable String duration;

    @Option(names = "--release", description = "end the hold now")
    private boolean release;

    @Mixin
    private CellOption cell = new CellOption();

    @Mixin
    private ByOption by = new ByOption();

    @Option(names = "--why", paramLabel = "TEXT", description = "kept in the history")
    private @Nullable String why;

    @Override
    public void run() {
        if (release == (duration != null)) {
            throw new CliFault(Exit.USAGE, "give either --for DURATION, such as --for 15m, or --release");
        }
        CoordinatorClient.Answer answer = parent.qf()
                .client()
                .post(
                        (release ? "/v1/hold/release" : "/v1/hold") + Text.inCell(cell.name),
                        ApiJson.object(
                                duration == null
                                        ? new Requests.HoldRelease(by.name, why)
                                        : new Requests.Hold(duration, by.name, why)),
                        Duration.ZERO);
        if (answer.status() != 200) {
            throw Received.fault(answer, release ? "NOT released everywhere: " : "hold NOT confirmed: ");
        }
        Received<Receipts.Hold> done = Received.of(answer.body(), Receipts.Hold.class);
        done.print(parent.qf(), lines(done.value()));
    }

    private static List<String> lines(Receipts.Hold hold) {
        return hold.until() == null
                ? List.of("RELEASED: no host of cell " + hold.cell() + " is on hold.")
                : List.of(
                        "ON HOLD until " + Text.timeIn(hold.remainingMs()) + ": cell " + hold.cell() + ", confirmed by "
                                + Phrases.some(hold.hosts()) + ".",
                        "Until then no host fences itself or another."
                                + " When the work is done, run qf cell hold --release.");
    }
}
