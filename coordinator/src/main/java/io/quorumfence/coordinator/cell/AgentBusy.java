package io.quorumfence.coordinator.cell;

/** A call was not sent because too many to its agent are out. The cap keeps calls to a hung agent from piling up. */
final class AgentBusy extends Exception {
    private static final long serialVersionUID = 1;

    AgentBusy(int callsMax) {
        super(callsMax + " calls to this agent are out already", null, false, false);
    }
}
