package io.quorumfence.coordinator.view;

import java.util.List;

/**
 * The coordinators in the answering one's list.
 *
 * @param down those that do not answer, by host or else by address
 * @param tooFew they would be gone before the cell has lost two more hosts, although it could survive that
 */
public record CoordinatorCount(int listed, int running, List<String> down, boolean tooFew) {}
