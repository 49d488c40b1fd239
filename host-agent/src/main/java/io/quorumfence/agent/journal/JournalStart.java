package io.quorumfence.agent.journal;

import io.quorumfence.agent.fencing.core.BootFacts;
import io.quorumfence.config.CellConfig;

/**
 * What the core of one agent process began with, so that a replay can begin alike. It holds no secret: keys are in
 * files that it does not name.
 *
 * @param facts what tmpfs, shared memory and the kernel told
 */
public record JournalStart(CellConfig config, BootFacts facts) {}
