/** What the receivers are told about a cell, and which coordinator tells them. */
@NullMarked
package io.quorumfence.coordinator.notify.core;

import org.jspecify.annotations.NullMarked;
