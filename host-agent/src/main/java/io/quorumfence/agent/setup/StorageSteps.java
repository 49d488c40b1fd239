package io.quorumfence.agent.setup;

import java.util.List;

/** Plans a change of the quorum storages. Pure. */
record StorageSteps(CellState state) {
    /** Keys of a storage's entry that are ordinary settings. */
    private static final List<String> CARE = List.of("warnAfter", "lostAfter", "vmDisks", "maintenance");

    void plan(Plan plan) {
        for (HostState host : state.staying()) {
            if (differ(host.agent(), state.file())) {
                places(host.agent())
                        .differences(places(wanted(state.file())))
                        .forEach(difference -> plan.differs(host.name(), difference.toString()));
                plan.refuse("the list of quorum storages cannot change; restore it in the cell file");
            }
        }
    }

    /** Whether this agent.yaml names other storages than the cell file. {@link AgentSteps} then leaves them alone. */
    static boolean differ(Settings agent, CellFile file) {
        return !places(agent).differences(places(wanted(file))).isEmpty()
                || !ids(agent).equals(ids(wanted(file)));
    }

    private static Settings wanted(CellFile file) {
        return Settings.NONE.with("storages", file.storages());
    }

    private static List<String> ids(Settings agent) {
        return agent.list("storages").stream().map(entry -> entry.text("id")).toList();
    }

    private static Settings places(Settings agent) {
        return Settings.NONE.withList(
                "storages",
                agent.list("storages").stream().map(StorageSteps::withoutCare).toList());
    }

    private static Settings withoutCare(Settings entry) {
        Settings place = entry;
        for (String key : CARE) {
            place = place.with(key, null);
        }
        return place;
    }
}
