package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.wire.api.RecordMessage.PermitView;

/** How the question for a permit, or for its end, ended at one agent. */
public sealed interface PermitAnswer {

    /** The record holds the permit, in the stage shown. */
    record Decided(PermitView permit) implements PermitAnswer {}

    /** The agent said no; nothing was written. */
    record Rejected(String code, String detail, boolean retryable) implements PermitAnswer {
        /** Redeemed, and its host ends it as soon as it can show that no such VM is there. */
        public boolean isEnding() {
            return retryable && StartRefusal.PERMIT_REDEEMED.is(code);
        }
    }

    /** The agent does not know the question. */
    record NotKnown(String why) implements PermitAnswer {}

    /**
     * No usable answer.
     *
     * @param mayHaveBeenDone the request may have been sent, so that the permit may be in the record
     */
    record NoAnswer(String why, boolean mayHaveBeenDone) implements PermitAnswer {}
}
