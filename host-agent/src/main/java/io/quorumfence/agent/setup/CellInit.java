package io.quorumfence.agent.setup;

import io.quorumfence.agent.doctor.Parallel;
import io.quorumfence.config.StorageSpec;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Makes a cell in shadow mode from hosts that have the packages. It keeps no progress of its own: a repeated run finds
 * what is missing on the hosts. Once any host has an agent.yaml, no storage is formatted and no file replaced.
 */
public record CellInit(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {
    public void run() throws IOException {
        List<HostSurvey> surveys = HostSurvey.ofAll(cell, shell);
        new CellInit(cell.withCoordinators(HostSurvey.coordinators(cell, surveys)), keys, shell, steps).run(surveys);
    }

    private void run(List<HostSurvey> surveys) throws IOException {
        Preflight preflight = new Preflight(cell, keys, surveys);
        Steps.refuseIfAny(preflight.problems());
        Steps.refuseIfAny(preflight.latecomers());
        List<RemoteAgent> agents =
                cell.hosts().stream().map(host -> new RemoteAgent(shell, host)).toList();
        if (preflight.cellExists()) {
            steps.say("The cell exists. Its files stay as they are; qf cell apply changes them.");
        } else {
            prepare(agents, surveys);
        }
        for (HostSurvey survey : surveys) {
            if (!survey.isConfigured()) {
                steps.step(
                        "install agent.yaml on " + survey.host().id(),
                        new RemoteAgent(shell, survey.host())::adoptDraft);
            }
        }
        steps.step("start the agents that do not run, and wait until they have joined", () -> {
            agents.forEach(RemoteAgent::start);
            Parallel.map(agents, RemoteAgent::await).forEach(steps::say);
        });
        new CoordinatorSetup(cell, keys, shell, steps).run(cell.coordinators());
        new ClientSetup(cell, shell, steps).run(cell.hosts());
        steps.finish("Cell " + cell.cell() + " runs. Next: qf doctor and qf cell enforce, each with the cell file.\n"
                + keys.directory() + " holds the cell's certificate authority: move it to a safe place off the hosts.");
    }

    private void prepare(List<RemoteAgent> agents, List<HostSurvey> surveys) throws IOException {
        GeneratedFiles files = new GeneratedFiles(cell);
        for (RemoteAgent agent : agents) {
            steps.step(
                    "make keys in " + keys.directory() + " and a shadow-mode configuration, and copy them to "
                            + agent.host().id(),
                    () -> agent.draft(keys, files.agent(agent.host(), surveys)));
        }
        String paths = files.agentConfig().cell().storages().stream()
                .map(StorageSpec::path)
                .collect(Collectors.joining(", "));
        steps.step("format " + paths + ", with room for " + cell.capacity() + " hosts", () -> format(agents.get(0)));
        steps.step(
                "check that all hosts see the same storages",
                () -> Parallel.map(agents, agent -> {
                    agent.requireStorages();
                    return agent;
                }));
    }

    /** Never with --force-erase, so storage-init refuses whatever holds data. */
    private void format(RemoteAgent agent) {
        String chosen = agent.unusableStorages().stream()
                .map(line -> " --storage " + Scripts.quoted(line.split(":", 2)[0]))
                .collect(Collectors.joining());
        if (!chosen.isEmpty()) {
            shell.run(
                            agent.host(),
                            "qf-agent storage-init --config " + GeneratedFiles.DRAFT + " --capacity " + cell.capacity()
                                    + chosen)
                    .lines()
                    .forEach(line -> steps.say("  " + line));
        }
    }
}
