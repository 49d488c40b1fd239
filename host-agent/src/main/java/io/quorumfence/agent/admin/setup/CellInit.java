package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.Parallel;
import io.quorumfence.config.Reaction;
import io.quorumfence.config.StorageSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The plan that makes a cell in shadow mode from blank hosts. It keeps no progress of its own: a repeated run finds
 * what is missing on the hosts. Once any host has an agent.yaml, no storage is formatted. Once a run has come to its
 * end, no file is replaced.
 */
public record CellInit(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {
    static final String UNFINISHED = "The cell does not run yet. No VM was stopped, and none is protected.";

    /** What a restore adds to the plan. */
    interface Archived {
        AppliedFile applied();

        /** The receivers' files, for those that this machine lacks. */
        Map<ReceiverFile, String> receiverFiles();

        /** Comes before all other steps, and before anything shows that the old cell is dead. */
        void prepare(SurveyedCell state, Plan plan);

        /** Comes when the storages are formatted. */
        void fill(SurveyedCell state, Plan plan) throws IOException;
    }

    public void run() throws IOException {
        run(Optional.empty());
    }

    void run(Optional<Archived> archive) throws IOException {
        List<SurveyedHost> hosts = Parallel.map(cell.hosts(), host -> SurveyedHost.of(host, cell, shell));
        hosts.forEach(SurveyedHost::requireReachable);
        List<HostSurvey> surveys = hosts.stream().map(SurveyedHost::survey).toList();
        AppliedFile applied = surveys.stream().anyMatch(HostSurvey::isConfigured)
                ? AppliedFile.newest(hosts.stream().map(SurveyedHost::applied))
                : archive.map(Archived::applied).orElseGet(this::first);
        CellFile file = applied.withDefaults(cell).withCoordinators(HostSurvey.coordinators(cell, surveys));
        SurveyedCell state = new SurveyedCell(file, hosts, List.of(), KeyState.of(keys), hosts.get(0));
        Plan plan = plan(state, new Preflight(file, keys, surveys), applied, archive);
        new PlanRunner(file, keys, shell, steps).run(plan, state);
        plan.leftOver().forEach(steps::say);
        steps.finish("Cell " + cell.cell() + " runs. Next: qf doctor, then qf cell enforce.\n" + keys.reminder());
    }

    /** The hosts keep the choice of a network, so that new cards do not change it unasked. */
    private AppliedFile first() {
        CellText text = cell.options().text();
        if (text.text().isEmpty()) {
            return AppliedFile.NONE;
        }
        AppliedFile first = AppliedFile.NEW_CELL.after(text, List.of());
        NetworkSpeeds speeds = NetworkSpeeds.of(cell, shell);
        Optional<String> faster = speeds.fasterThan(cell.planes().get(0));
        if (cell.planes().size() > 1
                && MigrationSteps.placesVms(cell.wholeRecovery())
                && cell.wholeRecovery().get("migrationPlane").isEmpty()) {
            steps.say("VMs will migrate on the network "
                    + speeds.shown(faster.orElse(cell.planes().get(0)))
                    + ". To choose another, set recovery.migrationPlane.");
        }
        return faster.map(first::migratingOn).orElse(first);
    }

    private Plan plan(SurveyedCell state, Preflight preflight, AppliedFile applied, Optional<Archived> archive)
            throws IOException {
        Plan plan = new Plan();
        preflight.problems().forEach(plan::refuse);
        preflight.latecomers().forEach(plan::refuse);
        List<SurveyedHost> hosts = state.hosts();
        boolean corrects = preflight.cellExists() && isUnfinished(hosts, applied);
        if (preflight.cellExists()) {
            Reachability.check(
                    state,
                    hosts.stream().filter(host -> host.survey().isConfigured()).toList(),
                    plan);
            if (corrects) {
                correct(state, preflight.surveys(), plan);
            } else {
                plan.note("The cell exists. Its files stay as they are; qf cell apply changes them.");
            }
        } else {
            archive.ifPresent(old -> old.prepare(state, plan));
            prepare(state, preflight.surveys(), applied, archive.isPresent(), plan);
            if (archive.isPresent()) {
                archive.get().fill(state, plan);
            }
            new MigrationSteps(cell, hosts, state.file().wholeRecovery(), false).plan(plan);
        }
        hosts.stream()
                .filter(host -> !host.survey().isConfigured())
                .forEach(host -> plan.step(
                        "install agent.yaml on " + host.name(),
                        UNFINISHED,
                        tools -> tools.agent(host).adoptDraft()));
        plan.step("start the agents that do not run, and wait until they have joined", tools -> {
            hosts.forEach(host -> tools.agent(host).start());
            Parallel.map(hosts, host -> tools.agent(host).await()).forEach(steps::say);
        });
        checkFreezes(state, plan);
        Map<ReceiverFile, String> sources = new HashMap<>(ReceiverFile.readSources(cell));
        archive.ifPresent(old -> old.receiverFiles().forEach(sources::putIfAbsent));
        ReceiverSteps receivers = new ReceiverSteps(state, sources, state.file().coordinators());
        if (!corrects && hosts.stream().anyMatch(SurveyedHost::isCoordinator)) {
            receivers.complete(plan);
        } else {
            receivers.distribute(plan);
        }
        new CoordinatorSteps(state).complete(hosts, state.file().coordinators(), corrects, plan);
        if (plan.refusals().isEmpty()) {
            new KnownHostsSteps(hosts).plan(plan);
        }
        return plan;
    }

    private static void checkFreezes(SurveyedCell state, Plan plan) {
        List<SurveyedHost> hosts = state.hosts().stream()
                .filter(host -> state.file()
                        .agentOf(host.host())
                        .text("selfFence.action")
                        .equals(Reaction.FREEZE_OR_STOP))
                .toList();
        if (!hosts.isEmpty()) {
            plan.step(
                    "check which hosts can pause their VMs through an outage of the network",
                    tools -> Parallel.map(hosts, host -> tools.agent(host).whyItCannotFreeze()).stream()
                            .flatMap(Optional::stream)
                            .forEach(tools.steps()::say));
        }
    }

    /** The hosts get their lists of coordinators only after all of those have answered. */
    private static boolean isUnfinished(List<SurveyedHost> hosts, AppliedFile applied) {
        return applied.exists()
                && hosts.stream()
                        .allMatch(host -> host.text("coordinators").isEmpty()
                                && !host.agent().text("mode").equals("enforce"));
    }

    /** Takes over the corrections of the cell file, except in the keys that the formatted storages depend on. */
    private static void correct(SurveyedCell state, List<HostSurvey> surveys, Plan plan) {
        new CellFileSteps(state).store(plan);
        for (SurveyedHost host : state.hosts()) {
            Settings wanted = Settings.parse(new GeneratedFiles(state.file()).agent(host.host(), surveys))
                    .orElseThrow();
            for (String key : CellFile.GENERATED) {
                wanted = wanted.taking(key, host.agent());
            }
            FileChange change = new FileChange(host, "agent", wanted, same -> same);
            if (host.survey().isConfigured() && change.isNeeded()) {
                change.describe(true, plan);
                String keeper = GeneratedFiles.keeperUnit(
                        GeneratedFiles.parse(host.name(), GeneratedFiles.dump("agent", wanted.tree())));
                plan.step("correct agent.yaml and stop the agent on " + host.name(), UNFINISHED, tools -> {
                    tools.agent(host).setKeeperUnit(keeper);
                    change.make(tools);
                    tools.run(host, "systemctl stop quorumfence-agent\n" + ConfigFile.restartDone("agent"));
                });
            }
        }
    }

    private void prepare(
            SurveyedCell state, List<HostSurvey> surveys, AppliedFile applied, boolean restores, Plan plan) {
        List<SurveyedHost> hosts = state.hosts();
        GeneratedFiles files = new GeneratedFiles(state.file());
        for (SurveyedHost host : hosts) {
            plan.step(
                    "make keys in " + keys.directory() + " and a shadow-mode configuration, and copy them to "
                            + host.name(),
                    UNFINISHED,
                    tools -> {
                        tools.agent(host).draft(keys, files.agent(host.host(), surveys));
                        tools.agent(host).keep(applied);
                    });
        }
        checkCoordinators(state.file(), plan);
        EtcdSteps etcd = new EtcdSteps(state);
        etcd.certify(hosts, plan);
        etcd.grow(hosts, List.of(), plan);
        String paths = files.agentConfig().cell().storages().stream()
                .map(StorageSpec::path)
                .collect(Collectors.joining(", "));
        plan.step(
                "format " + paths + ", with room for " + cell.capacity() + " hosts",
                UNFINISHED,
                tools -> format(tools.agent(hosts.get(0)), restores));
        plan.step(
                "check that all hosts see the same storages",
                UNFINISHED,
                tools -> Parallel.map(hosts, host -> {
                    tools.agent(host).requireStorages();
                    return host;
                }));
    }

    /** The coordinators check their settings before anything is formatted. */
    private void checkCoordinators(CellFile file, Plan plan) {
        String draft = new GeneratedFiles(file).coordinatorDraft();
        for (CellFile.Host host : file.coordinators()) {
            plan.step(
                    "check the coordinator's settings on " + host.id(),
                    UNFINISHED,
                    tools -> shell.run(
                            host,
                            keys.forCoordinator(host) + new ConfigFile(shell, host, "coordinator").checking(draft)));
        }
    }

    /** storage-init refuses whatever holds data. Only a restore erases its own old cell, once that is silent. */
    private void format(RemoteAgent agent, boolean restores) {
        boolean erases = restores
                && !shell.run(agent.host(), "qf-agent cell abandoned-storages " + GeneratedFiles.DRAFT)
                        .isBlank();
        String chosen = erases
                ? " --force-erase"
                : agent.unusableStorages().stream()
                        .map(line -> " --storage " + Scripts.quoted(line.split(":", 2)[0]))
                        .collect(Collectors.joining());
        if (!chosen.isEmpty()) {
            shell.run(
                            agent.host(),
                            "qf-agent storage-init --config " + GeneratedFiles.DRAFT + " --capacity " + cell.capacity()
                                    + chosen)
                    .lines()
                    // Its advice to reboot is for hosts that may still run VMs of the old cell.
                    .filter(line -> line.startsWith("storage ") || !erases)
                    .forEach(line -> steps.say("  " + line));
        }
    }
}
