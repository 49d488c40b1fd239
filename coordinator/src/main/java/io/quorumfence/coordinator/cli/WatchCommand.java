package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Decisions;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmListing;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code qf watch}. */
@Command(name = "watch", description = "Prints one line for each change of hosts, VMs and requests, until interrupted.")
final class WatchCommand extends Subcommand.InCell {
    private static final long INTERVAL_MS = 1_000;
    private static final int FEW = 20;
    private static final int MOST = 1_000;

    @Option(names = "--count", paramLabel = "N", description = "end after N polls, which are a second apart")
    private long count = Long.MAX_VALUE;

    private final Map<String, CellChanges> changes = new HashMap<>();
    private @Nullable Set<List<String>> knownVerdicts;
    private boolean lost;
    private boolean historyLost;

    @Override
    int run() {
        if (count < 1) {
            throw new CliFault(Exit.USAGE, "--count must be 1 or more");
        }

        poll();
        try {
            // checkError flushes, and is true once the reader of a pipe has gone.
            for (long done = 1; !qf.out().checkError() && !System.out.checkError() && done < count; done++) {
                Thread.sleep(INTERVAL_MS);
                pollOrReportLoss();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return lost ? Exit.UNAVAILABLE : Exit.OK;
    }

    private void pollOrReportLoss() {
        try {
            poll();
        } catch (CliFault fault) {
            if (fault.exit() == Exit.NOT_PERMITTED || fault.exit() == Exit.USAGE) {
                throw fault;
            }
            if (!lost) {
                print("CONNECTION LOST, the state is unknown: " + fault.getMessage());
            }
            lost = true;
        }
    }

    private void poll() {
        List<Hosts.CellHosts> cells = cells();
        List<VmListing.CellVms> vms = conditions(false);
        if (lost) {
            print("The coordinator answers again.");
            lost = false;
        }
        for (Hosts.CellHosts one : cells) {
            List<VmCondition> here = vms.stream()
                    .filter(of -> of.cell().equals(one.cell()))
                    .flatMap(of -> of.vms().stream())
                    .toList();
            changes.computeIfAbsent(one.cell(), id -> new CellChanges())
                    .next(one, here)
                    .forEach(this::print);
        }
        printNewVerdicts();
    }

    /** Reads a short page of the history each time, and the long one only when there is news. */
    private void printNewVerdicts() {
        Set<List<String>> before = knownVerdicts;
        if (before != null
                && verdicts(FEW).orElse(List.of()).stream().map(Judged::key).allMatch(before::contains)) {
            return;
        }
        verdicts(MOST).ifPresent(rows -> {
            rows.stream()
                    .filter(row -> cell == null || row.cell() == null || cell.equals(row.cell()))
                    .filter(row -> before != null && !before.contains(row.key()))
                    .forEach(row -> print(row.sentence()));
            knownVerdicts = rows.stream().map(Judged::key).collect(Collectors.toSet());
        });
    }

    private Optional<List<Judged>> verdicts(int limit) {
        CoordinatorClient.Answer answer = qf.client().look("/v1/decisions?limit=" + limit);
        if (answer.status() != 200 && !historyLost) {
            print("Requests cannot be shown: " + answer.text("detail"));
        }
        historyLost = answer.status() != 200;
        return historyLost ? Optional.empty() : Optional.of(Judged.all(answer.value(Decisions.class)));
    }

    private void print(String text) {
        String at = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        qf.out()
                .println(
                        qf.wantsJson()
                                ? JsonObject.of("at", at, "text", text).encode()
                                : at + "  " + Text.printable(text));
    }
}
