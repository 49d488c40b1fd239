/** Internal: how agent and coordinator write their files. */
@NullMarked
package io.quorumfence.file;

import org.jspecify.annotations.NullMarked;
