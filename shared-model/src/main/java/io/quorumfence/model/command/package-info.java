/** What the core asks of its adapters: the only way a step acts. */
@NullMarked
package io.quorumfence.model.command;

import org.jspecify.annotations.NullMarked;
