@NullMarked
package io.quorumfence.agent.cli.record;

import org.jspecify.annotations.NullMarked;
