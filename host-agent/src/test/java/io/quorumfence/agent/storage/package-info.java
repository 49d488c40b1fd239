@NullMarked
package io.quorumfence.agent.storage;

import org.jspecify.annotations.NullMarked;
