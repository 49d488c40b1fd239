package io.quorumfence.agent.admin.setup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.quorumfence.config.Reaction;
import io.quorumfence.wire.Sha256;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cell file that a host keeps, so that an operator can change the cell from any host, and {@code qf cell apply} can
 * refuse an outdated file. Stored as JSON. Pure.
 *
 * @param history the revisions that led to it, oldest first
 * @param recoveryDefaults those of the release that made the cell, so that no upgrade changes what its file means
 * @param switchesOn whether the cell was made with {@code power.switchOn} as its default
 * @param freezes whether it was made with the action freeze-or-stop as its default for one network
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record AppliedFile(
        String text,
        List<Revision> history,
        Map<String, Object> recoveryDefaults,
        boolean switchesOn,
        boolean freezes) {
    static final String NAME = ".applied/cell.json";
    static final String PATH = GeneratedFiles.ETC + NAME;
    private static final String SWITCH_ON = "power.switchOn";
    private static final String ACTION = "selfFence.action";
    static final AppliedFile NONE = new AppliedFile("", List.of(), Map.of(), false, false);
    static final AppliedFile NEW_CELL = new AppliedFile(
            "",
            List.of(),
            Map.of("migrationTransport", "tls", "returnVms", "maintenance", "migrateAtShutdown", true),
            true,
            true);

    /**
     * One applied change.
     *
     * @param source see {@link CellText#source}
     * @param replaced a digest of each key with the value that it had before
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Revision(String id, String machine, String source, List<String> replaced) {
        Revision {
            Objects.requireNonNull(id);
            Objects.requireNonNull(source);
            replaced = List.copyOf(replaced);
        }
    }

    AppliedFile {
        Objects.requireNonNull(text);
        history = List.copyOf(history);
        recoveryDefaults = Collections.unmodifiableMap(new TreeMap<>(recoveryDefaults));
    }

    /** A damaged copy counts as none, so that the next apply replaces it. */
    static AppliedFile parse(String json) {
        try {
            return Objects.requireNonNullElse(Json.decodeValue(json, AppliedFile.class), NONE);
        } catch (DecodeException e) {
            return NONE;
        }
    }

    static AppliedFile newest(Stream<AppliedFile> copies) {
        return copies.max(Comparator.comparingInt(copy -> copy.history.size())).orElse(NONE);
    }

    boolean exists() {
        return !history.isEmpty();
    }

    String revision() {
        return history.get(history.size() - 1).id;
    }

    String shown() {
        return CellText.stamp(revision()) + text;
    }

    /** The defaults count only with fence devices, with one network, and where Quorumfence places the VMs. */
    CellFile withDefaults(CellFile given) {
        CellFile file = switchesOn ? switchingOn(given) : given;
        file = freezes && file.planes().size() == 1 ? freezing(file) : file;
        return MigrationSteps.placesVms(file.wholeRecovery())
                ? file.withRecovery(
                        new Settings(recoveryDefaults).under(file.recovery()).tree())
                : file;
    }

    /** For each host that has no action of its own, and the watchdog that a freeze needs. */
    private static CellFile freezing(CellFile given) {
        CellFile file = given;
        for (CellFile.Host host : given.hosts()) {
            if (given.agentOf(host).get(ACTION).isEmpty()
                    && new GeneratedFiles(given)
                            .agentConfig(host)
                            .cell()
                            .watchdog()
                            .isCounted()) {
                file = file.withAgentKey(host, ACTION, Reaction.FREEZE_OR_STOP);
            }
        }
        return file;
    }

    /** False is left out, as in the agent.yaml of existing cells: writing it would restart their agents. */
    private static CellFile switchingOn(CellFile file) {
        Settings agent = Settings.of(file.agent());
        if (agent.text(SWITCH_ON).equals("off")) {
            return file.withAgent(agent.with(SWITCH_ON, null).tree());
        }
        return agent.get("power.hosts").isPresent()
                ? file.withAgent(
                        Settings.NONE.with(SWITCH_ON, true).under(agent.tree()).tree())
                : file;
    }

    /** With the network on which VMs migrate unless the cell file names another. */
    AppliedFile migratingOn(String plane) {
        return new AppliedFile(
                text,
                history,
                new Settings(recoveryDefaults).with("migrationPlane", plane).tree(),
                switchesOn,
                freezes);
    }

    /** False if the other has a change that was applied while this copy's hosts were down. */
    boolean includes(AppliedFile other) {
        return ids().containsAll(other.ids());
    }

    private Set<String> ids() {
        return history.stream().map(Revision::id).collect(Collectors.toSet());
    }

    /** The copy after this file is applied. It supersedes all the given ones. */
    AppliedFile after(CellText file, List<AppliedFile> copies) {
        String next = file.withoutStamp();
        if (next.equals(text) && copies.stream().allMatch(this::includes)) {
            return this;
        }
        List<Revision> all = Stream.concat(Stream.of(this), copies.stream())
                .flatMap(copy -> copy.history.stream())
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        List<String> replaced = differences(next).stream()
                .filter(any -> exists())
                .map(change -> digest(change.key(), change.before()))
                .toList();
        String id = (all.size() + 1) + "-" + digest(exists() ? revision() : "", next);
        all.add(new Revision(id, file.machine(), file.source(), replaced));
        return new AppliedFile(next, all, recoveryDefaults, switchesOn, freezes);
    }

    /** The keys that this file would set back although it does not know of their change, each with that change. */
    List<String> undoneBy(CellText file) {
        List<Settings.Difference> differences = differences(file.withoutStamp());
        Set<String> undone = new TreeSet<>();
        for (Revision revision : history) {
            if (revision.source.equals(file.source()) || file.base().equals(Optional.of(revision.id))) {
                undone.clear();
            } else {
                differences.stream()
                        .filter(change -> revision.replaced.contains(digest(change.key(), change.after())))
                        .forEach(change -> undone.add(
                                change.key().replaceFirst("].*", "]") + " (changed from " + revision.machine + ")"));
            }
        }
        return List.copyOf(undone);
    }

    private List<Settings.Difference> differences(String next) {
        return settings(text).differences(settings(next));
    }

    /** Each storage and coordinator becomes a key, so that the edit of an outdated list is noticed too. */
    private static Settings settings(String text) {
        Settings file = Settings.parse(text).orElse(Settings.NONE);
        for (String key : List.of("storages", "coordinators")) {
            if (file.get(key).orElse(null) instanceof List<?> items) {
                file = file.with(
                        key,
                        items.stream()
                                .map(item -> item instanceof String name ? Map.of("name", name) : item)
                                .toList());
            }
        }
        return file;
    }

    private static String digest(String key, String value) {
        return Sha256.hex(key + "\n" + value).substring(0, 8);
    }

    /** A script that stores this copy, unless another command has replaced the one that was read. */
    String replacing(String before) {
        return """
                if [ "$(cat %s 2>/dev/null | base64 -w0)" != %s ]; then
                    echo "another command has changed the cell file meanwhile" >&2
                    exit 1
                fi
                """.formatted(PATH, Scripts.quoted(before)) + storing();
    }

    String storing() {
        return Scripts.replace(PATH, "600", Json.encode(this));
    }

    /** Without the text, which may hold a webhook's secret. */
    @Override
    public String toString() {
        return ids().toString();
    }
}
