package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.config.StorageSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Decides, before anything is changed, whether the hosts may be set up from this cell file and these keys. */
record Preflight(CellFile cell, CellKeys keys, List<HostSurvey> surveys) {
    /** What stands against any set-up: something is missing, or belongs to another cell. */
    List<String> problems() throws IOException {
        AgentConfig config = new GeneratedFiles(cell).agentConfig();
        List<String> problems = new ArrayList<>();
        for (HostSurvey survey : surveys) {
            problems.addAll(survey.lacks(cell, new GeneratedFiles(cell).agentConfig(survey.host())));
            if (keys.isForeign(survey)) {
                problems.add(survey.host().id() + ": " + GeneratedFiles.ETC
                        + " belongs to an existing cell whose keys are not in " + keys.directory()
                        + "; if it is this cell, name their directory with --keys");
            }
        }
        for (StorageSpec storage : HostSurvey.withPaths(config)) {
            if (!keys.exist() && surveys.stream().anyMatch(survey -> survey.has("used", storage.path()))) {
                problems.add(storage.path() + " holds a cell or other data; choose an empty storage");
            }
        }
        return problems;
    }

    /** A blank host beside configured ones is new or reinstalled. An interrupted first run leaves drafts instead. */
    List<String> latecomers() {
        return surveys.stream()
                .filter(survey -> cellExists() && !survey.isConfigured() && !survey.has("file", GeneratedFiles.DRAFT))
                .map(survey -> survey.host().id()
                        + ": the cell exists, and this host is blank. If it was reinstalled, run qf cell rejoin;"
                        + " if it is new, run qf cell apply")
                .toList();
    }

    boolean cellExists() {
        return surveys.stream().anyMatch(HostSurvey::isConfigured);
    }
}
