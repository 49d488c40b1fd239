/** Which self-fence action is in force: the switch, the cooldown and their memory on the local disk. */
@NullMarked
package io.quorumfence.agent.fencing.core.reaction;

import org.jspecify.annotations.NullMarked;
