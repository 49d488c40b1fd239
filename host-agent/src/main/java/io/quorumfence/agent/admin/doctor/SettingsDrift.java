package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.Member;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the settings that differ between hosts, so that {@code qf doctor} can report those that should agree. */
public final class SettingsDrift {
    /** What may differ: a host's own paths and hardware. Commands are left out because they may hold secrets. */
    private static final Pattern LOCAL = Pattern.compile(
            "host|run|journal|agentProperties|(watchdog|security)\\..*|.*(\\.path|\\.mount|[Ff]ile|[Cc]ommand)");

    /** Hosts that disagree on these do not form one cell. */
    private static final Pattern ESSENTIAL =
            Pattern.compile("cell|planes|ports\\..*|members\\[\\d+]\\.(host|addresses\\..*)|storages\\[\\d+]\\.id");

    private SettingsDrift() {}

    static Map<String, String> comparable(AgentConfigFile.Explained read) {
        Map<String, String> settings = new TreeMap<>();
        read.settings().stream()
                .filter(setting -> !LOCAL.matcher(setting.key()).matches())
                .forEach(setting -> settings.put(setting.key(), normal(setting.value())));
        CellConfig cell = read.config().cell();
        for (Member member : cell.members()) {
            String key = "members[" + cell.indexOf(member.host()) + "].";
            settings.put(key + "removed", String.valueOf(member.removed()));
            member.addresses().forEach((plane, address) -> settings.put(key + "addresses." + plane, address));
        }
        return settings;
    }

    /** One spelling for each switch and duration. */
    public static String normal(String value) {
        return switch (value) {
            case "true" -> "on";
            case "false" -> "off";
            default -> DurationText.read(value).map(DurationText::of).orElse(value);
        };
    }

    public static List<Finding> between(List<HostReport> reports) {
        List<HostReport> readable =
                reports.stream().filter(report -> !report.settings().isEmpty()).toList();
        Set<String> keys = new TreeSet<>();
        readable.forEach(report -> keys.addAll(report.settings().keySet()));
        List<Finding> findings = new ArrayList<>();
        for (String key : keys) {
            Map<String, String> hosts = new LinkedHashMap<>();
            readable.forEach(report ->
                    hosts.merge(report.settings().getOrDefault(key, "unset"), report.host(), (a, b) -> a + ", " + b));
            if (hosts.size() > 1) {
                String values = hosts.entrySet().stream()
                        .map(entry -> entry.getKey() + " on " + entry.getValue())
                        .collect(Collectors.joining("; "));
                findings.add(new Finding(
                        ESSENTIAL.matcher(key).matches() ? Finding.Level.FAIL : Finding.Level.WARN,
                        "settings",
                        key + " is " + values,
                        "run qf cell apply. Without a cell file, make it equal in every agent.yaml, and reload one"
                                + " host at a time"));
            }
        }
        return Finding.orOk(findings, "settings", "equal on the " + readable.size() + " hosts that could be read");
    }
}
