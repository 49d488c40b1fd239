package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.message.Phrases;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code qf cell hold}: suspends failover, so that planned network work gets no host fenced. */
@Command(
        name = "hold",
        description = "Suspends failover for planned network work: no host fences itself or another. Exit code 0 once"
                + " every host has confirmed, else 3.")
final class HoldCommand extends Subcommand.InCell {
    @Option(names = "--for", paramLabel = "DURATION", description = "from now, 30s to 4h; replaces an earlier hold")
    private @Nullable String duration;

    @Option(names = "--release", description = "end the hold now")
    private boolean release;

    @Mixin
    private ByOption by = new ByOption();

    @Option(names = "--why", paramLabel = "TEXT", description = "kept in the history")
    private @Nullable String why;

    @Override
    int run() {
        if (release == (duration != null)) {
            throw new CliFault(Exit.USAGE, "give either --for DURATION, such as --for 15m, or --release");
        }
        Received<Receipts.Hold> done = duration == null
                ? qf.change(
                        inCell("/v1/hold/release"),
                        new Requests.HoldRelease(by.name, why),
                        Receipts.Hold.class,
                        "NOT released everywhere: ")
                : qf.change(
                        inCell("/v1/hold"),
                        new Requests.Hold(duration, by.name, why),
                        Receipts.Hold.class,
                        "hold NOT confirmed: ");
        done.print(qf, lines(done.value()));
        return Exit.OK;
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
