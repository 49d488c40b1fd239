package io.quorumfence.coordinator.cli;

import static io.quorumfence.coordinator.cli.Screens.objects;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Every VM that the coordinator knows of, and where it is. A VM in migration has a row on each host. Pure.
 *
 * @param incomplete the hosts that may have VMs which are not listed
 */
record VmInventory(List<Row> rows, List<String> incomplete) {
    /** The state of a VM that only a silent host's last heartbeat lists. */
    static final String LAST_SEEN = "last-seen";

    /** Name and host are empty where they are not known. */
    record Row(String cell, String vm, String name, String host, String state, String vmClass) {
        String label() {
            return "VM " + (name.isEmpty() ? vm : name + " (" + vm + ")");
        }

        String whereabouts() {
            if (host.isEmpty()) {
                return label() + " is not listed by any host.";
            }
            return state.equals(LAST_SEEN)
                    ? label() + " was last seen on host " + host + ", whose agent does not answer."
                    : label() + " is on host " + host + ", in state " + state + ".";
        }

        JsonObject json() {
            return JsonObject.of("cell", cell, "vm", vm, "name", name, "host", host, "state", state, "class", vmClass);
        }
    }

    /** Takes the cells of {@code /v1/hosts} and the answer of {@code /v1/vms/classes}. */
    static VmInventory of(List<JsonObject> cells, JsonObject classes) {
        List<Row> rows = new ArrayList<>();
        List<String> incomplete = new ArrayList<>();
        for (JsonObject cell : cells) {
            rows.addAll(rowsOf(cell, classesOf(cell.getString("cell"), classes)));
            objects(cell, "hosts").stream()
                    .filter(VmInventory::mayHaveMore)
                    .forEach(host -> incomplete.add(host.getString("host")));
        }
        rows.sort(Comparator.comparing(Row::cell)
                .thenComparing(Row::host)
                .thenComparing(Row::name)
                .thenComparing(Row::vm));
        return new VmInventory(rows, incomplete);
    }

    private static boolean mayHaveMore(JsonObject host) {
        return !Boolean.TRUE.equals(host.getBoolean("vmsComplete"))
                && !Set.of("removed", "expected", "shut-down").contains(host.getString("state"));
    }

    private static Set<Row> rowsOf(JsonObject cell, Map<String, String> classes) {
        String id = cell.getString("cell");
        UnaryOperator<String> classOf = vm -> classes.getOrDefault(vm, "protected");
        Set<Row> rows = new HashSet<>();
        for (JsonObject host : objects(cell, "hosts")) {
            for (JsonObject vm : objects(host, "vms")) {
                String uuid = vm.getString("vm");
                String name = Screens.printable(vm.getString("name"));
                rows.add(new Row(id, uuid, name, host.getString("host"), vm.getString("state"), classOf.apply(uuid)));
            }
        }
        Set<String> present = rows.stream().map(Row::vm).collect(Collectors.toSet());
        for (JsonObject host : objects(cell, "hosts")) {
            if (host.getValue("vms") == null && mayHaveMore(host)) {
                objects(host, "seenBy").stream()
                        .flatMap(seen -> seen.getJsonArray("vms").stream())
                        .map(String::valueOf)
                        .filter(vm -> !present.contains(vm))
                        .forEach(vm -> rows.add(new Row(
                                id, vm, lastName(host, vm), host.getString("host"), LAST_SEEN, classOf.apply(vm))));
            }
        }
        Map<String, String> unlisted = new HashMap<>(classes);
        rows.forEach(row -> unlisted.remove(row.vm()));
        unlisted.forEach((vm, vmClass) -> rows.add(new Row(id, vm, "", "", "unlisted", vmClass)));
        return rows;
    }

    private static String lastName(JsonObject host, String vm) {
        return Screens.printable(
                host.getJsonObject("lastVmNames", new JsonObject()).getString(vm, ""));
    }

    private static Map<String, String> classesOf(String id, JsonObject classes) {
        Map<String, String> byVm = new HashMap<>();
        for (JsonObject cell : objects(classes, "cells")) {
            if (cell.getString("cell").equals(id)) {
                objects(cell, "bestEffort").forEach(vm -> byVm.put(vm.getString("vm"), "best-effort"));
                objects(cell, "notProtected").forEach(vm -> byVm.put(vm.getString("vm"), vm.getString("class")));
            }
        }
        return byVm;
    }

    List<String> lines() {
        Table table = new Table().row("CELL", "HOST", "NAME", "VM", "STATE", "CLASS");
        rows.forEach(row -> table.row(row.cell, orDash(row.host), orDash(row.name), row.vm, row.state, row.vmClass));
        List<String> lines = new ArrayList<>(rows.isEmpty() ? List.of("no host lists a VM") : table.lines());
        incomplete.forEach(host -> lines.add("! host " + host + " has not reported a complete list of its VMs"));
        return lines;
    }

    JsonObject json() {
        return JsonObject.of(
                "vms", new JsonArray(rows.stream().map(Row::json).toList()), "incomplete", new JsonArray(incomplete));
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
