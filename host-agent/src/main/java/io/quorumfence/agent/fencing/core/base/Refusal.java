package io.quorumfence.agent.fencing.core.base;

import io.quorumfence.model.message.RefusalCode;

/** Why a request is refused: a stable reason code and one line for people. */
public record Refusal(String code, String detail) {
    public Refusal(RefusalCode code, String detail) {
        this(code.code(), detail);
    }
}
