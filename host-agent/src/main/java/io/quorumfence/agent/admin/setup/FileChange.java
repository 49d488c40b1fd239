package io.quorumfence.agent.admin.setup;

import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The change of agent.yaml or coordinator.yaml on one host. Beside each file lies a copy of what {@code qf} last wrote,
 * which tells an edit on the host from a change of the cell file. Pure.
 *
 * @param service agent or coordinator
 * @param plain takes out the keys that are planned elsewhere, such as the members
 */
record FileChange(SurveyedHost host, String service, Settings wanted, UnaryOperator<Settings> plain) {
    /** Set by qf cell enforce. The recorded copy of an old cell may lack them. */
    private static final Set<String> MODES = Set.of("mode", "hook.mode");

    private String name() {
        return service + ".yaml";
    }

    Settings present() {
        return host.settings(name());
    }

    boolean isNeeded() {
        return !present().differences(wanted).isEmpty();
    }

    /** Whether the copy must be renewed although the file is right, as after an edit was taken into the cell file. */
    boolean isUnrecorded() {
        return !isNeeded()
                && !plain.apply(recorded()).differences(plain.apply(wanted)).isEmpty();
    }

    private Settings recorded() {
        return host.settings(".applied/" + name());
    }

    /** Adds the differences to the plan, and refuses to replace an edit unless that is allowed. */
    void describe(boolean overwrite, Plan plan) {
        String prefix = service.equals("agent") ? "" : "coordinator ";
        differences().forEach(difference -> plan.differs(host.name(), prefix + difference));
        List<Settings.Difference> edits = edits();
        if (!edits.isEmpty() && !overwrite) {
            String shown = edits.stream()
                    .map(edit -> edit.key() + ": " + edit.shown(edit.before()))
                    .collect(Collectors.joining(", "));
            String doubt = recorded().tree().isEmpty() ? " is from an earlier release, and may have been" : " was";
            plan.refuse(host.name() + ": " + name() + doubt + " edited there (" + shown + "). To keep that, put it"
                    + " into the cell file under " + (prefix.isEmpty() ? "agent or the host's agent" : "coordinator")
                    + ". To replace it, repeat with --overwrite");
        }
        if (keepsCopy()) {
            plan.note(host.name(), "the edited " + name() + " stays as " + name() + ".edited.");
        }
    }

    private List<Settings.Difference> differences() {
        return plain.apply(present()).differences(plain.apply(wanted));
    }

    /** Without a copy, every value that would be replaced may be an edit. */
    private List<Settings.Difference> edits() {
        Set<String> edited = plain.apply(recorded()).differences(plain.apply(present())).stream()
                .map(Settings.Difference::key)
                .collect(Collectors.toSet());
        return differences().stream()
                .filter(difference -> edited.contains(difference.key()))
                .filter(difference -> !recorded().tree().isEmpty() || !MODES.contains(difference.key()))
                .toList();
    }

    private boolean keepsCopy() {
        return isNeeded() && (!edits().isEmpty() || ConfigFile.hasComments(host.text(name())));
    }

    /** Writes the file if it differs, and its copy. */
    void make(Plan.Tools tools) {
        ConfigFile file = new ConfigFile(tools.shell(), host.host(), service);
        if (isNeeded()) {
            file.replace(host.text(name()), wanted, keepsCopy());
        }
        file.record(wanted);
    }
}
