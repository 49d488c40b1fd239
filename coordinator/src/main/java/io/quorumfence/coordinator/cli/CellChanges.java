package io.quorumfence.coordinator.cli;

import static io.quorumfence.coordinator.cli.Screens.objects;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares successive snapshots of one cell and describes what changed. */
final class CellChanges {
    private static final Pattern DURATION = Pattern.compile("\\d[\\d.]* (ms|s|min)\\b");

    /** A statement about the cell, and what to say when it ends; empty if a successor says enough. */
    private record Fact(String begins, String ends) {}

    private Map<String, Fact> known = Map.of();

    /** The first snapshot yields only the state of the cell and its hosts, not every VM and old claim. */
    List<String> next(JsonObject cell) {
        Map<String, Fact> now = new LinkedHashMap<>();
        add(now, "Cell " + cell.getString("cell") + " is " + cell.getString("verdict") + ".", "");
        cell.getJsonArray("problems").forEach(problem -> add(now, "Problem: " + problem, "Cleared: " + problem));
        objects(cell, "hosts").forEach(host -> add(now, Explanations.hostState(host), ""));
        ClusterLines.of(objects(cell, "hosts")).forEach(line -> add(now, line, ""));
        int overview = now.size();
        objects(cell, "claims").forEach(claim -> add(now, Explanations.claim(claim), ""));
        for (VmInventory.Row vm :
                VmInventory.of(List.of(cell), new JsonObject()).rows()) {
            now.put(vm.vm() + vm.host(), new Fact("", vm.label() + " is no longer on host " + vm.host() + "."));
            add(now, vm.whereabouts(), "");
        }
        List<String> lines = new ArrayList<>();
        missingFrom(now, known).forEach(fact -> lines.add(fact.ends));
        missingFrom(known, now).limit(known.isEmpty() ? overview : now.size()).forEach(fact -> lines.add(fact.begins));
        lines.removeIf(String::isEmpty);
        known = now;
        return lines;
    }

    private static Stream<Fact> missingFrom(Map<String, Fact> other, Map<String, Fact> facts) {
        return facts.entrySet().stream()
                .filter(fact -> !other.containsKey(fact.getKey()))
                .map(Map.Entry::getValue);
    }

    /** A problem whose age grows is still the same problem. */
    private static void add(Map<String, Fact> facts, String begins, String ends) {
        facts.put(DURATION.matcher(begins).replaceAll(""), new Fact(begins, ends));
    }
}
