package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.StorageId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Tells {@code qf cell apply} whether the cell file names other quorum storages than an agent.yaml does. Pure. */
final class StorageEntries {
    /** The keys that say where a storage's blocks are. The others are ordinary settings. */
    private static final List<String> PLACE = List.of("path", "pool", "object", "cephConf", "prefix");

    private static final Pattern NUMBERED = Pattern.compile("s([0-9]{1,9})");

    private StorageEntries() {}

    static List<Settings> of(CellFile file) {
        return file.storages().stream().map(Settings::of).toList();
    }

    static String id(Settings entry) {
        return String.valueOf(entry.get("id").orElse(""));
    }

    static List<StorageId> ids(List<Settings> entries) {
        return entries.stream().map(entry -> new StorageId(id(entry))).toList();
    }

    /** Whether both lists have the same storages under the same ids, in any order. */
    static boolean areSame(List<Settings> some, List<Settings> others) {
        return some.size() == others.size() && some.stream().allMatch(entry -> has(others, entry));
    }

    static boolean has(List<Settings> entries, Settings wanted) {
        return entries.stream().anyMatch(entry -> id(entry).equals(id(wanted)) && isSamePlace(entry, wanted));
    }

    private static boolean isSamePlace(Settings one, Settings other) {
        return PLACE.stream().allMatch(key -> one.text(key).equals(other.text(key)))
                && (endpoints(one).equals(endpoints(other)) || !Collections.disjoint(endpoints(one), endpoints(other)));
    }

    private static List<?> endpoints(Settings entry) {
        return entry.get("endpoints")
                .<List<?>>map(value -> value instanceof List<?> list ? list : List.of(value))
                .orElse(List.of());
    }

    /**
     * The file's entries with the ids that they have or will have in the cell. A cell file numbers its storages by
     * position, but a storage keeps its id wherever it stands, and a new one needs an id that was never used.
     */
    static List<Settings> identified(List<Settings> file, List<Settings> present) {
        List<Settings> free = new ArrayList<>(present);
        long highest = present.stream().mapToLong(StorageEntries::number).max().orElse(0);
        List<Settings> named = IntStream.range(0, file.size())
                .filter(at -> !id(file.get(at)).equals("s" + (at + 1)))
                .mapToObj(file::get)
                .toList();
        free.removeIf(entry -> named.stream().anyMatch(other -> id(other).equals(id(entry))));
        List<Settings> result = new ArrayList<>();
        for (Settings entry : file) {
            Optional<Settings> same = free.stream()
                    .filter(other -> isSamePlace(entry, other))
                    .min(Comparator.comparing(other -> !id(other).equals(id(entry))));
            if (named.contains(entry)) {
                result.add(entry);
            } else if (same.isPresent()) {
                free.remove(same.get());
                result.add(entry.with("id", id(same.get())));
            } else {
                do {
                    highest++;
                } while (ids(named).contains(new StorageId("s" + highest)));
                result.add(entry.with("id", "s" + highest));
            }
        }
        return result;
    }

    private static long number(Settings entry) {
        Matcher numbered = NUMBERED.matcher(id(entry));
        return numbered.matches() ? Long.parseLong(numbered.group(1)) : 0;
    }

    /** Such as {@code s4 (/dev/mapper/quorum)}. */
    static String describe(Settings entry) {
        String place = entry.get("path").isPresent()
                ? entry.text("path")
                : entry.text("kind") + " " + (entry.get("pool").isPresent() ? entry.text("pool") : endpoints(entry));
        return id(entry) + " (" + place + ")";
    }
}
