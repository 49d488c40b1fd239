/** Start permits: grants, redemptions, the libvirt hook, migrations and the end of permits. */
@NullMarked
package io.quorumfence.agent.fencing.core.permit;

import org.jspecify.annotations.NullMarked;
