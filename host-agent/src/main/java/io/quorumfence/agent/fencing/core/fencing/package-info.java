/**
 * Fencing of other hosts, from the suspicion to the proof. Read the classes in this order:
 *
 * <ol>
 *   <li>{@code Fencing} is the entry point and routes observations.
 *   <li>{@code Declarations} begins one {@code Declaration} for each suspect that this host may fence.
 *   <li>{@code Declaration} takes the lock, collects second opinions, commits the claim, writes the {@code Mailbox}
 *       and collects {@code Promises}. {@code FenceWork} names the claim and its stage.
 *   <li>{@code Ladder} races the fencing methods and commits the first proof. {@code TimeMethod}, {@code PowerMethod},
 *       {@code SshMethod}, {@code PillMethod} and {@code OperatorMethod} each own their state and return a {@code
 *       Finding}: a proof, or a reason to wait.
 * </ol>
 *
 * <p>{@code FencingState} holds what outlives a claim. {@code OrphanClaims}, {@code PowerIntents} and {@code
 * SelfDefence} close claims that no declaration works on. No class depends on one that depends on it.
 */
@NullMarked
package io.quorumfence.agent.fencing.core.fencing;

import org.jspecify.annotations.NullMarked;
