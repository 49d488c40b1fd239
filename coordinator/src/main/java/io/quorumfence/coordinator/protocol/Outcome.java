package io.quorumfence.coordinator.protocol;

/** What one request of a batch came to: a verdict, or the reason why it was not asked. */
public sealed interface Outcome permits StartAnswer, Problem {}
