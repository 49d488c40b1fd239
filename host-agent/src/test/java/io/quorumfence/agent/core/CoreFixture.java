package io.quorumfence.agent.core;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.fencing.Fencing;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.event.JournalEvent;
import java.util.List;

/** What the tests of the core's components share. */
public final class CoreFixture {
    private CoreFixture() {}

    /** The fencing of an agent that has just started. */
    public static Fencing fencing() {
        return new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts()).fencing;
    }

    static void join(AgentState state, Incarnation life) {
        state.local.beginJoin(life);
        state.local.joinDecided();
    }

    static List<Command> commands(Out out) {
        return out.step("").commands();
    }

    static List<JournalEvent> events(Out out) {
        return out.step("").events();
    }
}
