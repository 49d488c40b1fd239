package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import io.quorumfence.yaml.YamlEdit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Plans the copy of the cell file on every host, and keeps an outdated file from undoing a later change. Pure. */
record CellFileSteps(SurveyedCell state) {
    private List<SurveyedHost> keepers() {
        // A file from before a host was added makes that host leave.
        return Stream.concat(state.hosts().stream(), state.leaving().stream())
                .filter(host -> state.isOurs(host) && host.applied().exists())
                .toList();
    }

    AppliedFile newest() {
        return AppliedFile.newest(keepers().stream().map(SurveyedHost::applied));
    }

    private CellText given() {
        return state.file().options().text();
    }

    /** Why the given file is outdated; empty if it is not. */
    Optional<String> whyOutdated() {
        List<String> undone = given().text().isEmpty() ? List.of() : newest().undoneBy(given());
        return undone.isEmpty()
                ? Optional.empty()
                : Optional.of("this cell file is outdated, and would undo the change of " + Phrases.list(undone));
    }

    void check(boolean overwrite, Plan plan) {
        if (overwrite) {
            whyOutdated().ifPresent(why -> plan.note("With --overwrite: " + why + "."));
            return;
        }
        whyOutdated()
                .ifPresent(why -> plan.refuse(why + ". Edit the output of qf cell show instead. To undo that"
                        + " change on purpose, repeat with --overwrite"));
        AppliedFile newest = newest();
        keepers().stream()
                .filter(host -> !newest.includes(host.applied()))
                .forEach(host -> plan.refuse(host.name() + " and other hosts were given different cell files while"
                        + " they were apart. Compare qf cell show on them, and apply the right file with --overwrite,"
                        + " which undoes the other"));
    }

    /**
     * Comes before the changes, so that any host can finish them. A host takes the file only if its copy is still the
     * one that this command found. So if two commands run at once, the later one fails at the first host.
     */
    void store(Plan plan) {
        if (!given().text().isEmpty()) {
            store(given(), plan);
        }
    }

    /** Changes those of these keys that the applied file has, so that it does not undo what another plan sets. */
    void follow(Map<String, String> words, Plan plan) {
        String text = newest().text();
        for (Map.Entry<String, String> word : words.entrySet()) {
            if (Settings.parse(text).flatMap(file -> file.get(word.getKey())).isPresent()) {
                text = YamlEdit.set(text, List.of(word.getKey().split("\\.")), word.getValue());
            }
        }
        if (!text.equals(newest().text())) {
            store(new CellText(CellText.stamp(newest().revision()) + text, given().machine(), ""), plan);
        }
    }

    private void store(CellText file, Plan plan) {
        AppliedFile next = newest().after(
                        file, keepers().stream().map(SurveyedHost::applied).toList());
        List<SurveyedHost> behind = state.hosts().stream()
                .filter(host -> host.isReachable()
                        && (state.isNewcomer(host) || !host.applied().equals(next)))
                .toList();
        if (!behind.isEmpty()) {
            plan.step(
                    "keep revision " + next.revision() + " of the cell file on " + Phrases.list(behind),
                    tools -> behind.forEach(host -> tools.run(
                            host,
                            state.isNewcomer(host) ? next.storing() : next.replacing(host.encoded(AppliedFile.NAME)))));
        }
    }
}
