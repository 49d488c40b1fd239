package io.quorumfence.agent.journal;

import io.quorumfence.model.message.AlertCode;

/**
 * Told when the journal cannot do its work and when it can again. Called from the journal's thread or from an
 * appender's; must not block.
 */
public interface JournalAlarm {
    /** Events were dropped; the journal has a gap. */
    String LOST = AlertCode.JOURNAL_LOST.code();
    /** A write or a flush fails or does not come back. */
    String STUCK = AlertCode.JOURNAL_STUCK.code();
    /** The file ended in the middle of a line when the agent started. */
    String TORN = AlertCode.JOURNAL_TORN.code();

    void raised(String code, String text);

    void cleared(String code);
}
