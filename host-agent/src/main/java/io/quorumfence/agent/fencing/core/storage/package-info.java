/** The storage workers: one operation at a time per quorum storage, and what each storage last showed. */
@NullMarked
package io.quorumfence.agent.fencing.core.storage;

import org.jspecify.annotations.NullMarked;
