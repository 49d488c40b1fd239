package io.quorumfence.wire.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Moves the long lists of a status into {@link StatusParts}, without those that the caller has. Pure; any thread. */
public final class ShortStatus {
    private static final int LONG_LIST = 16;
    /**
     * A part ends at one permit in 2^n, chosen by its id, so that a change leaves the other parts as they were. Small
     * parts make a change cheap, and n grows until there are about this many.
     */
    private static final int PARTS = 32;

    private static final int PART_BITS_MIN = 3;
    private static final int PART_BITS_MAX = 7;

    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final Set<String> known;
    private final List<Object> permits = new ArrayList<>();
    private final List<Object> vms = new ArrayList<>();

    private ShortStatus(Set<String> known) {
        this.known = known;
    }

    /**
     * @param status a {@link StatusMessage} as {@link Messages#toMap} gives it
     * @param header the value of {@link StatusParts#HEADER}; without one the status stays whole
     */
    public static Map<String, @Nullable Object> of(Map<String, @Nullable Object> status, @Nullable String header) {
        if (header == null) {
            return status;
        }
        ShortStatus parts = new ShortStatus(Set.copyOf(Arrays.asList(header.split(",", -1))));
        Map<String, @Nullable Object> shortened = new LinkedHashMap<>(status);
        if (status.get("record") instanceof Map<?, ?> record) {
            shortened.put("record", parts.record(record));
        }
        if (status.get("hosts") instanceof List<?> hosts) {
            shortened.put(
                    "hosts",
                    hosts.stream().map(host -> parts.host((Map<?, ?>) host)).toList());
        }
        Map<String, Object> moved = new HashMap<>(Map.of("permits", parts.permits, "vms", parts.vms));
        if (parts.readsOwn() && status.get("vms") instanceof List<?> own && own.size() >= LONG_LIST) {
            moved.put("own", parts.part("rows", own));
            shortened.put("vms", List.of());
        }
        if (!parts.permits.isEmpty() || !parts.vms.isEmpty() || moved.containsKey("own")) {
            shortened.put(StatusParts.FIELD, moved);
        }
        return shortened;
    }

    private boolean readsOwn() {
        return known.contains(StatusParts.READS_OWN);
    }

    private Map<?, ?> record(Map<?, ?> record) {
        if (!(record.get("permits") instanceof List<?> rows) || rows.size() < LONG_LIST) {
            return record;
        }
        int bits = Math.min(
                PART_BITS_MAX,
                Math.max(PART_BITS_MIN, Integer.SIZE - Integer.numberOfLeadingZeros(rows.size() / PARTS)));
        int from = 0;
        for (int at = 0; at < rows.size(); at++) {
            long id = ((Number) Objects.requireNonNull(((Map<?, ?>) rows.get(at)).get("id"))).longValue();
            if (at == rows.size() - 1 || (id * MIX) >>> (Long.SIZE - bits) == 0) {
                permits.add(part("rows", rows.subList(from, at + 1)));
                from = at + 1;
            }
        }
        return emptied(record, "permits");
    }

    private Map<?, ?> host(Map<?, ?> host) {
        if ((Boolean.TRUE.equals(host.get("self")) && !readsOwn())
                || !(host.get("vms") instanceof List<?> ids)
                || ids.size() < LONG_LIST) {
            return host;
        }
        Map<String, @Nullable Object> part = part("ids", ids);
        part.put("host", host.get("host"));
        vms.add(part);
        return emptied(host, "vms");
    }

    private static Map<?, ?> emptied(Map<?, ?> whole, String field) {
        Map<Object, Object> rest = new LinkedHashMap<>(whole);
        rest.put(field, List.of());
        return rest;
    }

    private Map<String, @Nullable Object> part(String field, List<?> items) {
        String digest = Long.toUnsignedString(digest(MIX, items), Character.MAX_RADIX);
        Map<String, @Nullable Object> part = new LinkedHashMap<>();
        part.put("digest", digest);
        part.put(field, known.contains(digest) ? null : items);
        return part;
    }

    /** Guards against chance only: a caller takes parts from the agents of one cell, which it trusts anyway. */
    private static long digest(long before, @Nullable Object value) {
        long hash = before;
        if (value instanceof Map<?, ?> row) {
            hash = digest(hash, row.values());
        } else if (value instanceof Collection<?> items) {
            for (Object item : items) {
                hash = digest(hash, item);
            }
        } else if (value instanceof Long number) {
            hash = mixed(mixed(hash, number.intValue()), (int) (number >>> Integer.SIZE));
        } else {
            String text = String.valueOf(value);
            for (int at = 0; at < text.length(); at++) {
                hash = mixed(hash, text.charAt(at));
            }
        }
        return mixed(hash, -1);
    }

    private static long mixed(long hash, int next) {
        return Long.rotateLeft((hash ^ next) * MIX, 29);
    }
}
