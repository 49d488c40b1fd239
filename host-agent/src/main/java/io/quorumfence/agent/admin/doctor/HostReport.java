package io.quorumfence.agent.admin.doctor;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the doctor found on one host. A list of these is the output of {@code qf doctor --json}.
 *
 * @param settings the effective values that should be equal on all hosts; empty if the configuration is unreadable
 */
public record HostReport(String host, List<Finding> findings, Map<String, String> settings) {
    public HostReport {
        findings = List.copyOf(findings);
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    public HostReport(String host, Finding finding) {
        this(host, List.of(finding), Map.of());
    }

    public int exitCode() {
        return findings.stream()
                .mapToInt(finding -> finding.level().exitCode())
                .max()
                .orElse(0);
    }
}
