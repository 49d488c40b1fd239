package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.HostId;
import java.util.UUID;

/** What the gate learns when it asks a VM's last host whether the VM is absent there. */
public sealed interface HostAnswer {

    /** The host's agent answered, in the named incarnation. */
    record Said(HostId host, long counter, UUID bootId, Word word, String reason) implements HostAnswer {}

    /** No usable answer: the transport failed, or the agent did not answer in time. */
    record NoAnswer(String why) implements HostAnswer {}

    /** It was not asked: too many questions to it are under way. Says nothing of the host. */
    record NotAsked(String why) implements HostAnswer {}

    /** The agent does not know the question. */
    record NotKnown(String why) implements HostAnswer {}

    /** The three words a host may say. Anything else is {@link #UNKNOWN}. */
    enum Word {
        ABSENT,
        PRESENT,
        UNKNOWN
    }
}
