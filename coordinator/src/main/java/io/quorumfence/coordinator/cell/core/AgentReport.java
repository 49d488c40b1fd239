package io.quorumfence.coordinator.cell.core;

/**
 * The result of one poll of an agent. The agent took its status between the poll's start and end, so the earliest
 * possible time of what it saw counts from the start, and the latest from the end.
 */
public sealed interface AgentReport {
    long startedNs();

    long endedNs();

    /** The agent answered with a status of the known form. */
    record Answered(AgentStatus status, long startedNs, long endedNs) implements AgentReport {}

    /** Nobody who proved to be this host answered. It says nothing about the host. */
    record Silent(String why, long startedNs, long endedNs) implements AgentReport {}

    /**
     * The host's agent answered something that this coordinator cannot use.
     *
     * @param tooOld it does not know the question, or speaks an earlier form
     */
    record Unreadable(String why, boolean tooOld, long startedNs, long endedNs) implements AgentReport {}
}
