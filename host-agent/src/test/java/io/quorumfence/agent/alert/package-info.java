@NullMarked
package io.quorumfence.agent.alert;

import org.jspecify.annotations.NullMarked;
