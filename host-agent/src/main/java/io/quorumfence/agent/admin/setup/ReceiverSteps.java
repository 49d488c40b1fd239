package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Plans the coordinators' copies of the receivers' files. Without the source, the newest copy counts, so that any host
 * can apply the cell file. A coordinator reads its copies for each message, and needs no restart. Pure.
 */
final class ReceiverSteps {
    /** A copy counts once the coordinator's user owns it. */
    static final String SURVEY = """
            for file in %s*/*; do
                [ "$(stat -c %%U "$file" 2>/dev/null)" != quorumfence ] ||
                    echo "receiver-file $file $(sha256sum <"$file" | cut -d' ' -f1) $(stat -c %%Y "$file")"
            done
            """.formatted(ReceiverFile.DIRECTORY);

    private record Copy(SurveyedHost host, String path, String digest, long writtenS) {}

    private final SurveyedCell state;
    private final Map<ReceiverFile, String> sources;
    private final List<SurveyedHost> coordinators;

    /** @param sources from {@link ReceiverFile#readSources} */
    ReceiverSteps(SurveyedCell state, Map<ReceiverFile, String> sources, List<CellFile.Host> coordinators) {
        this.state = state;
        this.sources = sources;
        this.coordinators = state.hosts().stream()
                .filter(host -> host.isReachable() && coordinators.contains(host.host()))
                .toList();
    }

    /** It comes before any coordinator is removed, which may have the only copy. */
    void distribute(Plan plan) {
        for (ReceiverFile file : ReceiverFile.of(state.file())) {
            String text = sources.get(file);
            Optional<Copy> newest = newest(file.copy());
            if (text != null) {
                copy(file.toString(), file.copy(), CellKeys.digest(text), tools -> text, plan);
            } else if (newest.isPresent()) {
                plan.note(
                        file.source() + " is not on this machine, so " + file + " stays as the coordinators have it.");
                spread(file.toString(), newest.get(), plan);
            } else {
                plan.refuse(
                        file + ": " + file.source() + " does not exist on this machine, and no coordinator has a copy");
            }
        }
    }

    /** Gives a reinstalled host what the others have, whatever the cell file says. */
    void complete(Plan plan) {
        state.hosts().stream()
                .flatMap(this::copies)
                .map(Copy::path)
                .distinct()
                .forEach(path -> spread(path, newest(path).orElseThrow(), plan));
    }

    void removeUnused(Plan plan) {
        List<String> used =
                ReceiverFile.of(state.file()).stream().map(ReceiverFile::copy).toList();
        for (SurveyedHost host : coordinators) {
            copies(host)
                    .map(Copy::path)
                    .filter(path -> !used.contains(path))
                    .forEach(path -> plan.step(
                            "delete " + path + " on " + host.name(),
                            tools -> tools.run(host, "rm -f " + Scripts.quoted(path))));
        }
    }

    private void spread(String what, Copy from, Plan plan) {
        copy(what, from.path, from.digest, tools -> tools.run(from.host, "cat " + Scripts.quoted(from.path)), plan);
    }

    private void copy(String what, String path, String digest, Function<Plan.Tools, String> text, Plan plan) {
        List<SurveyedHost> lacking = coordinators.stream()
                .filter(host -> copies(host).noneMatch(copy -> copy.path.equals(path) && copy.digest.equals(digest)))
                .toList();
        if (!lacking.isEmpty()) {
            plan.step("copy " + what + " to " + Phrases.list(lacking), tools -> {
                String script = Scripts.replace(path, "600", text.apply(tools)) + "chown quorumfence "
                        + Scripts.quoted(path) + "\n";
                lacking.forEach(host -> tools.run(host, script));
            });
        }
    }

    private Optional<Copy> newest(String path) {
        return Stream.concat(state.hosts().stream(), state.leaving().stream())
                .flatMap(this::copies)
                .filter(copy -> copy.path.equals(path))
                .max(Comparator.comparingLong(Copy::writtenS));
    }

    private Stream<Copy> copies(SurveyedHost host) {
        return host.survey().values("receiver-file").stream()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 3 && words[0].startsWith(ReceiverFile.directory(state.file())))
                .map(words -> new Copy(host, words[0], words[1], Long.parseLong(words[2])));
    }
}
