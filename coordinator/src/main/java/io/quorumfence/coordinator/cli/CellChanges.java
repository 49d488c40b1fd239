package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.status.VmStories;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares successive snapshots of one cell, so that {@code qf watch} prints only what has changed. */
final class CellChanges {
    private static final Pattern DURATION = Pattern.compile("\\d[\\d.]* (ms|s|min|h)\\b");

    /** A statement about the cell, and what to say when it ends; empty if a successor says enough. */
    private record Fact(String begins, String ends) {}

    private Map<String, Fact> known = Map.of();

    /** The first snapshot yields only the state of the cell and its hosts, not every VM and old claim. */
    List<String> next(Hosts.CellHosts cell, List<VmCondition> vms) {
        Map<String, Fact> now = new LinkedHashMap<>();
        CellStatus status = cell.status();
        List<Finding> findings = Text.orNone(status.findings());
        now.put(
                status.verdict()
                        + findings.stream().findFirst().map(CellChanges::key).orElse(""),
                new Fact(
                        Phrases.joined(
                                "Cell " + cell.cell() + " is "
                                        + status.verdict().word() + ".",
                                status.summary().get(0),
                                Text.after("Next: ", status.nextStep())),
                        ""));
        List<String> hosts =
                cell.hosts().stream().map(host -> host.condition().text()).toList();
        hosts.forEach(text -> add(now, text, ""));
        findings.stream()
                .filter(finding -> finding.severity() != Severity.INFO && !hosts.contains(finding.text()))
                .forEach(finding -> {
                    String line = finding.text() + " [" + finding.code() + "]";
                    now.putIfAbsent(key(finding), new Fact("Problem: " + line, "Cleared: " + line));
                });
        HostScreens.cluster(cell.hosts()).forEach(line -> add(now, line, ""));
        int overview = now.size();
        cell.claims().forEach(claim -> add(now, Explanations.claim(claim), ""));
        for (VmCondition vm : vms) {
            now.put(vm.vm(), new Fact("", vm.name() + " has stopped."));
            now.put(
                    vm.vm() + vm.stateText() + vm.host(),
                    new Fact(
                            Phrases.joined(VmStories.headline(vm), vm.state() == VmState.DOWN ? vm.reason() : ""), ""));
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

    /** A finding whose age or list of VMs changes is still the same one. */
    private static String key(Finding finding) {
        return finding.code() + " " + finding.host();
    }

    /** A statement whose age grows is still the same one. */
    private static void add(Map<String, Fact> facts, String begins, String ends) {
        facts.put(DURATION.matcher(begins).replaceAll(""), new Fact(begins, ends));
    }
}
