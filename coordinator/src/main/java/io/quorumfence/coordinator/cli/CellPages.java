package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Asks for a page about every host and prints it, cell by cell. */
final class CellPages {
    private CellPages() {}

    /** The lines of one cell. */
    interface Form {
        List<String> lines(JsonObject cell);
    }

    static String query(@Nullable String cell) {
        return cell == null ? "" : "?cell=" + URLEncoder.encode(cell, StandardCharsets.UTF_8);
    }

    /** The named cell with its hosts, or all cells. */
    static List<JsonObject> cells(CoordinatorClient client, @Nullable String cell) {
        List<JsonObject> cells = Screens.objects(client.get("/v1/hosts"), "cells").stream()
                .filter(one -> cell == null || cell.equals(one.getString("cell")))
                .toList();
        if (cells.isEmpty()) {
            throw new CliFault(Exit.USAGE, "this coordinator has no cell '" + cell + "'");
        }
        return cells;
    }

    /** Returns the exit code: 0 when all cells are well. */
    static int show(Qf qf, String path, @Nullable String cell, Predicate<JsonObject> well, Form form) {
        JsonObject page = qf.client().get(path + query(cell));
        if (Screens.objects(page, "cells").isEmpty()) {
            throw new CliFault(Exit.USAGE, "this coordinator has no cell '" + cell + "'");
        }
        return show(qf, page, well, form);
    }

    static int show(Qf qf, JsonObject page, Predicate<JsonObject> well, Form form) {
        List<JsonObject> cells = Screens.objects(page, "cells");
        List<String> lines = new ArrayList<>();
        cells.forEach(one -> lines.addAll(form.lines(one)));
        if (qf.wantsJson()) {
            qf.out().println(page.encodePrettily());
        } else {
            lines.forEach(qf.out()::println);
        }
        qf.out().flush();
        return cells.stream().allMatch(well) ? Exit.OK : Exit.DEGRADED;
    }
}
