package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.Parallel;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.record.StorageList;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans a change of the quorum storages (rule 22). Pure. */
record StorageSteps(SurveyedCell state) {
    private static final String CHANGE = "a change of storages";
    private static final String MANUAL = "docs/reference/storage-change.md";

    private static final String PAUSED = "FAILOVER MAY BE OFF: once the old storages are closed, no VM starts or fails"
            + " over until the agents use the new ones. Running VMs depend on the network. Do not leave it like this.";

    /** The same state, whose cell file has the storage ids of the running cell. */
    static SurveyedCell identified(SurveyedCell state) {
        List<Settings> present = state.reference().agent().list("storages");
        List<Settings> entries = StorageEntries.identified(StorageEntries.of(state.file()), present);
        CellFile file = state.file()
                .withStorages(
                        entries.stream().<Map<String, ?>>map(Settings::tree).toList());
        return new SurveyedCell(file, state.hosts(), state.leaving(), state.keys());
    }

    /** Whether this agent.yaml names other storages than the cell file. {@link AgentSteps} then leaves them alone. */
    static boolean differ(Settings agent, CellFile file) {
        return !StorageEntries.areSame(agent.list("storages"), StorageEntries.of(file));
    }

    /** Whether the host knows that the cell has left its storages. */
    static boolean isLeftBehind(SurveyedHost host) {
        return raises(host, AlertCode.STORAGES_CHANGED);
    }

    private static boolean raises(SurveyedHost host, AlertCode alert) {
        return host.view().filter(view -> view.alerts().contains(alert.code())).isPresent();
    }

    private boolean differs(SurveyedHost host) {
        return differ(host.agent(), state.file());
    }

    /** Whether an earlier run has left hosts behind. They can take no other change before this one. */
    boolean isUnfinished() {
        List<SurveyedHost> hosts = state.staying();
        return hosts.stream().anyMatch(StorageSteps::isLeftBehind)
                || (hosts.stream().anyMatch(this::differs) && !hosts.stream().allMatch(this::differs));
    }

    void plan(Plan plan) {
        List<SurveyedHost> behind = state.staying().stream()
                .filter(host -> differs(host) || isLeftBehind(host))
                .toList();
        if (behind.isEmpty()) {
            return;
        }
        behind.forEach(host -> describe(host, plan));
        SurveyedHost reference = state.reference();
        boolean begins = differs(reference) && !isLeftBehind(reference);
        if (begins) {
            checkList(reference.agent().list("storages"), plan);
            checkCell(plan);
            LostProtection.ofStorages(state, plan);
        }
        behind.stream()
                .filter(host -> !host.hasCurrentAgent() && (host.report().isEmpty() || host.runs("agent")))
                .forEach(host -> plan.refuse(Reachability.lacksAgent(host, CHANGE)));
        List<SurveyedHost> moving = isUnfinished()
                ? behind
                : Stream.concat(behind.stream(), state.newcomers().stream()).toList();
        if (differs(reference) || isLeftBehind(reference)) {
            plan.note("Failover and VM starts pause from the closing of the old storages until the agents have"
                    + " restarted. VMs keep running, but only while their host reaches a majority of the hosts. If"
                    + " this command is interrupted, repeat it at once.");
            plan.step(
                    "format the new storages, close the old ones and copy the cell",
                    PAUSED,
                    tools -> transfer(moving, tools));
        }
        for (SurveyedHost host : moving) {
            plan.step(
                    "restart the agent on " + host.name() + " with the new storages",
                    PAUSED,
                    tools -> move(host, tools));
        }
    }

    private void describe(SurveyedHost host, Plan plan) {
        List<Settings> present = host.agent().list("storages");
        List<Settings> wanted = StorageEntries.of(state.file());
        present.stream()
                .filter(entry -> !StorageEntries.has(wanted, entry))
                .forEach(entry -> plan.differs(host.name(), "storage " + StorageEntries.describe(entry) + " leaves"));
        wanted.stream()
                .filter(entry -> !StorageEntries.has(present, entry))
                .forEach(entry -> plan.differs(host.name(), "storage " + StorageEntries.describe(entry) + " is new"));
        if (!differs(host)) {
            plan.differs(host.name(), "a change of storages is unfinished");
        }
    }

    private void checkList(List<Settings> present, Plan plan) {
        List<Settings> wanted = StorageEntries.of(state.file());
        List<StorageId> ids = StorageEntries.ids(present);
        wanted.stream()
                .filter(entry -> ids.contains(new StorageId(StorageEntries.id(entry))))
                .filter(entry -> !StorageEntries.has(present, entry))
                .findFirst()
                .map(entry -> "storage " + StorageEntries.id(entry) + " is elsewhere now. A new storage needs a new"
                        + " id; give it one, or leave the id out")
                .or(() -> new StorageList(ids, Optional.empty(), List.of()).whyNot(StorageEntries.ids(wanted)))
                .ifPresent(plan::refuse);
    }

    /** Whatever would stop a restart is refused here, before the pause begins. */
    private void checkCell(Plan plan) {
        Reachability.requireCurrentAgents(state, CHANGE, plan);
        if (state.staying().stream().allMatch(host -> raises(host, AlertCode.STORAGE_MAJORITY_LOST))) {
            plan.refuse(CHANGE + " needs a majority of the present storages, which alone know the cell's last"
                    + " decisions. Bring them back, or create a new cell; see " + MANUAL);
            return;
        }
        for (SurveyedHost host : state.staying()) {
            host.view()
                    .flatMap(view -> view.restartObstacle(host.name(), true))
                    .ifPresent(
                            why -> plan.refuse(CHANGE + " must restart the agent on " + host.name() + ", but " + why));
        }
    }

    /** The hosts may have gone on since they were surveyed, so each is asked again what it knows. */
    private void transfer(List<SurveyedHost> hosts, Plan.Tools tools) {
        List<StorageState> states = Parallel.map(hosts, host -> StorageState.of(run(host, "state", tools)));
        Optional<StorageState> best =
                states.stream().filter(StorageState::leads).max(Comparator.comparingLong(StorageState::version));
        if (best.isEmpty() || states.stream().anyMatch(StorageState::done)) {
            return;
        }
        SurveyedHost leader = hosts.get(states.indexOf(best.get()));
        String epochs = Stream.of(run(leader, "prepare", tools).strip().split("\\s+"))
                .map(Scripts::quoted)
                .collect(Collectors.joining(" "));
        Parallel.map(hosts, host -> run(host, "look " + epochs, tools));
        run(leader, "close " + epochs, tools);
    }

    private void move(SurveyedHost host, Plan.Tools tools) {
        if (run(host, "admit", tools).isBlank()) {
            tools.run(host, "systemctl stop quorumfence-agent"); // It would refuse the new list, and is not armed.
        }
        // A host that was off may also lack members that have come since.
        List<Settings> members = state.reference().agent().list("members");
        tools.agent(host).file().edit(agent -> {
            Settings next = agent.with("storages", state.file().storages());
            return agent.list("members").size() < members.size() ? next.withList("members", members) : next;
        });
        tools.steps().say(tools.agent(host).restart());
    }

    private String run(SurveyedHost host, String action, Plan.Tools tools) {
        String storages =
                new JsonObject().put("storages", state.file().storages()).encode();
        return tools.run(host, "printf %s " + Scripts.quoted(storages) + " | qf-agent cell storages " + action);
    }
}
