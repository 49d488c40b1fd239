package io.quorumfence.model;

/**
 * An operator's order to disable Quorumfence in a cell, or to enable it again. Each agent keeps the newest one that it
 * has heard of.
 *
 * @param revision orders the commands; 0 if there has been none
 * @param by see {@link #author}
 */
public record CellSwitch(long revision, boolean disabled, String by) {
    public static final CellSwitch NONE = new CellSwitch(0, false, "");

    public static final AgentEndpoint<CellSwitch, Answer> CALL =
            AgentEndpoint.forMembers("/v1/peer/switch", CellSwitch.class, Answer.class);

    /**
     * The agent's answer, which may be from just before it took the order.
     *
     * @param waitsFor why the order has not taken its whole effect on that host; empty if it has
     */
    public record Answer(CellSwitch order, String waitsFor) {}

    /** Who gives an order, with the reason in brackets. Every release keeps and shows that one line. */
    public static String author(String name, String why) {
        return (why.isBlank() ? name : name + " (" + why.strip() + ")").replaceAll("[\\s\\p{Cntrl}]+", " ");
    }

    /** Of two orders with the same revision, the one that disables wins. */
    public boolean replaces(CellSwitch other) {
        return revision > other.revision || (revision == other.revision && revision > 0 && disabled && !other.disabled);
    }
}
