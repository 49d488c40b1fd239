package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Stopping.CellStop;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.StopCalls;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code qf cell shutdown}. The agents carry the order out. The command watches, and acts for those that are down. */
@Command(
        name = "shutdown",
        description = "Shuts all guests down in reverse start order, then powers the hosts off. At power-on the"
                + " VMs start again. Exit code 1 if a host was not reached or is rebooting, 3 if the order was"
                + " refused or cancelled, 4 if it is still under way.")
final class CellShutdownCommand extends Subcommand.InCell {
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

    @SuppressWarnings("NullAway.Init")
    private ShutdownBySsh ssh;

    @Override
    int run() throws InterruptedException {
        long waitNs = options.waitNs();
        StopOptions.nanos("--deadline", deadline);
        ssh = new ShutdownBySsh(qf.err());
        if (cancel) {
            Received<CellStop> now = qf.change(path("/cancel"), options.request(), CellStop.class, "NOT CANCELLED: ");
            return print(
                    now,
                    now.value().state().equals("none")
                            ? "No shutdown is under way."
                            : "CANCELLED: the hosts stay on, and the VMs that were shut down start again",
                    Exit.OK);
        }
        if (!yes) {
            confirm();
        }
        return watch(qf.change(path(""), options.request(deadline), CellStop.class, "NOT SHUT DOWN: "), waitNs);
    }

    private void confirm() {
        CellStop stop = qf.read(path(""), CellStop.class);
        PrintWriter err = qf.err();
        err.println("This shuts down " + Phrases.count(stop.running().size(), "VM")
                + " and powers off every host of cell " + stop.cell() + ".");
        err.println("Guests that still run after " + deadline + " are stopped by force.");
        if (!FencingCommand.typed(err, "cell").equals(stop.cell())) {
            throw new CliFault(Exit.USAGE, "the cell's name was not given, nor --yes; nothing was changed");
        }
    }

    private int watch(Received<CellStop> ordered, long waitNs) throws InterruptedException {
        long limitNs = Math.min(
                waitNs, TimeUnit.MILLISECONDS.toNanos(ordered.value().remainingMs() + 2 * StopCalls.POWER_OFF_MS));
        last = ordered;
        Wait.Look<Received<CellStop>> end = new Wait(qf, limitNs).until(Duration.ZERO, () -> {
            String progress = "no coordinator answers; the agents go on by themselves";
            try {
                last = qf.get(path(""), CellStop.class);
                ssh.follow(last.value());
                progress = guests(last.value()) + "; "
                        + Phrases.roughly(last.value().remainingMs()) + " until the deadline";
            } catch (CliFault silent) {
                // The coordinators go down with their hosts.
            }
            CellStop stop = last.value();
            boolean isDone = stop.state().equals("powering-off")
                    || (stop.state().equals("stopping-guests") && running(stop).isEmpty());
            return new Wait.Look<>(last, isDone, stop.state().equals("cancelled"), List.of(progress));
        });
        String guests = guests(end.value().value());
        String line = switch (end.exit()) {
            case Exit.OK -> "POWERING OFF: " + guests;
            case Exit.PENDING -> "SHUTTING DOWN: " + guests + "; the agents go on by themselves";
            default -> "CANCELLED: the hosts stay on";
        };
        return print(end.value(), line, end.exit());
    }

    /** No agent reports the end of a guest that ssh stops, and its host may be fenced too late for this command. */
    private List<String> running(CellStop stop) {
        return stop.running().stream()
                .filter(vm -> stop.remainingMs() > 0 || !ssh.stops(vm))
                .toList();
    }

    private String guests(CellStop stop) {
        List<String> running = running(stop);
        return running.isEmpty() ? "all guests have stopped" : "still running: " + Phrases.some(running);
    }

    private int print(Received<CellStop> now, String line, int exit) {
        ssh.finish(now.value());
        List<String> missed = now.value().missed().stream()
                .filter(host -> !ssh.isStopping(host))
                .toList();
        List<String> untold =
                missed.stream().filter(host -> !ssh.isUnreached(host)).toList();
        now.print(
                qf,
                untold.isEmpty()
                        ? List.of(line)
                        : List.of(
                                line, "The order has not reached " + Phrases.some(untold) + "; check there by hand."));
        return exit == Exit.OK && !missed.isEmpty() ? Exit.DEGRADED : exit;
    }

    private String path(String below) {
        return "/v1/shutdown" + below + Text.inCell(cell);
    }
}
