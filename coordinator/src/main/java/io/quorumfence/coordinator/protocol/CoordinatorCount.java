package io.quorumfence.coordinator.protocol;

import java.util.List;

/**
 * How many of the listed coordinators run, so that {@code qf status} can warn before none is left to restart VMs.
 *
 * @param down those that do not answer, by host or else by address
 * @param tooFew they would be gone before the cell has lost two more hosts, although it could survive that
 */
public record CoordinatorCount(int listed, int running, List<String> down, boolean tooFew) {}
