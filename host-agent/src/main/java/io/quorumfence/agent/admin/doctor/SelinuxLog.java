package io.quorumfence.agent.admin.doctor;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * SELinux's records, as auditd writes them or as {@code journalctl -o short-unix} prints them. {@code qf doctor}
 * searches them for denials that could break the hook, fencing or migrations.
 *
 * @param policyChanged the last load of a policy or change of a boolean, or the epoch
 */
record SelinuxLog(List<SelinuxLog.Denial> denials, Instant policyChanged) {
    /** Anchored, because other records quote users' text. */
    private static final Pattern RECORD = Pattern.compile("(?:(?:node=\\S+ |\\S+ \\S+ kernel: audit: )?"
            + "type=(\\w+) (?:msg=)?audit\\((\\d{1,11}\\.\\d{3}):\\d+\\):"
            + "|(\\d{1,11}\\.\\d{3})\\d* \\S+ audit(?:\\[\\d+])?: (\\w+)) ");

    private static final Pattern DENIED = Pattern.compile("avc: +denied +\\{ ([\\w ]+) } for ");
    private static final Pattern FIELD = Pattern.compile("\\b(\\w+)=(\"[^\"]*\"|\\p{Graph}+)");
    private static final Set<String> CHANGES = Set.of("MAC_POLICY_LOAD", "1403", "MAC_CONFIG_CHANGE", "1405");
    private static final Set<String> TEXTS = Set.of("comm", "name", "path");

    /** One access that the policy does not allow. */
    record Denial(Instant at, String permissions, Map<String, String> fields) {
        /** Empty if the record lacks it. */
        String field(String name) {
            return fields.getOrDefault(name, "");
        }

        boolean isEnforced() {
            return !field("permissive").equals("1");
        }

        String source() {
            return typeOf(field("scontext"));
        }

        String target() {
            return typeOf(field("tcontext"));
        }

        /** The path, file name or port, if the kernel knew one. */
        String object() {
            return Stream.of("path", "name", "dest", "src")
                    .filter(fields::containsKey)
                    .map(this::field)
                    .findFirst()
                    .orElse("");
        }
    }

    /** Skips other records, and those that are cut off. */
    static SelinuxLog parse(String text) {
        List<Denial> denials = new ArrayList<>();
        long changedMs = 0;
        for (String line : text.lines().toList()) {
            Matcher head = RECORD.matcher(line);
            if (!head.lookingAt()) {
                continue;
            }
            boolean isRaw = head.group(1) != null;
            long atMs = Long.parseLong(head.group(isRaw ? 2 : 3).replace(".", ""));
            Matcher denied = DENIED.matcher(line.substring(head.end()));
            if (CHANGES.contains(head.group(isRaw ? 1 : 4))) {
                changedMs = Math.max(changedMs, atMs);
            } else if (denied.lookingAt() && line.contains(" permissive=")) {
                denials.add(new Denial(Instant.ofEpochMilli(atMs), denied.group(1), fields(line)));
            }
        }
        return new SelinuxLog(List.copyOf(denials), Instant.ofEpochMilli(changedMs));
    }

    /** Of a label such as {@code system_u:object_r:var_run_t:s0}. */
    static String typeOf(String label) {
        String[] parts = label.split(":", -1);
        return parts.length > 2 ? parts[2] : label;
    }

    private static Map<String, String> fields(String line) {
        Map<String, String> fields = new HashMap<>();
        FIELD.matcher(line)
                .results()
                .forEach(found -> fields.put(found.group(1), value(found.group(1), found.group(2))));
        return fields;
    }

    /** The kernel writes a text in hexadecimal if it has a space, a quote or anything but ASCII. */
    private static String value(String name, String raw) {
        return TEXTS.contains(name) && raw.length() % 2 == 0 && raw.matches("[0-9A-F]+")
                ? new String(HexFormat.of().parseHex(raw), StandardCharsets.UTF_8)
                : raw.replace("\"", "");
    }
}
