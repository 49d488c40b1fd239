package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code qf cloudstack}. */
@Command(
        name = "cloudstack",
        description = "Checks the connection to CloudStack, and shows the latest calls. Exit code 1 for a problem.")
final class CloudStackCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Option(names = "--cell", paramLabel = "CELL", description = "only this cell")
    private @Nullable String cell;

    @Override
    public Integer call() {
        JsonObject page = qf.client().get("/v1/cloudstack" + CellPages.query(cell));
        if (Screens.objects(page, "cells").isEmpty()) {
            throw new CliFault(
                    Exit.USAGE,
                    "this coordinator runs with no cloudstack section" + (cell == null ? "" : " for cell " + cell));
        }
        return CellPages.show(qf, page, CloudStackCommand::isWell, this::lines);
    }

    private static boolean isWell(JsonObject cell) {
        return Screens.objects(cell, "findings").stream()
                .allMatch(finding -> Set.of("OK", "NOTE").contains(finding.getString("level")));
    }

    private List<String> lines(JsonObject checked) {
        String name = checked.getString("cell");
        List<String> lines = new ArrayList<>(List.of("cell " + name));
        for (JsonObject finding : Screens.objects(checked, "findings")) {
            lines.add("  %-4s  %s".formatted(finding.getString("level"), finding.getString("text")));
            if (!finding.getString("remedy").isEmpty()) {
                lines.add("        Remedy: " + finding.getString("remedy"));
            }
        }
        JsonObject history = qf.client().get("/v1/events" + CellPages.query(name) + "&kind=cloudstack&limit=20");
        List<JsonObject> events = Screens.objects(history, "events");
        lines.add(events.isEmpty() ? "no calls so far" : "latest calls, newest first");
        for (JsonObject event : events) {
            String vm = event.getString("vm") == null ? "" : "VM " + event.getString("vm") + ": ";
            lines.add("  " + Instant.ofEpochMilli(event.getLong("atMs")) + "  " + event.getString("host") + "  " + vm
                    + event.getString("text"));
        }
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", " ")).toList();
    }
}
