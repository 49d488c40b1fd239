package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.fencing.Fencing;
import io.quorumfence.agent.fencing.core.replica.ReplicaFixture;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.UUID;

/** What the tests of the core's components share. */
public final class CoreFixture {
    private CoreFixture() {}

    /** The state of an agent that has just started. */
    public static AgentState state() {
        return new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());
    }

    /** The fencing of an agent that has just started. */
    public static Fencing fencing() {
        return new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts()).fencing;
    }

    /** The fencing of an agent that has joined and knows a record. */
    public static Fencing joinedFencing() {
        CellConfig config = EarlyWarningTest.config();
        AgentState state = new AgentState(config, EarlyWarningTest.facts());
        join(state, new Incarnation(4, new UUID(1, 1)));
        ReplicaFixture.seed(state.replica, CellRecord.first(config.cell(), config.hosts(), config.storageIds()));
        return state.fencing;
    }

    static void join(AgentState state, Incarnation incarnation) {
        state.local.beginJoin(incarnation);
        state.local.joinDecided();
    }

    static List<Command> commands(Out out) {
        return out.step().commands();
    }

    static List<JournalEvent> events(Out out) {
        return out.step().events();
    }
}
