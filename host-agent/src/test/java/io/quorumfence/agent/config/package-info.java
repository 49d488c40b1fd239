@NullMarked
package io.quorumfence.agent.config;

import org.jspecify.annotations.NullMarked;
