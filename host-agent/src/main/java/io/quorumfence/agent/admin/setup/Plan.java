package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a set-up command has found and will do. Planners add to it without touching a host. No progress is stored:
 * after an interruption, the plan for what the hosts then have must finish the work.
 */
final class Plan {
    private final Map<String, List<String>> differences = new LinkedHashMap<>();
    private final Map<String, List<String>> notes = new LinkedHashMap<>();
    private final Set<String> refusals = new LinkedHashSet<>();
    private final Set<String> leftOver = new LinkedHashSet<>();
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, List<String>> losses = new LinkedHashMap<>();
    private final List<Action> checks = new ArrayList<>();

    /** What a step works with. */
    record Tools(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {
        RemoteAgent agent(SurveyedHost host) {
            return new RemoteAgent(shell, host.host());
        }

        String run(SurveyedHost host, String script) {
            return shell.run(host.host(), script);
        }
    }

    /** Changes a host or the key directory. It may be interrupted anywhere. */
    interface Action {
        void run(Tools tools) throws IOException;
    }

    /**
     * One change.
     *
     * @param what an imperative, such as "restart the agent on kvm1"
     * @param meanwhile the state of the cell if the command ends in this step
     */
    record Step(String what, String meanwhile, Action action) {}

    /** Hosts with the same difference share a line. */
    void differs(String host, String text) {
        differences.computeIfAbsent(text, key -> new ArrayList<>()).add(host);
    }

    /** A consequence that the operator should know beforehand, such as a pause of failover. */
    void note(String sentence) {
        notes.putIfAbsent(sentence, new ArrayList<>());
    }

    /** The same for one host. Hosts with the same note share a line. */
    void note(String host, String text) {
        notes.computeIfAbsent(text, key -> new ArrayList<>()).add(host);
    }

    /** With any refusal, no step runs. It names the way on. */
    void refuse(String why) {
        refusals.add(why);
    }

    /** Something that this run cannot do, although it does the rest. */
    void leave(String what) {
        leftOver.add(what);
    }

    void step(String what, Action action) {
        step(what, "No VM was stopped. Some hosts may have the change and others not.", action);
    }

    void step(String what, String meanwhile, Action action) {
        steps.add(new Step(what, meanwhile, action));
    }

    /** A question to the hosts that changes nothing and may refuse. It comes before the steps, in a dry run too. */
    void check(Action check) {
        checks.add(check);
    }

    /** Protection that a host or the cell loses. An operator at a terminal must agree to it. */
    void loses(String subject, String text) {
        losses.computeIfAbsent(text, key -> new ArrayList<>()).add(subject);
    }

    List<String> losses() {
        return lines(losses);
    }

    List<Action> checks() {
        return List.copyOf(checks);
    }

    List<String> differences() {
        return lines(differences);
    }

    List<String> notes() {
        return lines(notes);
    }

    private static List<String> lines(Map<String, List<String>> hostsByText) {
        return hostsByText.entrySet().stream()
                .map(entry ->
                        (entry.getValue().isEmpty() ? "" : Phrases.list(entry.getValue()) + ": ") + entry.getKey())
                .toList();
    }

    List<String> refusals() {
        return List.copyOf(refusals);
    }

    List<String> leftOver() {
        return List.copyOf(leftOver);
    }

    List<Step> steps() {
        return List.copyOf(steps);
    }
}
