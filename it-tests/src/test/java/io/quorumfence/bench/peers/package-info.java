/** Tests of the comparison with other HA systems. */
@NullMarked
package io.quorumfence.bench.peers;

import org.jspecify.annotations.NullMarked;
