/** What the receivers are told about a cell, and which coordinator tells them. */
@NullMarked
package io.quorumfence.coordinator.core.notify;

import org.jspecify.annotations.NullMarked;
