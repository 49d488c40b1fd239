package io.quorumfence.agent.core.base;

/** A condition that an operator should know of: a stable code and one line. */
public record StandingAlert(String code, String text) {}
