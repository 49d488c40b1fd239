package io.quorumfence.yaml;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Notes each effective value of a configuration and its source, for config explain. One reading, one thread. */
public final class Ledger {
    /**
     * One effective value.
     *
     * @param source file and line, the profile, or that it is the default
     */
    public record Setting(String key, String value, String source) {}

    private final String file;
    private final Map<String, Integer> lines = new LinkedHashMap<>();
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private String profile = "";

    Ledger(String file) {
        this.file = file;
    }

    void written(String key, int line) {
        lines.put(key, line);
    }

    /** A value of the file. */
    public void read(String key, String value) {
        Integer line = lines.get(key);
        settings.put(key, new Setting(key, value, line == null ? file : file + ":" + line));
    }

    /** A value that nobody gave. */
    public void preset(String key, String value) {
        boolean ofProfile = key.startsWith("deadlines.") && !profile.isEmpty();
        settings.put(key, new Setting(key, value, ofProfile ? "profile " + profile : "default"));
    }

    /** A value that follows from another source or from other values. */
    public void derived(String key, String value, String source) {
        settings.put(key, new Setting(key, value, source));
    }

    public void profile(String name) {
        profile = name;
    }

    public boolean isExplicit(String key) {
        return lines.containsKey(key);
    }

    public List<Setting> settings() {
        return List.copyOf(settings.values());
    }
}
