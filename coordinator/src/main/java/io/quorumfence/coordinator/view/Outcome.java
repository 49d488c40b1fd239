package io.quorumfence.coordinator.view;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** What one request of a batch came to: a verdict, or the reason why it was not asked. */
@JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION, defaultImpl = Problem.class)
@JsonSubTypes({@JsonSubTypes.Type(StartAnswer.class), @JsonSubTypes.Type(Problem.class)})
public sealed interface Outcome permits StartAnswer, Problem {}
