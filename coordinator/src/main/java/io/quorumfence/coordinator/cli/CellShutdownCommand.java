package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Stopping.CellStop;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.StopCalls;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code qf cell shutdown}. The agents carry the order out, so the command only has to watch. */
@Command(
        name = "shutdown",
        description = "Shuts all guests down in reverse start order, then powers the hosts off. At power-on the"
                + " VMs start again. Exit code 1 if a host was not reached or is rebooting, 3 if the order was"
                + " refused or cancelled, 4 if it is still under way.")
final class CellShutdownCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private StopOptions options = new StopOptions();

    @Option(
            names = {"--deadline", "--timeout"},
            paramLabel = "TIME",
            description = "guests that still run after this time are stopped by force; default 5m")
    private String deadline = "5m";

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask")
    private boolean yes;

    @Option(names = "--cancel", description = "end a shutdown, and start its VMs on the hosts that are on")
    private boolean cancel;

    /** The latest answer of a coordinator. */
    @SuppressWarnings("NullAway.Init")
    private Received<CellStop> last;

    @Override
    public Integer call() throws InterruptedException {
        Qf qf = RecoveryScreens.root(spec);
        long waitNs = options.waitNs();
        StopOptions.nanos("--deadline", deadline);
        if (cancel) {
            Received<CellStop> now =
                    Received.change(qf, path("/cancel"), options.request(), CellStop.class, "NOT CANCELLED: ");
            return print(
                    qf,
                    now,
                    now.value().state().equals("none")
                            ? "No shutdown is under way."
                            : "CANCELLED: the hosts stay on, and the VMs that were shut down start again",
                    Exit.OK);
        }
        if (!yes) {
            confirm(qf);
        }
        return watch(
                qf,
                Received.change(qf, path(""), options.request(deadline), CellStop.class, "NOT SHUT DOWN: "),
                waitNs);
    }

    private void confirm(Qf qf) {
        CellStop cell = Received.get(qf, path(""), CellStop.class).value();
        PrintWriter err = spec.commandLine().getErr();
        err.println("This shuts down " + Phrases.count(cell.running().size(), "VM")
                + " and powers off every host of cell " + cell.cell() + ".");
        err.println("Guests that still run after " + deadline + " are stopped by force.");
        if (!FencingDialog.typed(err, "cell").equals(cell.cell())) {
            throw new CliFault(Exit.USAGE, "the cell's name was not given, nor --yes; nothing was changed");
        }
    }

    private int watch(Qf qf, Received<CellStop> ordered, long waitNs) throws InterruptedException {
        long limitNs = Math.min(
                waitNs, TimeUnit.MILLISECONDS.toNanos(ordered.value().remainingMs() + 2 * StopCalls.POWER_OFF_MS));
        last = ordered;
        Wait.Look<Received<CellStop>> end = new Wait(qf, limitNs).until(Duration.ZERO, () -> {
            String progress = "no coordinator answers; the agents go on by themselves";
            try {
                last = Received.get(qf, path(""), CellStop.class);
                progress = guests(last.value()) + "; "
                        + Phrases.roughly(last.value().remainingMs()) + " until the deadline";
            } catch (CliFault silent) {
                // The coordinators go down with their hosts.
            }
            CellStop cell = last.value();
            boolean isDone = cell.state().equals("powering-off")
                    || (cell.state().equals("stopping-guests") && cell.running().isEmpty());
            return new Wait.Look<>(last, isDone, cell.state().equals("cancelled"), List.of(progress));
        });
        String guests = guests(end.value().value());
        String line = switch (end.exit()) {
            case Exit.OK -> "POWERING OFF: " + guests;
            case Exit.PENDING -> "SHUTTING DOWN: " + guests + "; the agents go on by themselves";
            default -> "CANCELLED: the hosts stay on";
        };
        return print(qf, end.value(), line, end.exit());
    }

    private static String guests(CellStop cell) {
        return cell.running().isEmpty() ? "all guests have stopped" : "still running: " + Phrases.some(cell.running());
    }

    private static int print(Qf qf, Received<CellStop> now, String line, int exit) {
        List<String> missed = now.value().missed();
        now.print(
                qf,
                missed.isEmpty()
                        ? List.of(line)
                        : List.of(
                                line, "The order has not reached " + Phrases.some(missed) + "; check there by hand."));
        return exit == Exit.OK && !missed.isEmpty() ? Exit.DEGRADED : exit;
    }

    private String path(String below) {
        return "/v1/shutdown" + below + Text.inCell(options.cell.name);
    }
}
