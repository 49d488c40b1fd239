/** Runs the notifier of each cell, and delivers its messages by mail, chat webhook and Alertmanager. */
@NullMarked
package io.quorumfence.coordinator.notify;

import org.jspecify.annotations.NullMarked;
