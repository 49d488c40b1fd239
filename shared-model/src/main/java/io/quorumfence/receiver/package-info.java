/** The receivers of notifications, as the cell file and coordinator.yaml name them. */
@NullMarked
package io.quorumfence.receiver;

import org.jspecify.annotations.NullMarked;
