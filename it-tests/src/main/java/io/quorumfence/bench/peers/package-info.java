/** Quorumfence, Pacemaker and sanlock under the same faults, on the same lab hosts. */
@NullMarked
package io.quorumfence.bench.peers;

import org.jspecify.annotations.NullMarked;
