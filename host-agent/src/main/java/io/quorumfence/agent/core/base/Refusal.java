package io.quorumfence.agent.core.base;

/** Why a request is refused: a stable reason code and one line for people. */
public record Refusal(String code, String detail) {}
