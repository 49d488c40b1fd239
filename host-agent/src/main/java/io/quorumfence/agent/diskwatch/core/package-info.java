/** Decides what happens to a running VM whose disk fails: alert, resume, or stop it for a restart elsewhere. Pure. */
@NullMarked
package io.quorumfence.agent.diskwatch.core;

import org.jspecify.annotations.NullMarked;
