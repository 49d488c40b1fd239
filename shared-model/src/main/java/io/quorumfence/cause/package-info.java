/** Turns a Java exception into a cause that an operator can read. */
@NullMarked
package io.quorumfence.cause;

import org.jspecify.annotations.NullMarked;
